package dev.synod.client;

import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.Fence;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The locks and leaderships that a write requires. Instances are immutable.
 *
 * @param namespace that of the client that writes
 */
record Fences(String namespace, List<Fence> tokens, List<Candidacy> candidacies) {
    static Fences none(String namespace) {
        return new Fences(namespace, List.of(), List.of());
    }

    Fences and(LockHandle lock) {
        return andLock(named(given(lock).work().namespace(), lock.name()), lock.fencingToken());
    }

    Fences and(LockSet locks) {
        Fences all = this;
        for (String name : given(locks).names()) {
            all = all.andLock(named(locks.namespace(), name), locks.fencingToken(name));
        }
        return all;
    }

    Fences and(Run run) {
        return andLock(named(given(run).namespace(), run.name()), run.fencingToken());
    }

    Fences and(Shard shard) {
        return andLock(named(given(shard).namespace(), shard.lock()), shard.fencingToken());
    }

    Fences and(Commit.NamedLockToken lock) {
        return andLock(given(lock).lock(), lock.token());
    }

    Fences and(Leadership leadership) {
        return andElection(named(given(leadership).work().namespace(), leadership.election()),
                leadership.fencingToken());
    }

    Fences and(Commit.ElectionToken leader) {
        return andElection(given(leader).election(), leader.token());
    }

    Fences and(Candidacy candidacy) {
        return new Fences(namespace, tokens, appended(candidacies, given(candidacy)));
    }

    boolean isEmpty() {
        return tokens.isEmpty() && candidacies.isEmpty();
    }

    /**
     * Returns the fences for all attempts of a call that begins now.
     *
     * @throws CoordinationException NOT_LEADER if a candidate does not lead
     */
    List<Fence> now() {
        if (candidacies.isEmpty()) {
            return tokens;
        }
        List<Fence> all = new ArrayList<>(tokens);
        for (Candidacy candidacy : candidacies) {
            Leadership leadership = candidacy.currentLeadership();
            if (leadership == null) {
                throw new CoordinationException(Status.Code.FAILED_PRECONDITION,
                        ErrorReason.ERROR_REASON_NOT_LEADER,
                        "the %s does not lead, so nothing was written".formatted(candidacy));
            }
            all.addAll(none(namespace).and(leadership).tokens);
        }
        return all;
    }

    /** Starts a write with the fences of {@link #now}. The future also carries the error of a standby. */
    <R> CompletableFuture<R> send(Function<List<Fence>, CompletableFuture<R>> write) {
        List<Fence> current;
        try {
            current = now();
        } catch (CoordinationException standby) {
            return CompletableFuture.failedFuture(standby);
        }
        return write.apply(current);
    }

    /** The name of a hold as the writer must send it. The hold may be of a client of another namespace. */
    private String named(String ofHold, String name) {
        return ofHold.isEmpty() || ofHold.equals(namespace) ? name : '@' + ScopedNames.stored(ofHold, name);
    }

    private Fences andLock(String name, FencingToken token) {
        return and(ClaimKind.CLAIM_KIND_LOCK, name, token);
    }

    private Fences andElection(String name, FencingToken token) {
        return and(ClaimKind.CLAIM_KIND_ELECTION, name, token);
    }

    private Fences and(ClaimKind kind, String name, FencingToken token) {
        Fence fence = Fence.newBuilder().setKind(kind).setName(given(name))
                .setFencingToken(given(token).value()).build();
        return new Fences(namespace, appended(tokens, fence), candidacies);
    }

    private static <T> List<T> appended(List<T> list, T last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    private static <T> T given(T fence) {
        return Objects.requireNonNull(fence,
                "the fence, its name or its token is null; for a leader, pass the Candidacy itself");
    }
}
