package dev.synod.state.tree;

import dev.synod.bytes.ByteReader;
import dev.synod.state.CommandType;
import dev.synod.state.Field;
import dev.synod.state.Reply;
import dev.synod.state.Validity;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The types of the tree's commands, and their fields. */
final class TreeCommandTypes {
    // spotless:off
    //                                             number, reader,                  session first, urgent
    static final CommandType CHANGE_TREE    = type(17, TreeCommand.ChangeTree::new,   true,  false);
    static final CommandType SET_TREE_CLOCK = type(18, TreeCommand.SetTreeClock::new, false, true);
    static final CommandType PRUNE_TREE     = type(19, TreeCommand.PruneTree::new,    false, true);
    static final CommandType PLANT_TREE     = type(20, TreeCommand.PlantTree::new,    false, false);
    static final CommandType IMPORT_TREE    = type(21, TreeCommand.ImportTree::new,   false, false);
    // spotless:on

    static final List<CommandType> ALL =
            List.of(CHANGE_TREE, SET_TREE_CLOCK, PRUNE_TREE, PLANT_TREE, IMPORT_TREE);

    static final Field<Long> WRITE = Field.natural("number of the write");
    static final Field<List<AuthId>> CLIENT = Field.list(TreeForms::writeIdentity, TreeForms::readIdentity,
            TreeForms.IDENTITY_BYTES_MIN, TreeCommandTypes::refusalOf);
    static final Field<List<List<TreeOperation>>> TRANSACTIONS = Field.list(TreeForms::writeOperations,
            TreeForms::readOperations, TreeForms.OPERATIONS_BYTES_MIN, transactions -> null);
    static final Field<String> PATH = Field.any(TreeForms::writePath, TreeForms::readPath);
    static final Field<Long> MILLIS = Field.natural("time");
    static final Field<TreeImport> UNNUMBERED_IMPORT =
            Field.any(TreeForms::writeUnnumberedImport, TreeForms::readUnnumberedImport);
    static final Field<TreeImport> IMPORT = Field.any(TreeForms::writeImport, TreeForms::readImport);

    private TreeCommandTypes() {}

    private static CommandType type(
            int number, Function<ByteReader, TreeCommand> reader, boolean beginsWithSession,
            boolean isUrgent) {
        return new CommandType(number, bytes -> reader.apply(bytes).asCommand(), beginsWithSession, isUrgent);
    }

    private static Reply.@Nullable Refused refusalOf(List<AuthId> client) {
        return client.size() <= TreeLimits.IDENTITIES_MAX
                ? null
                : Validity.invalid(client.size() + " identities",
                        "allowed: at most " + TreeLimits.IDENTITIES_MAX);
    }
}
