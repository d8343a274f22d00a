package dev.synod.client;

import dev.synod.coordination.v1.Compare;
import dev.synod.coordination.v1.Relation;

/**
 * A condition of a transaction. A key that does not exist has no value, and its revisions and version are 0.
 */
public final class Condition {
    private final Compare proto;

    private Condition(Compare.Builder proto) {
        this.proto = proto.build();
    }

    /** How the stored value must compare to the given one. */
    public enum Is {
        /** The stored value is equal to the given one. */
        EQUAL(Relation.RELATION_EQUAL),
        /** The stored value is not equal to the given one. */
        NOT_EQUAL(Relation.RELATION_NOT_EQUAL),
        /** The stored value is less than the given one. */
        LESS(Relation.RELATION_LESS),
        /** The stored value is greater than the given one. */
        GREATER(Relation.RELATION_GREATER);

        private final Relation proto;

        Is(Relation proto) {
            this.proto = proto;
        }
    }

    /** Compares the revision that created the key. */
    public static Condition createRevision(String key, Is is, long revision) {
        return new Condition(of(key, is).setCreateRevision(revision));
    }

    /** Compares the revision that last changed the key. */
    public static Condition modRevision(String key, Is is, long revision) {
        return new Condition(of(key, is).setModRevision(revision));
    }

    /** Compares the number of puts since the key was created. */
    public static Condition version(String key, Is is, long version) {
        return new Condition(of(key, is).setVersion(version));
    }

    /** Compares the value, byte by byte and unsigned. The condition is false if the key does not exist. */
    public static Condition value(String key, Is is, Value value) {
        return new Condition(of(key, is).setValue(value.proto()));
    }

    /** Requires that the key exists. */
    public static Condition exists(String key) {
        return new Condition(Compare.newBuilder().setKey(key).setExists(true));
    }

    /** Requires that the key does not exist. */
    public static Condition missing(String key) {
        return new Condition(Compare.newBuilder().setKey(key).setExists(false));
    }

    /** Requires that no key with a prefix was put or deleted after a revision. */
    static Condition unchangedSince(String prefix, long revision) {
        return new Condition(Compare.newBuilder().setKey(prefix).setPrefixUnchangedSince(revision));
    }

    private static Compare.Builder of(String key, Is is) {
        return Compare.newBuilder().setKey(key).setRelation(is.proto);
    }

    Compare proto() {
        return proto;
    }
}
