package dev.synod.client;

import dev.synod.coordination.v1.ElectionEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The leader and the waiting candidates of an election.
 *
 * @param name the name of the election
 * @param leader the leader; empty if the election has no candidate
 * @param candidates the waiting candidates, in the order of the queue
 */
public record ElectionView(String name, Optional<LeaderView> leader, List<Claimant> candidates) {
    static ElectionView of(dev.synod.coordination.v1.Election proto, OwnSessions own) {
        return new ElectionView(proto.getName(),
                proto.hasLeader() ? Optional.of(LeaderView.of(proto.getLeader(), own)) : Optional.empty(),
                proto.getCandidatesList().stream()
                        .map(each -> Claimant.of(each.getClaimant(), own)).toList());
    }

    /** Returns this election as it is after {@code events}. */
    ElectionView after(List<ElectionEvent> events, OwnSessions own) {
        Optional<LeaderView> leads = leader;
        List<Claimant> waiting = new ArrayList<>(candidates);
        for (ElectionEvent event : events) {
            switch (event.getEventCase()) {
                case QUEUED -> waiting.add(Claimant.of(event.getQueued().getClaimant(), own));
                case ELECTED -> {
                    LeaderView elected = LeaderView.of(event.getElected(), own);
                    waiting.removeIf(each -> isSame(each, elected.claimant()));
                    leads = Optional.of(elected);
                }
                case PROCLAIMED -> leads = Optional.of(LeaderView.of(event.getProclaimed(), own));
                case LEFT -> {
                    Claimant gone = Claimant.of(event.getLeft().getClaimant(), own);
                    waiting.removeIf(each -> isSame(each, gone));
                    leads = leads.filter(each -> !isSame(each.claimant(), gone));
                }
                case EVENT_NOT_SET -> {} // from a newer sidecar
            }
        }
        return new ElectionView(name, leads, List.copyOf(waiting));
    }

    private static boolean isSame(Claimant one, Claimant other) {
        return one.sessionId() == other.sessionId() && one.owner().equals(other.owner());
    }
}
