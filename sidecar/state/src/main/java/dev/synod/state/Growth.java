package dev.synod.state;

import java.util.List;

/**
 * An estimate of the memory that a command would add to the state, made before it is applied; see
 * {@link StateMachine#growthOf}.
 *
 * @param request the request of the client, which identifies a repeated command
 * @param namespaces the namespaces whose shares must have space for it
 * @param kind which limit applies to the command
 * @param memoryBytes upper limit of the memory; 0 for a command that adds nothing, and only a rough estimate
 *     if its store checks it
 * @param newSessionOf the Kubernetes namespace for which the command opens a session; otherwise empty
 */
public record Growth(
        Request request, List<String> namespaces, Kind kind, long memoryBytes, String newSessionOf) {
    /** The growth of a command that adds nothing, or that was carried out before. */
    public static final Growth NONE = new Growth(Request.NONE, List.of(), Kind.KEEPS_ALIVE, 0);

    /** The growth of a command of the kind {@link Kind#CHECKED_BY_STORE}. */
    public static final Growth CHECKED_BY_STORE =
            new Growth(Request.NONE, List.of(), Kind.CHECKED_BY_STORE, 0);

    /** The growth of a command that opens no session. */
    public Growth(Request request, List<String> namespaces, Kind kind, long memoryBytes) {
        this(request, namespaces, kind, memoryBytes, "");
    }

    /** Which limit applies to a command. */
    public enum Kind {
        /**
         * The command is small and concerns a session, a lock, an election or a replica of a group. It may
         * use the reserve.
         */
        KEEPS_ALIVE,
        /** The command stores data of an application. */
        DATA,
        /**
         * The command adds an amount that is not known in advance. Its {@link Store} checks the size of the
         * state while it carries out the command, and refuses the parts that do not fit.
         */
        CHECKED_BY_STORE
    }

    /** Whether the command adds anything to the state. */
    public boolean grows() {
        return memoryBytes > 0 || kind == Kind.CHECKED_BY_STORE;
    }
}
