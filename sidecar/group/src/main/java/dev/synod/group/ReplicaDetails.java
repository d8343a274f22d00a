package dev.synod.group;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.claim.Standing;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of a {@link ReplicaRecord} that members pass on as bytes, so that it can get further fields.
 *
 * @param limit the number of shards that it can hold while it has an obstacle
 * @param lent the shards that count as its own while others run them. It wants those back that are not among
 *     its failed ones
 * @param suspects its shards whose earlier owners have died most often
 * @param crashes how many owners of those shards have died in a row
 * @param returnSeconds how long its shards wait for its identity when it has gone
 * @param absent the hash codes of the identities for which it waits
 * @param delayed its own and the free shards that are in backoff, because their earlier owners have died
 * @param reserved the shards that wait for each absent identity; empty if the record has no room for them
 * @param recovered those of its failed shards whose work has succeeded since
 * @param retry the shard that it needs for its trial, because that has failed there; -1 if any will do. See
 *     {@link Doubt#retry}
 * @param isInCrashLoop see {@link Trial#isInCrashLoop}
 */
public record ReplicaDetails(Standing standing, Health health, Obstacle obstacle, int limit, BitSet lent,
        BitSet suspects, int crashes, Followed followed, int returnSeconds, List<Integer> absent,
        BitSet delayed, List<BitSet> reserved, BitSet recovered, int retry, boolean isInCrashLoop) {
    static final int ABSENT_MAX = 8;

    /** Whether its work succeeds, best first. Records store the position of a constant. */
    public enum Health {
        /** A shard has worked here that fails at another replica. It takes any number of those. */
        PROVEN,
        /** It takes one shard that fails at another replica. */
        WORKING,
        /** At least half of its work fails. */
        FAILING
    }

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
     * The number of shards that is in force instead of its own.
     *
     * @param votes the ready replicas that have asked for that number until recently
     */
    public record Followed(int shardCount, int votes) {
        static final Followed NONE = new Followed(0, 0);
    }

    /** These details without the sets that a record leaves out if it is too large. */
    ReplicaDetails shortened() {
        return new ReplicaDetails(standing, health, obstacle, limit, lent, suspects, crashes, followed,
                returnSeconds, absent, new BitSet(), List.of(), new BitSet(), retry, isInCrashLoop);
    }

    /** Whether the block of this shard has not started, because its earlier owners have died. */
    public boolean isDelayed(int shard) {
        return delayed.get(shard);
    }

    /** The shards that are blamed for more than one death, as far as it shows them. */
    public BitSet crashing() {
        var crashing = crashes >= Crashes.BACKOFF_FROM ? (BitSet) suspects.clone() : new BitSet();
        crashing.or(delayed);
        return crashing;
    }

    /** The longest backoff that its delayed shards can have; 0 if it has none. */
    public long backoffNanos() {
        return delayed.stream().mapToLong(shard -> Crashes.backoffNanos(shard, crashes)).max().orElse(0);
    }

    /** The shards that wait for the absent identity with this index; empty if they are unknown. */
    public BitSet reservedFor(int index) {
        return index < reserved.size() ? reserved.get(index) : new BitSet();
    }

    /** For a replica without details. A shard that has failed goes to any replica without failures. */
    static ReplicaDetails assumed(BitSet failed) {
        return new ReplicaDetails(Standing.READY, failed.isEmpty() ? Health.PROVEN : Health.FAILING,
                Obstacle.NONE, 0, failed, new BitSet(), 0, Followed.NONE, 0, List.of(), new BitSet(),
                List.of(), new BitSet(), GroupLock.NO_SHARD, false);
    }

    /** Why the replica takes fewer shards than others, for people; empty if it takes its share. */
    public String hindrance() {
        if (obstacle != Obstacle.NONE) {
            return obstacle.text();
        }
        if (isInCrashLoop) {
            return """
                    its process has died several times in a row, so other replicas are preferred until it \
                    has run a shard for 30 s; see the log of its previous process""";
        }
        return switch (standing) {
            case READY -> "";
            case NOT_READY -> "its pod is not ready, so it takes only the shards that no ready pod can take";
            case ON_TRIAL -> "its pod is not ready, so it gets one shard on trial";
            case COPY -> "its pod is a copy or has left its workload, so it gets no shards";
        };
    }

    /** Later releases may append fields. */
    public Bytes encode() {
        var out = new ByteWriter(32);
        out.writeBoolean(true); // replicas of release 0.10.0 follow older rules unless both flags are set
        out.writeByte(standing.ordinal());
        out.writeByte(health.ordinal());
        out.writeByte(obstacle.ordinal());
        out.writeNaturalInt(limit);
        ReplicaRecord.writeShards(out, lent);
        ReplicaRecord.writeShards(out, suspects);
        out.writeNaturalInt(crashes);
        out.writeNaturalInt(followed.shardCount());
        out.writeNaturalInt(followed.votes());
        out.writeNaturalInt(returnSeconds);
        out.writeByte(absent.size());
        absent.forEach(out::writeInt);
        out.writeBoolean(true); // the second flag
        ReplicaRecord.writeShards(out, delayed);
        out.writeByte(reserved.size());
        reserved.forEach(shards -> ReplicaRecord.writeShards(out, shards));
        ReplicaRecord.writeShards(out, recovered);
        out.writeInt(retry);
        out.writeBoolean(isInCrashLoop);
        return Bytes.of(out.toArray());
    }

    /** Reads the details of a replica with this number of shards; null if there are none that it knows. */
    public static @Nullable ReplicaDetails decode(Bytes value, int count) {
        if (value.length() == 0) {
            return null;
        }
        try {
            return read(new ByteReader(value.array()), count);
        } catch (MalformedException | IllegalArgumentException e) {
            return null;
        }
    }

    private static ReplicaDetails read(ByteReader in, int count) {
        in.readBoolean(); // the first flag
        Standing standing = constant(in, Standing.values());
        Health health = constant(in, Health.values());
        Obstacle obstacle = constant(in, Obstacle.values());
        int limit = in.readNaturalInt();
        BitSet lent = ReplicaRecord.readShards(in, count);
        BitSet suspects = ReplicaRecord.readShards(in, count);
        int crashes = in.readNaturalInt();
        var followed =
                new Followed(atMost(in.readNaturalInt(), GroupSettings.SHARDS_MAX), in.readNaturalInt());
        int returnSeconds = in.readNaturalInt();
        List<Integer> absent = readList(in, in::readInt);
        if (in.remaining() == 0) { // release 0.9.0 has stored no more
            return new ReplicaDetails(standing, health, obstacle, limit, lent, suspects, crashes, followed,
                    returnSeconds, absent, new BitSet(), List.of(), new BitSet(), GroupLock.NO_SHARD, false);
        }
        in.readBoolean(); // the second flag
        return new ReplicaDetails(standing, health, obstacle, limit, lent, suspects, crashes, followed,
                returnSeconds, absent, ReplicaRecord.readShards(in, count),
                readList(in, () -> ReplicaRecord.readShards(in, count)), ReplicaRecord.readShards(in, count),
                in.readInt(), in.readBoolean());
    }

    private static <T> List<T> readList(ByteReader in, Supplier<T> element) {
        List<T> list = new ArrayList<>();
        for (int left = atMost(in.readByte(), ABSENT_MAX); left > 0; left--) {
            list.add(element.get());
        }
        return List.copyOf(list);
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
