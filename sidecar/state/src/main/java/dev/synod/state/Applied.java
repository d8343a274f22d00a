package dev.synod.state;

import java.util.List;

/**
 * The effects of one command.
 *
 * @param index index of its log entry
 * @param revision the revision after it
 * @param reply the reply to its sender
 * @param events its events for watches, in order; they must be delivered together or not at all
 */
public record Applied(long index, long revision, Reply reply, List<StateEvent> events) {}
