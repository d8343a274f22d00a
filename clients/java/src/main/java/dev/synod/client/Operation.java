package dev.synod.client;

/** An operation of a transaction. It sees the changes of the operations before it. */
public final class Operation {
    private final dev.synod.coordination.v1.Operation proto;

    private Operation(dev.synod.coordination.v1.Operation.Builder proto) {
        this.proto = proto.build();
    }

    /** Sets a value of at most 1 MiB, which is not bound to a session. */
    public static Operation put(String key, Value value) {
        return put(key, value, 0);
    }

    /** Sets a value that is deleted when {@code session} ends. */
    public static Operation putBound(String key, Value value, Session session) {
        return put(key, value, session.id());
    }

    private static Operation put(String key, Value value, long session) {
        return new Operation(dev.synod.coordination.v1.Operation.newBuilder().setPut(
                dev.synod.coordination.v1.Operation.Put.newBuilder()
                        .setKey(Names.checked("value", key, "")).setValue(value.proto())
                        .setBoundSessionId(session)));
    }

    /** Deletes all keys of a range. */
    public static Operation delete(KeyRange range) {
        return new Operation(dev.synod.coordination.v1.Operation.newBuilder().setDelete(
                dev.synod.coordination.v1.Operation.Delete.newBuilder().setRange(range.proto())));
    }

    /** Reads a range. All reads of a transaction return about 1 MiB together. */
    public static Operation read(KeyRange range) {
        return read(range, 0);
    }

    /**
     * Reads a range, up to a number of keys.
     *
     * @param limit the largest number of keys; 0 for as many as fit
     */
    public static Operation read(KeyRange range, int limit) {
        return new Operation(dev.synod.coordination.v1.Operation.newBuilder().setRead(
                dev.synod.coordination.v1.Operation.Read.newBuilder().setRange(range.proto())
                        .setLimit(limit)));
    }

    dev.synod.coordination.v1.Operation proto() {
        return proto;
    }
}
