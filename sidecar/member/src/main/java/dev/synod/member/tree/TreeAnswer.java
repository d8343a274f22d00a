package dev.synod.member.tree;

import dev.synod.bytes.Bytes;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.TreeOutcome;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The content of an answer to a {@link TreeRequest}. */
public sealed interface TreeAnswer {
    /** An answer that consists only of the error. */
    record Nothing(ErrorCode error) implements TreeAnswer {
        static final Nothing OK = new Nothing(ErrorCode.OK);
    }

    /** The outcome of a transaction. */
    record Changed(TreeOutcome outcome) implements TreeAnswer {}

    /** Data and counters of a node. */
    record OfNode(@Nullable Bytes data, Stat stat) implements TreeAnswer {}

    /** Names of children, and counters of the node. */
    record OfChildren(List<String> names, Stat stat) implements TreeAnswer {}

    /** The access control list of a node, and its counters. */
    record OfAcl(List<Acl> acl, Stat stat) implements TreeAnswer {}

    /** A number of nodes. */
    record OfNumber(int number) implements TreeAnswer {}

    /** Paths of nodes. */
    record OfPaths(List<String> paths) implements TreeAnswer {}

    /** One answer for each of several reads. */
    record OfReads(List<TreeAnswer> answers) implements TreeAnswer {}
}
