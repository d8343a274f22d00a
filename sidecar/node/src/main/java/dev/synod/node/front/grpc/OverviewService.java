package dev.synod.node.front.grpc;

import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.GetOverviewRequest;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.ListStuckWorkRequest;
import dev.synod.coordination.v1.ListStuckWorkResponse;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.StuckWork;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.Failure;
import dev.synod.member.Member;
import dev.synod.node.access.Rights;
import dev.synod.node.access.Verb;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.Callers;
import dev.synod.node.rpc.Errors;
import dev.synod.state.KeyRange;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The service for overviews. It also answers without a quorum, when people need it most. */
final class OverviewService extends OverviewServiceGrpc.OverviewServiceImplBase {
    private static final Duration CONFIRMATION_MAX = Duration.ofSeconds(2);

    private final Coordinator coordinator;
    private final UnaryCalls calls;
    private final ApiSettings settings;
    private final Predicate<UUID> connected;
    private final Function<UUID, String> slowness;

    OverviewService(Coordinator coordinator, UnaryCalls calls, ApiSettings settings,
            Predicate<UUID> connected, Function<UUID, String> slowness) {
        this.coordinator = coordinator;
        this.calls = calls;
        this.settings = settings;
        this.connected = connected;
        this.slowness = slowness;
    }

    @Override
    public void getOverview(GetOverviewRequest request, StreamObserver<GetOverviewResponse> out) {
        Rights rights = settings.access().rightsOf(Callers.current()).enforced();
        calls.answer(out, fields -> {
            String given = request.getPrefix();
            String stored = ScopedNames.isScoped(given) ? ScopedNames.stored("", given) : given;
            String prefix = stored.isEmpty() ? "" : fields.name("prefix", stored);
            fields.check();
            Duration timeout = Collections.min(List.of(CONFIRMATION_MAX, calls.timeout().dividedBy(2)));
            return coordinator.read(Consistency.linearizable(), timeout, state -> true)
                    .exceptionally(failure -> false)
                    .thenCompose(confirmed -> coordinator.read(Consistency.stale(), timeout, fields.turn(),
                            state -> overview(rights, prefix).setConfirmed(confirmed).build()));
        });
    }

    @Override
    public void listStuckWork(ListStuckWorkRequest request, StreamObserver<ListStuckWorkResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getPrefix());
            KeyRange names = fields.prefix(namespace, "prefix", request.getPrefix());
            fields.check();
            return calls.read(fields, Consistency.linearizable(), state -> ListStuckWorkResponse.newBuilder()
                    .addAllStuckWork(new StuckRecords(state).of(namespace).stream()
                            .filter(work -> names.contains(namespace.stored(work.getName()))
                                    || names.contains(namespace.stored(work.getLock())))
                            .map(work -> shown(namespace, work)).toList())
                    .setRevision(state.revision()).build());
        });
    }

    private static StuckWork shown(Namespace namespace, StuckWork work) {
        return work.toBuilder().setName(namespace.shown(namespace.stored(work.getName())))
                .setLock(work.getLock().isEmpty() ? "" : namespace.shown(namespace.stored(work.getLock())))
                .build();
    }

    private GetOverviewResponse.Builder overview(Rights rights, String prefix) {
        Member member = coordinator.member();
        if (member == null) {
            throw Errors.failed(new Answer.Failed(Failure.UNAVAILABLE, false, null, 0));
        }
        Stream<String> namespaces = rights.allowAllButTeams()
                ? Stream.concat(member.state().namespaceNames().stream(), Stream.of(Namespace.DEFAULT.name()))
                : Stream.empty();
        // The prefixes of the rights are sorted, and none begins with another.
        List<String> readable = rights.prefixes(Verb.READ, namespaces).stream()
                .filter(allowed -> allowed.startsWith(prefix) || prefix.startsWith(allowed))
                .map(allowed -> allowed.length() > prefix.length() ? allowed : prefix).toList();
        return new Overview(member, readable, System.nanoTime())
                .build(connected, slowness, rights.prefixes(Verb.ADMINISTER).contains(""))
                .setClusterName(settings.clusterName());
    }
}
