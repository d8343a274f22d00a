package dev.synod.node.front;

import dev.synod.member.MemberOptions;
import dev.synod.node.agent.Upstream;
import dev.synod.node.core.StartException;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.settings.Settings;
import java.util.List;

/** One protocol for applications. An instance has no state, and serves all processes of a JVM. */
public interface FrontEnd {
    /** Checks those of its settings that depend on each other. */
    default void check(Settings settings) throws StartException {}

    /**
     * The heap that it takes from the memory of a member for unread answers. A front end that takes some has
     * a queue of its own in the member, and also gets an equal part of the memory for waiting requests.
     */
    default int takenBytes(Settings settings) {
        return 0;
    }

    /** The parts of the heap of a member that only this front end uses. */
    default List<HeapPart> memory(Settings settings, MemberOptions member) {
        return List.of();
    }

    /** Adds its ports and services to a member. */
    void atMember(FrontEndContext sidecar, MemberHost member);

    /** Adds its ports to an agent. */
    void atAgent(FrontEndContext sidecar, Upstream members);
}
