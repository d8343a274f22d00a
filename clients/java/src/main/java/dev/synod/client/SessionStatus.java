package dev.synod.client;

import java.time.Duration;

/**
 * The state of a session after a change.
 *
 * @param state the new state
 * @param guaranteedFor how long everything that the session held was still guaranteed at that time; zero in
 *     JEOPARDY and EXPIRED
 */
public record SessionStatus(SessionState state, Duration guaranteedFor) {}
