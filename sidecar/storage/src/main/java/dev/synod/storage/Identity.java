package dev.synod.storage;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.paxos.Codec;
import dev.synod.paxos.Configuration;
import java.util.UUID;

/**
 * The identity of a volume.
 *
 * @param cluster identity of the cluster
 * @param member identity of this volume
 * @param formatted whether all other files of a new volume were durable when this was written
 * @param activated whether the member may vote; the log may contain a later activation
 * @param incarnation how often the member was started
 * @param initial the configuration it was formatted with
 */
record Identity(
        UUID cluster, UUID member, boolean formatted, boolean activated, long incarnation,
        Configuration initial) {

    /** The identity for the next start of the member. */
    Identity started(boolean nowActivated) {
        return new Identity(cluster, member, formatted, nowActivated, incarnation + 1, initial);
    }

    Bytes encode() {
        ByteWriter out = new ByteWriter(Codec.bytesOf(initial) + 16);
        out.writeBoolean(formatted);
        out.writeBoolean(activated);
        out.writeNatural(incarnation);
        Codec.writeConfiguration(out, initial);
        return Bytes.of(out.toArray());
    }

    static Identity decode(SlotFile.Slot slot) throws DamagedException {
        try {
            ByteReader in = new ByteReader(slot.value().array());
            Identity identity = new Identity(
                    slot.cluster(),
                    slot.member(),
                    in.readBoolean(),
                    in.readBoolean(),
                    in.readNatural(),
                    Codec.readConfiguration(in));
            in.expectEnd();
            return identity;
        } catch (MalformedException e) {
            throw new DamagedException("the identity cannot be decoded: " + e.getMessage(), e);
        }
    }
}
