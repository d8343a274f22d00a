package dev.synod.client;

import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GetLeaderRequest;
import dev.synod.coordination.v1.GetLeaderResponse;
import dev.synod.coordination.v1.ListCandidatesRequest;
import dev.synod.coordination.v1.ObserveElectionRequest;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.coordination.v1.TransferLeadershipRequest;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** An election with its name. Instances are immutable and can be shared. */
public final class Election {
    private final Coordination coordination;
    private final String name;

    Election(Coordination coordination, String name) {
        this.coordination = coordination;
        this.name = name;
    }

    /**
     * Returns a candidate for this election, without starting it.
     *
     * @param candidate the name of the candidate, to which others can transfer the leadership; a session can
     *     have one candidate of each name
     */
    public Candidate candidate(String candidate) {
        return new Candidate(coordination, name, Names.checked("candidate", candidate), Value.EMPTY);
    }

    /** Returns the leader. The read is linearizable. */
    public Optional<LeaderView> current() {
        return current(ReadLevel.linearizable());
    }

    /** Returns the leader. */
    public Optional<LeaderView> current(ReadLevel level) {
        Client client = coordination.client();
        GetLeaderRequest request = GetLeaderRequest.newBuilder()
                .setNamespace(client.namespace()).setName(name).setRead(level.proto()).build();
        GetLeaderResponse answer = Client.awaitBriefly(
                Attempts.read(client, ElectionServiceGrpc.getGetLeaderMethod(), request), false);
        return answer.hasLeader()
                ? Optional.of(LeaderView.of(answer.getLeader(), client.own()))
                : Optional.empty();
    }

    /** Returns the leader and the waiting candidates. The read is linearizable. */
    public ElectionView view() {
        Client client = coordination.client();
        ListCandidatesRequest request = ListCandidatesRequest.newBuilder()
                .setNamespace(client.namespace()).setName(name).build();
        return ElectionView.of(Client.awaitBriefly(
                Attempts.read(client, ElectionServiceGrpc.getListCandidatesMethod(), request), false)
                .getElection(), client.own());
    }

    /**
     * Calls {@code listener} with the current state of the election, and again after each change, one call at
     * a time and in order, on a separate thread. If the stream breaks, the client opens it again; the
     * listener may miss states in between.
     */
    public Watch observe(Consumer<ElectionView> listener) {
        Objects.requireNonNull(listener, "the listener is null");
        Client client = coordination.client();
        ObserveElectionRequest request = ObserveElectionRequest.newBuilder()
                .setNamespace(client.namespace()).setName(name)
                .setBookmarkInterval(ResumingStream.Bookmarks.RARE.interval()).build();
        return new StateWatch<ObserveElectionRequest, ObserveElectionResponse, ElectionView>(
                client, ElectionServiceGrpc.getObserveElectionMethod(), request,
                (before, message) -> message.hasState() || before == null
                        ? ElectionView.of(message.getState(), client.own())
                        : before.after(message.getEventsList(), client.own()),
                listener).opened();
    }

    /**
     * Transfers the leadership to another candidate. The current leader is deposed, and becomes the last in
     * the queue.
     *
     * @return the fencing token of the new leader
     * @throws CoordinationException CANDIDATE_NOT_FOUND if the election has no candidate of that name
     */
    public FencingToken transferTo(String candidate) {
        String target = Names.checked("candidate", candidate);
        return new FencingToken(Client.awaitBriefly(coordination.changing(
                ElectionServiceGrpc.getTransferLeadershipMethod(),
                (session, request) -> TransferLeadershipRequest.newBuilder()
                        .setNamespace(coordination.client().namespace()).setSessionId(session)
                        .setRequest(request)
                        .setName(name).setTargetCandidateId(target).build()),
                true).getFencingToken());
    }

    /** Returns whether a fencing token of this election is still valid. The read is linearizable. */
    public TokenState check(FencingToken token) {
        return NamedLock.check(coordination.client(), ClaimKind.CLAIM_KIND_ELECTION, name, token);
    }

    @Override
    public String toString() {
        return "election " + name;
    }
}
