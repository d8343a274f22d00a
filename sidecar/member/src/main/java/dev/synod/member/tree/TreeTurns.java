package dev.synod.member.tree;

import java.util.ArrayDeque;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The connections with requests that can be carried out, in the order in which they go. A small request can
 * list a whole tree, so a step ends after a number of nodes, and the connection goes to the end of the line.
 */
final class TreeTurns {
    static final int NODES_PER_STEP = 8_192;

    private final ArrayDeque<Long> line = new ArrayDeque<>();
    private final TreeSet<Long> inLine = new TreeSet<>();
    private long nodes;

    /** Whether the work for a request depends on the size of the tree. */
    private static boolean mayBeLarge(TreeRequest request) {
        return request instanceof TreeRequest.GetChildren || request instanceof TreeRequest.CountDescendants
                || request instanceof TreeRequest.GetEphemerals || request instanceof TreeRequest.ReadAll;
    }

    /** Whether later changes may be proposed before a request is answered, out of turn. */
    static boolean isAnsweredAtOnce(TreeRequest request) {
        return switch (request) {
            case TreeRequest.Sync r -> false;
            case TreeRequest.CloseSession r -> false;
            case TreeRequest.Settled r -> !r.hangsUp();
            default -> !mayBeLarge(request);
        };
    }

    void add(long connection) {
        if (inLine.add(connection)) {
            line.add(connection);
        }
    }

    boolean isEmpty() {
        return line.isEmpty();
    }

    void beginStep() {
        nodes = 0;
    }

    boolean isStepFull() {
        return nodes >= NODES_PER_STEP;
    }

    /** Removes the next connection; null if none waits, or the step is full. */
    @Nullable
    Long next() {
        Long connection = isStepFull() ? null : line.poll();
        if (connection != null) {
            inLine.remove(connection);
        }
        return connection;
    }

    void count(TreeAnswer answer) {
        switch (answer) {
            case TreeAnswer.OfChildren children -> nodes += children.names().size();
            case TreeAnswer.OfPaths paths -> nodes += paths.paths().size();
            case TreeAnswer.OfNumber descendants -> nodes += descendants.number();
            case TreeAnswer.OfReads reads -> reads.answers().forEach(this::count);
            default -> nodes++;
        }
    }
}
