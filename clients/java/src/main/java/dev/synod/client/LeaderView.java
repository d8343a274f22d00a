package dev.synod.client;

import dev.synod.coordination.v1.Leader;

/**
 * The leader of an election.
 *
 * @param claimant the candidate that leads, and its session
 * @param fencingToken the fencing token of the leadership
 * @param value the value that the leader proclaims
 */
public record LeaderView(Claimant claimant, FencingToken fencingToken, Value value) {
    static LeaderView of(Leader proto, OwnSessions own) {
        return new LeaderView(Claimant.of(proto.getClaimant(), own),
                new FencingToken(proto.getFencingToken()),
                new Value(proto.getValue()));
    }
}
