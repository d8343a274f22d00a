package dev.synod.node.loop;

import dev.synod.member.Part;

/** The clients of a {@link Part} of the member. Its methods are called on the event loop. */
public interface PartClients {
    /** Delivers a message, or ignores it if it comes from another part. */
    void output(Part.Output output);

    /** The member is FAULTY or has stopped, and sends nothing more. */
    void memberEnded();
}
