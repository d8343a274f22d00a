package dev.synod.node.access;

import java.util.Set;

/**
 * What keeps a team without its own Synod namespace away from separate teams, where no rules do that.
 *
 * @param exists whether the client is such a team, and the cluster has a separate one
 * @param isOpen whether the client may use everything else without a rule
 * @param closed the Synod namespaces behind the border
 */
record Border(boolean exists, boolean isOpen, Set<String> closed) {
    /** Only the rules and their mode decide. */
    static final Border NONE = new Border(false, false, Set.of());

    /** The same border for a client that may use everything else. */
    Border opened() {
        return new Border(exists, true, closed);
    }

    /** Whether the client may use a Synod namespace without a rule. An empty name stands for all. */
    boolean admits(String namespace) {
        return isOpen && !namespace.isEmpty() && !closed.contains(namespace);
    }
}
