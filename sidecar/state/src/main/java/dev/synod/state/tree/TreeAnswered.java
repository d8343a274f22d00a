package dev.synod.state.tree;

import dev.synod.state.StateEvent;

/**
 * A transaction of a {@link TreeCommand.ChangeTree} was carried out. The events of its changes come before.
 *
 * @param session the session that sent the command
 * @param attachGeneration the attach generation in the command
 * @param number the number of the command
 * @param transaction its place in the command, from 0
 * @param revision the revision after the transaction
 * @param outcome the outcome for the client
 */
public record TreeAnswered(
        long session, long attachGeneration, long number, int transaction, long revision, TreeOutcome outcome)
        implements StateEvent.OfStore {}
