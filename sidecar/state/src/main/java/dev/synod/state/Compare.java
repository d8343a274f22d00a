package dev.synod.state;

import static dev.synod.state.Field.FLAG;
import static dev.synod.state.Field.KEY;
import static dev.synod.state.Field.NUMBER;
import static dev.synod.state.Field.PART_TYPE;
import static dev.synod.state.Field.RANGE;
import static dev.synod.state.Field.RELATION;
import static dev.synod.state.Field.TARGET;
import static dev.synod.state.Field.VALUE;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;

/** A condition of a commit. A key that does not exist has no value, and 0 as its revisions and version. */
public sealed interface Compare extends Fields.Listed {
    /** The fewest bytes that a compare has. */
    int BYTES_MIN = 1 + Short.BYTES + 1;

    /** Reads a compare. */
    static Compare read(ByteReader r) {
        return switch (PART_TYPE.read(r)) {
            case 0 -> new OfNumber(KEY.read(r), TARGET.read(r), RELATION.read(r), NUMBER.read(r));
            case 1 -> new OfValue(KEY.read(r), RELATION.read(r), VALUE.read(r));
            case 2 -> new Exists(KEY.read(r), FLAG.read(r));
            case 3 -> new Unchanged(RANGE.read(r), NUMBER.read(r));
            default -> throw new MalformedException("an unknown type of compare");
        };
    }

    /** The number of a key that is compared. */
    enum Target {
        /** {@link KeyValue#createRevision()}. */
        CREATE_REVISION,
        /** {@link KeyValue#modRevision()}. */
        MOD_REVISION,
        /** {@link KeyValue#version()}. */
        VERSION
    }

    /** How the stored value must compare to the given one. */
    enum Relation {
        /** They are equal. */
        EQUAL,
        /** They differ. */
        NOT_EQUAL,
        /** The stored value is less. */
        LESS,
        /** The stored value is greater. */
        GREATER;

        /**
         * Whether the relation holds. {@code order} is the result of a comparator of the stored and the given
         * value.
         */
        boolean holds(int order) {
            return switch (this) {
                case EQUAL -> order == 0;
                case NOT_EQUAL -> order != 0;
                case LESS -> order < 0;
                case GREATER -> order > 0;
            };
        }
    }

    /**
     * Compares a number of the key.
     *
     * @param key the key
     * @param target the number to compare
     * @param relation the required relation of the stored number to {@code number}
     * @param number the given number, 0 or more
     */
    record OfNumber(String key, Target target, Relation relation, long number) implements Compare {
        @Override
        public void list(Fields fields) {
            fields.add(PART_TYPE, 0).add(KEY, key).add(TARGET, target).add(RELATION, relation)
                    .add(NUMBER, number);
        }
    }

    /**
     * Compares the value, as unsigned bytes. Never holds for a key that does not exist.
     *
     * @param key the key
     * @param relation the required relation of the stored value to {@code value}
     * @param value the given value
     */
    record OfValue(String key, Relation relation, Bytes value) implements Compare {
        @Override
        public void list(Fields fields) {
            fields.add(PART_TYPE, 1).add(KEY, key).add(RELATION, relation).add(VALUE, value);
        }
    }

    /**
     * Checks whether the key exists.
     *
     * @param key the key
     * @param exists whether it must exist
     */
    record Exists(String key, boolean exists) implements Compare {
        @Override
        public void list(Fields fields) {
            fields.add(PART_TYPE, 2).add(KEY, key).add(FLAG, exists);
        }
    }

    /**
     * Checks that no key of a range was put or deleted after a revision. Never holds for a revision that
     * cannot be read. Commands may contain it from {@link Level#RANGE_COMPARES} on.
     *
     * @param range the range of keys
     * @param since the revision, 0 or more
     */
    record Unchanged(KeyRange range, long since) implements Compare {
        @Override
        public void list(Fields fields) {
            fields.add(PART_TYPE, 3).add(RANGE, range).add(NUMBER, since);
        }
    }
}
