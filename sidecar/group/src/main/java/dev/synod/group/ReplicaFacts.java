package dev.synod.group;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.claim.Standing;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The details of a {@link ReplicaRecord}, as far as the planner needs them.
 *
 * @param limit the number of shards that it can hold while it has an obstacle
 * @param returnSeconds how long its shards wait for its identity when it has gone
 */
public record ReplicaFacts(Standing standing, Obstacle obstacle, int limit, int returnSeconds,
        Report report) {
    static final int ERRORS_MAX = 4;

    private static final Report NO_REPORT = new Report(0, 0, false, false, new BitSet(), List.of());

    /** For a claimant without a record, and for a record without details. */
    static final ReplicaFacts UNKNOWN = new ReplicaFacts(Standing.READY, Obstacle.NONE, 0, 0, NO_REPORT);

    /** Why it cannot start further blocks. Records store the position of a constant. */
    public enum Obstacle {
        NONE(""),
        NOT_ASKING("its client starts no further work, for example because its event loop is blocked"),
        NO_MEMORY("its sidecar has no memory for more shards; use more replicas or fewer shards"),
        NO_WATCH("its sidecar cannot watch the group, for example because it has too many watches");

        private final String text;

        Obstacle(String text) {
            this.text = text;
        }

        /** The obstacle, for people. */
        public String text() {
            return text;
        }
    }

    /**
     * What a replica tells the planner. It reports the end of a block until the plan no longer assigns that
     * shard to it, so each end is counted once.
     *
     * @param version the hash code of the version of its pod; 0 if that is unknown
     * @param probeSeconds how long its blocks must run for the probe that its pod waits for; 0 if it does not
     * @param hasLostReadiness see {@link dev.synod.claim.PodStanding#hasLostReadiness}
     * @param isLate whether it has held a shard for a second without starting its block
     * @param returned the shards whose blocks have returned without a signal
     * @param errors the errors of the failed shards of its record, as far as they fit
     */
    public record Report(int version, int probeSeconds, boolean hasLostReadiness, boolean isLate,
            BitSet returned, List<Failure> errors) {}

    /** The blocks of these shards have failed with this error. */
    public record Failure(BitSet shards, String error) {}

    /**
     * The constants fill fields that stored records have, but nobody uses. Later releases may append more.
     */
    Bytes encode() {
        var none = new BitSet();
        var out = new ByteWriter(96);
        out.writeBoolean(true);
        out.writeByte(standing.ordinal());
        out.writeByte(1); // health
        out.writeByte(obstacle.ordinal());
        out.writeNaturalInt(limit);
        ReplicaRecord.writeShards(out, none); // lent
        ReplicaRecord.writeShards(out, none); // suspects
        out.writeNaturalInt(0); // crashes
        out.writeLong(0); // another number of shards, and its votes
        out.writeNaturalInt(returnSeconds);
        out.writeByte(0); // absent replicas
        out.writeBoolean(true);
        ReplicaRecord.writeShards(out, none); // crashing
        out.writeByte(0); // reserved shards
        ReplicaRecord.writeShards(out, none); // recovered
        out.writeInt(GroupLock.NO_SHARD); // the shard for a trial
        out.writeBoolean(false); // a crash loop
        write(out, report);
        return Bytes.of(out.toArray());
    }

    private static void write(ByteWriter out, Report report) {
        out.writeInt(report.version());
        out.writeNaturalInt(report.probeSeconds());
        out.writeBoolean(report.hasLostReadiness());
        out.writeBoolean(report.isLate());
        ReplicaRecord.writeShards(out, report.returned());
        out.writeByte(report.errors().size());
        for (Failure failure : report.errors()) {
            ReplicaRecord.writeShards(out, failure.shards());
            out.writeText(failure.error(), ReplicaRecord.ERROR_BYTES_MAX);
        }
    }

    /** Reads the details of a replica with this number of shards. Any client can store any bytes. */
    static ReplicaFacts decode(Bytes value, int count) {
        try {
            return value.length() == 0 ? UNKNOWN : read(new ByteReader(value.array()), count);
        } catch (MalformedException | IllegalArgumentException e) {
            return UNKNOWN;
        }
    }

    private static ReplicaFacts read(ByteReader in, int count) {
        in.readBoolean();
        Standing standing = constant(in, Standing.values());
        in.readByte();
        Obstacle obstacle = constant(in, Obstacle.values());
        int limit = in.readNaturalInt();
        in.readSizedBytes();
        in.readSizedBytes();
        in.readNaturalInt();
        in.readLong();
        int returnSeconds = Math.min(in.readNaturalInt(), ReplicaTimes.WAIT_SECONDS_MAX);
        in.readBytes(Integer.BYTES * atMost(in.readByte(), Byte.MAX_VALUE));
        if (in.remaining() > 0) { // release 0.9.0 has stored no more
            in.readBoolean();
            in.readSizedBytes();
            for (int sets = in.readByte() + 1; sets > 0; sets--) {
                in.readSizedBytes();
            }
            in.readInt();
            in.readBoolean();
        }
        return new ReplicaFacts(standing, obstacle, limit, returnSeconds,
                in.remaining() == 0 ? NO_REPORT : readReport(in, count));
    }

    private static Report readReport(ByteReader in, int count) {
        int version = in.readInt();
        int probeSeconds = Math.min(in.readNaturalInt(), ReplicaTimes.WAIT_SECONDS_MAX);
        boolean hasLostReadiness = in.readBoolean();
        boolean isLate = in.readBoolean();
        BitSet returned = ReplicaRecord.readShards(in, count);
        List<Failure> errors = new ArrayList<>();
        for (int left = atMost(in.readByte(), ERRORS_MAX); left > 0; left--) {
            errors.add(new Failure(ReplicaRecord.readShards(in, count),
                    in.readText(ReplicaRecord.ERROR_BYTES_MAX)));
        }
        return new Report(version, probeSeconds, hasLostReadiness, isLate, returned, List.copyOf(errors));
    }

    private static <T> T constant(ByteReader in, T[] all) {
        return all[atMost(in.readByte(), all.length - 1)];
    }

    private static int atMost(int number, int limit) {
        if (number < 0 || number > limit) {
            throw new IllegalArgumentException("the details of a replica exceed a limit");
        }
        return number;
    }
}
