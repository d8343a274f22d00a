package dev.synod.state;

import dev.synod.bytes.Bytes;

/**
 * The leader of an election.
 *
 * @param claimant the leader, by session and name
 * @param token the fencing token: the revision of the grant
 * @param value the value that it proclaims
 */
public record Leader(Claimant claimant, long token, Bytes value) {}
