package dev.synod.node.rpc;

/**
 * The status of a process.
 *
 * @param role {@code member} or {@code agent}
 * @param cluster name of the cluster
 * @param name name of the process
 * @param ready whether it can serve clients
 * @param draining whether it is stopping
 * @param sessions number of attached sessions
 * @param calls number of open calls
 * @param revision the newest applied revision; 0 for a process without a state
 */
public record SidecarStatus(
        String role, String cluster, String name, boolean ready, boolean draining, int sessions, int calls,
        long revision) {}
