package dev.synod.node.front.grpc;

import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.AccessMode;
import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.CheckAccessRequest;
import dev.synod.coordination.v1.CheckAccessResponse;
import dev.synod.coordination.v1.NameProof;
import dev.synod.coordination.v1.Right;
import dev.synod.coordination.v1.WhoAmIRequest;
import dev.synod.coordination.v1.WhoAmIResponse;
import dev.synod.node.access.Access;
import dev.synod.node.access.Caller;
import dev.synod.node.access.Mode;
import dev.synod.node.access.Rights;
import dev.synod.node.access.Verb;
import dev.synod.node.rpc.Callers;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports the names and rights of clients. */
final class AccessService extends AccessServiceGrpc.AccessServiceImplBase {
    private final Access access;
    private final UnaryCalls calls;

    AccessService(Access access, UnaryCalls calls) {
        this.access = access;
        this.calls = calls;
    }

    @Override
    public void whoAmI(WhoAmIRequest request, StreamObserver<WhoAmIResponse> out) {
        Caller caller = Callers.current();
        Rights rights = access.rightsOf(caller);
        var response = WhoAmIResponse.newBuilder().setClient(caller.name()).setProof(proof(caller))
                .setUnrestricted(isUnrestricted(caller)).setMode(shown(rights.mode()))
                .addAllRights(shown(rights::prefixes));
        if (access.servesPaths()) {
            response.setPathMode(shown(rights.paths().mode())).addAllPathRights(shown(rights.paths()::paths));
        }
        calls.answer(out, fields -> CompletableFuture.completedFuture(response.build()));
    }

    private boolean isUnrestricted(Caller caller) {
        return !access.hasRules() && access.rightsOf(caller).mode() == Mode.OPEN;
    }

    private static List<Right> shown(Function<Verb, List<String>> allowed) {
        return Stream.of(Verb.values()).filter(verb -> !allowed.apply(verb).isEmpty())
                .map(verb -> Right.newBuilder().setVerb(shown(verb)).addAllPrefixes(allowed.apply(verb)))
                .map(Right.Builder::build).toList();
    }

    private static AccessMode shown(Mode mode) {
        return switch (mode) {
            case OPEN -> AccessMode.ACCESS_MODE_OPEN;
            case AUDIT -> AccessMode.ACCESS_MODE_AUDIT;
            case ENFORCE -> AccessMode.ACCESS_MODE_ENFORCE;
        };
    }

    private static NameProof proof(Caller caller) {
        return switch (caller.proof()) {
            case NONE -> NameProof.NAME_PROOF_UNSPECIFIED;
            case TOKEN -> NameProof.NAME_PROOF_TOKEN;
            case CERTIFICATE -> NameProof.NAME_PROOF_CERTIFICATE;
            case SOCKET -> NameProof.NAME_PROOF_SOCKET;
        };
    }

    private static dev.synod.coordination.v1.Verb shown(Verb verb) {
        return switch (verb) {
            case READ -> dev.synod.coordination.v1.Verb.VERB_READ;
            case WRITE -> dev.synod.coordination.v1.Verb.VERB_WRITE;
            case HOLD -> dev.synod.coordination.v1.Verb.VERB_HOLD;
            case BREAK -> dev.synod.coordination.v1.Verb.VERB_BREAK;
            case ADMINISTER -> dev.synod.coordination.v1.Verb.VERB_ADMINISTER;
        };
    }

    @Override
    public void checkAccess(CheckAccessRequest request, StreamObserver<CheckAccessResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getName());
            fields.prefix(namespace, "name", request.getName());
            Verb verb = asked(request.getVerb());
            if (verb == null) {
                fields.invalid("verb", "is " + request.getVerbValue() + "; allowed: 1 to "
                        + Verb.values().length);
            }
            fields.check();
            String name = ScopedNames.local(request.getName());
            return CompletableFuture.completedFuture(
                    decision(Callers.current(), Objects.requireNonNull(verb), namespace, name));
        });
    }

    private CheckAccessResponse decision(Caller caller, Verb verb, Namespace namespace, String name) {
        String denial = access.denial(caller, verb, namespace.name(), name);
        if (denial != null && access.rightsOf(caller).enforced().allow(verb, namespace.name(), name)) {
            return CheckAccessResponse.newBuilder().setAllowed(true).setOnlyAudited(true)
                    .setReason("the rules are only audited; when they are enforced, " + denial).build();
        }
        if (denial != null) {
            return CheckAccessResponse.newBuilder().setReason(denial).build();
        }
        String what = verb.word() + " " + namespace.stored(name);
        return CheckAccessResponse.newBuilder().setAllowed(true).setReason(!isUnrestricted(caller)
                ? "the client " + caller.shownName() + " may " + what
                : "every client may " + what + ", because this sidecar has no access rules").build();
    }

    private static @Nullable Verb asked(dev.synod.coordination.v1.Verb verb) {
        for (Verb one : Verb.values()) {
            if (shown(one) == verb) {
                return one;
            }
        }
        return null;
    }
}
