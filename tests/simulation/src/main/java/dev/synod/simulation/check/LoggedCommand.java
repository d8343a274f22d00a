package dev.synod.simulation.check;

/**
 * A command of a client in the decided log.
 *
 * @param index its index in the log
 * @param client the client
 * @param request number of the request; an entry with a repeated number is a repetition and changes nothing
 * @param input the command
 */
public record LoggedCommand<I>(long index, long client, long request, I input) {}
