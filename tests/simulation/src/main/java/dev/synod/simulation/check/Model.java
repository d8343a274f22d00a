package dev.synod.simulation.check;

import org.jspecify.annotations.Nullable;

/**
 * The sequential behaviour of one object, with which a history is compared. A model has no state and can be
 * shared by threads.
 *
 * @param <I> a request
 * @param <O> an answer
 * @param <S> the state of the object: an immutable value with value equality, because searches remember
 *     states
 */
public interface Model<I, O, S> {
    /** The state before the first operation. */
    S initial();

    /**
     * The state after {@code input} was carried out in {@code state} with the answer {@code output}.
     *
     * @param output the answer, or null if it is unknown; then any possible answer is assumed
     * @return null if {@code input} cannot have the answer {@code output} in this state
     */
    @Nullable
    S step(S state, I input, @Nullable O output);

    /**
     * Whether {@code input} may change the state. Other operations without an answer show nothing and are
     * left out.
     */
    boolean changes(I input);
}
