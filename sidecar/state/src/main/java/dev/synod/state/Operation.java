package dev.synod.state;

import static dev.synod.state.Field.FLAG;
import static dev.synod.state.Field.KEY;
import static dev.synod.state.Field.LIMIT;
import static dev.synod.state.Field.PART_TYPE;
import static dev.synod.state.Field.RANGE;
import static dev.synod.state.Field.SESSION;
import static dev.synod.state.Field.VALUE;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;

/** An operation of a commit. It sees the results of the operations before it in the same commit. */
public sealed interface Operation extends Fields.Listed {
    /** The fewest bytes that an operation has. */
    int BYTES_MIN = 1 + 2 * Short.BYTES;

    /** Reads an operation. */
    static Operation read(ByteReader r) {
        return switch (PART_TYPE.read(r)) {
            case 0 -> new Put(KEY.read(r), VALUE.read(r), SESSION.read(r));
            case 1 -> new Delete(RANGE.read(r));
            case 2 -> new Range(RANGE.read(r), LIMIT.read(r), FLAG.read(r));
            default -> throw new MalformedException("an unknown type of operation");
        };
    }

    /**
     * Sets a value.
     *
     * @param key the key
     * @param value the new value
     * @param session the session whose end deletes the key; 0 for none
     */
    record Put(String key, Bytes value, long session) implements Operation {
        /** Sets a value that belongs to no session. */
        public Put(String key, Bytes value) {
            this(key, value, 0);
        }

        @Override
        public void list(Fields fields) {
            fields.add(PART_TYPE, 0).add(KEY, key).add(VALUE, value).add(SESSION, session);
        }
    }

    /**
     * Deletes all keys in a range.
     *
     * @param range the range of keys
     */
    record Delete(KeyRange range) implements Operation {
        @Override
        public void list(Fields fields) {
            fields.add(PART_TYPE, 1).add(RANGE, range);
        }
    }

    /**
     * Reads a range of keys.
     *
     * @param range the range of keys
     * @param limit the greatest number of keys; 0 for as many as fit {@link Limits#RANGE_BYTES_MAX}
     * @param keysOnly whether to leave out the values
     */
    record Range(KeyRange range, int limit, boolean keysOnly) implements Operation {
        @Override
        public void list(Fields fields) {
            fields.add(PART_TYPE, 2).add(RANGE, range).add(LIMIT, limit).add(FLAG, keysOnly);
        }
    }
}
