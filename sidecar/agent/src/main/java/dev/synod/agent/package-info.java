/**
 * The decisions of an agent as a pure state machine.
 *
 * <p>In: {@link dev.synod.agent.AgentEvent}s (time, addresses, what applications and members send). Out:
 * {@link dev.synod.agent.AgentEffect}s (where to connect, what to send to whom). Only this package decides
 * which member is used, whether a link works, where a session is attached, what is guaranteed to its
 * application, when it ends, which calls are repeated, and when a grant is reported.
 *
 * <p>It may touch values of {@code bytes}, {@code member} and {@code java.base}: no clock, thread, network,
 * logger, or randomness of its own.
 */
@NullMarked
package dev.synod.agent;

import org.jspecify.annotations.NullMarked;
