package dev.synod.agent;

import java.util.List;

/** The results of {@link LinkEffect}s. Events about a link that was closed or retired are ignored. */
public sealed interface LinkEvent extends AgentEvent.OfLinks {
    /** A lookup has ended; without addresses if it failed. */
    record Resolved(String name, List<String> addresses) implements LinkEvent {}

    /** Something listens at the address of a link. The handshakes follow. */
    record Connected(long link) implements LinkEvent {}

    /** The member reports whether it is ready: at once, and after each change. */
    record Reported(long link, boolean ready) implements LinkEvent {}

    /** The member reports its roster: at once, and after each change. */
    record Listed(long link, Roster roster) implements LinkEvent {}

    /** The member has answered a probe. A refusal is an answer too. */
    record ProbeAnswered(long link, long probe) implements LinkEvent {}

    /**
     * The member has answered an echo.
     *
     * @param isEven whether it knows that no other voter has clearly fewer agents
     */
    record Echoed(long link, long echo, boolean isEven) implements LinkEvent {}

    /** A probe or an echo could not be delivered. */
    record ProbeFailed(long link, Opaque status) implements LinkEvent {}

    /** The member has refused the reports, because it is at its limit of agents. */
    record Refused(long link, Opaque status) implements LinkEvent {}

    /** The reports of the member have ended. */
    record Broke(long link, Opaque status) implements LinkEvent {}
}
