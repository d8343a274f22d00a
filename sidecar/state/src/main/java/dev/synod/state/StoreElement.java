package dev.synod.state;

import dev.synod.bytes.ByteWriter;

/** One immutable part of a {@link Store}. Another thread may write it while commands are applied. */
public interface StoreElement {
    /** The place in a snapshot. Each element of a state has a different place. */
    Place place();

    /** Writes the type of the place as one byte, and then the fields. */
    void write(ByteWriter writer);
}
