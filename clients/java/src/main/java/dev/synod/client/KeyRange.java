package dev.synod.client;

/**
 * A range of keys in the namespace of the client, or in the one that it names as {@code @NAMESPACE/}. Keys
 * are ordered by their bytes.
 */
public final class KeyRange {
    private final dev.synod.coordination.v1.KeyRange proto;

    private KeyRange(dev.synod.coordination.v1.KeyRange proto) {
        this.proto = proto;
    }

    /** Returns the range that has only this key. */
    public static KeyRange key(String key) {
        return new KeyRange(dev.synod.coordination.v1.KeyRange.newBuilder().setKey(key).build());
    }

    /** Returns the range of all keys that begin with {@code prefix}. An empty prefix means all keys. */
    public static KeyRange prefix(String prefix) {
        return new KeyRange(dev.synod.coordination.v1.KeyRange.newBuilder().setPrefix(prefix).build());
    }

    /**
     * Returns the range from one key to another. For another namespace, both begin with {@code @NAMESPACE/}.
     *
     * @param from the first key that may be in the range; empty to begin with the first of all keys
     * @param end the first key after the range; empty for no end
     */
    public static KeyRange between(String from, String end) {
        return new KeyRange(dev.synod.coordination.v1.KeyRange.newBuilder().setBounds(
                dev.synod.coordination.v1.KeyRange.Bounds.newBuilder().setFrom(from).setEnd(end)).build());
    }

    /** Returns whether a prefix covers a key. The empty prefix covers no key of another namespace. */
    static boolean isUnder(String prefix, String key) {
        return key.startsWith(prefix) && !(prefix.isEmpty() && key.startsWith("@"));
    }

    dev.synod.coordination.v1.KeyRange proto() {
        return proto;
    }
}
