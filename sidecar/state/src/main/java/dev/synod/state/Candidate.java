package dev.synod.state;

import dev.synod.bytes.Bytes;

/**
 * A candidate that waits to lead.
 *
 * @param claimant the candidate, by session and name
 * @param ticket its place in the queue: the index of the command that added it
 * @param value the value that it proclaims once it leads
 */
public record Candidate(Claimant claimant, long ticket, Bytes value) {}
