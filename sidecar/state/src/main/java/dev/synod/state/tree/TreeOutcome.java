package dev.synod.state.tree;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a transaction. */
public sealed interface TreeOutcome {
    /**
     * All of its operations took effect.
     *
     * @param results one for each operation
     */
    record Done(List<Result> results) implements TreeOutcome {}

    /**
     * Nothing of it took effect.
     *
     * @param operation the first that was not possible, from 0
     * @param error why
     */
    record Failed(int operation, ErrorCode error) implements TreeOutcome {}

    /**
     * The result of an operation.
     *
     * @param path the path of the node, with its number if it is a sequential one
     * @param stat the counters of the node after the operation; null when it was deleted or only checked
     */
    record Result(String path, @Nullable Stat stat) {}
}
