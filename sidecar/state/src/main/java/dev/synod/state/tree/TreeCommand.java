package dev.synod.state.tree;

import static dev.synod.state.Field.ATTACH_GENERATION;
import static dev.synod.state.Field.REVISION;
import static dev.synod.state.Field.SESSION;
import static dev.synod.state.tree.TreeCommandTypes.CLIENT;
import static dev.synod.state.tree.TreeCommandTypes.IMPORT;
import static dev.synod.state.tree.TreeCommandTypes.MILLIS;
import static dev.synod.state.tree.TreeCommandTypes.PATH;
import static dev.synod.state.tree.TreeCommandTypes.TRANSACTIONS;
import static dev.synod.state.tree.TreeCommandTypes.UNNUMBERED_IMPORT;
import static dev.synod.state.tree.TreeCommandTypes.WRITE;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.Bytes;
import dev.synod.state.CommandHead;
import dev.synod.state.CommandType;
import dev.synod.state.Fields;
import dev.synod.state.Growth;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StoreCommand;
import dev.synod.state.TeamPaths;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A command for the tree of nodes. The tree checks the size of the state itself, for each transaction. */
public sealed interface TreeCommand extends StoreCommand {
    /** Whether an encoded command is a transaction of a client or an import. */
    static boolean writesNodes(CommandHead head) {
        return head.type() == TreeCommandTypes.CHANGE_TREE.number()
                || head.type() == TreeCommandTypes.PLANT_TREE.number()
                || head.type() == TreeCommandTypes.IMPORT_TREE.number();
    }

    @Override
    default @Nullable Growth growth() {
        return null;
    }

    /**
     * Changes the tree for a client of ZooKeeper. It has no effect unless the attach generation is current
     * and the number is the next one. So the writes of a client take effect once and in the order in which it
     * sent them, however often a command is proposed.
     *
     * @param session number of the session
     * @param attachGeneration the generation that the member knew when it proposed the command
     * @param number the number of the command, from 1 for each attachment
     * @param client what the client has proved about itself
     * @param transactions each takes effect as a whole or not at all
     */
    record ChangeTree(
            long session, long attachGeneration, long number, List<AuthId> client,
            List<List<TreeOperation>> transactions)
            implements TreeCommand {
        ChangeTree(ByteReader r) {
            this(SESSION.read(r), ATTACH_GENERATION.read(r), WRITE.read(r), CLIENT.read(r),
                    TRANSACTIONS.read(r));
        }

        @Override
        public CommandType type() {
            return TreeCommandTypes.CHANGE_TREE;
        }

        @Override
        public void list(Fields fields) {
            fields.add(SESSION, session).add(ATTACH_GENERATION, attachGeneration).add(WRITE, number)
                    .add(CLIENT, client).add(TRANSACTIONS, transactions);
        }

        @Override
        public @Nullable Growth growth() {
            boolean enlarges = false;
            Set<String> teams = new TreeSet<>();
            long bytes = 0;
            for (List<TreeOperation> transaction : transactions) {
                for (TreeOperation operation : transaction) {
                    if (operation.enlarges()) {
                        enlarges = true;
                        teams.add(TeamPaths.teamOf(operation.path()));
                        bytes += Paths.memoryOf(operation.path()) + dataBytes(operation);
                    }
                }
            }
            teams.remove("");
            return enlarges
                    ? new Growth(Request.NONE, List.copyOf(teams), Growth.Kind.CHECKED_BY_STORE, bytes)
                    : null;
        }

        private static int dataBytes(TreeOperation operation) {
            Bytes data = switch (operation) {
                case TreeOperation.Create o -> o.data();
                case TreeOperation.SetData o -> o.data();
                default -> null;
            };
            return data == null ? 0 : data.length();
        }
    }

    /**
     * Sets the time at which nodes are created and changed from now on.
     *
     * @param millis since 1970, by the clock of the leader
     */
    record SetTreeClock(long millis) implements TreeCommand {
        SetTreeClock(ByteReader r) {
            this(MILLIS.read(r));
        }

        @Override
        public CommandType type() {
            return TreeCommandTypes.SET_TREE_CLOCK;
        }

        @Override
        public void list(Fields fields) {
            fields.add(MILLIS, millis);
        }
    }

    /**
     * Deletes a container without children, or a node whose time to live is over. It has no effect if the
     * node was changed since.
     *
     * @param path the path of the node
     * @param revision the last change of the node that the leader knew
     */
    record PruneTree(String path, long revision) implements TreeCommand {
        PruneTree(ByteReader r) {
            this(PATH.read(r), REVISION.read(r));
        }

        @Override
        public CommandType type() {
            return TreeCommandTypes.PRUNE_TREE;
        }

        @Override
        public void list(Fields fields) {
            fields.add(PATH, path).add(REVISION, revision);
        }
    }

    /** The form of {@link ImportTree} at level 3, without a number. It is no longer proposed. */
    record PlantTree(TreeImport nodes) implements TreeCommand {
        PlantTree(ByteReader r) {
            this(UNNUMBERED_IMPORT.read(r));
        }

        @Override
        public CommandType type() {
            return TreeCommandTypes.PLANT_TREE;
        }

        @Override
        public void list(Fields fields) {
            fields.add(UNNUMBERED_IMPORT, nodes);
        }

        @Override
        public Growth growth() {
            return Growth.CHECKED_BY_STORE;
        }
    }

    /**
     * Writes nodes of another tree, or nothing. The reply is {@link Reply.Done}, which is false if the caller
     * has to read the tree again.
     */
    record ImportTree(TreeImport nodes) implements TreeCommand {
        ImportTree(ByteReader r) {
            this(IMPORT.read(r));
        }

        @Override
        public CommandType type() {
            return TreeCommandTypes.IMPORT_TREE;
        }

        @Override
        public void list(Fields fields) {
            fields.add(IMPORT, nodes);
        }

        @Override
        public Growth growth() {
            return Growth.CHECKED_BY_STORE;
        }
    }
}
