package dev.synod.simulation.walk;

/**
 * The effects of the frames in one outbox on one state of their receiver; frames without an effect are left
 * out.
 *
 * @param box key of the outbox
 * @param moving frames that change the receiver, violate an invariant, or exceed the limits
 * @param silent frames that do not change the receiver, but make it send something
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Deliveries(long box, Outcome[] moving, Outcome[] silent) {}
