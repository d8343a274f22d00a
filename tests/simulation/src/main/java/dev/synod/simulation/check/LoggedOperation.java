package dev.synod.simulation.check;

/**
 * An operation of a client, with its relation to the log.
 *
 * @param request number of the request, unique for each client and the same for repetitions
 * @param index index in the log at which the operation took effect according to its answer, or, for a read,
 *     the last entry that the answer reflects; 0 without an answer
 * @param operation the request, the answer and their times
 */
public record LoggedOperation<I, O>(long request, long index, Operation<I, O> operation) {}
