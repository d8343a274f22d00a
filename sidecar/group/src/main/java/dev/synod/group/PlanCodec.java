package dev.synod.group;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.group.ReplicaRow.Fault;
import dev.synod.state.Limits;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a {@link Plan}. The history keeps each version of it, so it is compact: numbers have
 * seven bits in each byte, times count from that of the write, and equal rows in a row are stored once.
 */
final class PlanCodec {
    /** More than the largest plan needs. */
    static final int BYTES_MAX = Limits.VALUE_BYTES_MAX;

    private static final int FORMAT = 1;
    private static final int ERRORS_MAX = 16;
    /** The state has at most this many replicas of a group, and the plan fewer that have gone. */
    private static final int REPLICAS_MAX = 4 * GroupSettings.REPLICAS_MAX;
    private static final int COUNTER_MAX = 1_000_000;
    private static final long TIME_MAX = 1L << 47;

    private static final int ASSIGNED = 1;
    private static final int PAUSED = 2;
    private static final int WAITING = 4;
    private static final int RECOVERED = 8;
    private static final int HAS_HISTORY = 16;
    private static final int HAS_GOOD_VERSION = 32;
    private static final int LEAVING = 1;
    private static final int HAD_SHARE = 2;
    private static final int PROBED = 4;
    private static final int USES_COUNT = 8;

    private PlanCodec() {}

    static Bytes encode(Plan plan) {
        return new Writer(plan).write();
    }

    /**
     * Returns null if the value is not a plan. Any client that may write can store such a value.
     *
     * @param latestMillis a plan that was written later is moved back to this time, with all its deadlines
     */
    static @Nullable Plan decode(Bytes value, long latestMillis) {
        try {
            return new Reader(value).read(latestMillis);
        } catch (MalformedException | IllegalArgumentException e) {
            return null;
        }
    }

    private static final class Writer {
        private final Plan plan;
        private final ByteWriter out = new ByteWriter(256);
        private final TreeMap<String, Integer> positions = new TreeMap<>();
        private final List<String> errors;

        Writer(Plan plan) {
            this.plan = plan;
            this.errors = Stream
                    .concat(plan.shards.stream().map(shard -> shard.error),
                            plan.replicas.stream().map(replica -> replica.error))
                    .filter(error -> !error.isEmpty()).distinct().limit(ERRORS_MAX).toList();
            plan.replicas.forEach(replica -> positions.put(replica.id, positions.size() + 1));
        }

        Bytes write() {
            out.writeByte(FORMAT);
            number(out, plan.writtenMillis);
            number(out, plan.shards.size());
            number(out, plan.votes);
            time(out, plan.voteLostMillis);
            time(out, plan.abandonedMillis);
            number(out, errors.size());
            errors.forEach(error -> out.writeText(error, ReplicaRecord.ERROR_BYTES_MAX));
            number(out, plan.replicas.size());
            plan.replicas.forEach(this::write);
            List<byte[]> rows = plan.shards.stream().map(this::bytesOf).toList();
            int first = 0;
            for (int end = 1; end <= rows.size(); end++) {
                if (end == rows.size() || !Arrays.equals(rows.get(first), rows.get(end))) {
                    number(out, end - first);
                    out.writeBytes(Bytes.of(rows.get(first)));
                    first = end;
                }
            }
            return Bytes.of(out.toArray());
        }

        private void write(ReplicaRow row) {
            out.writeText(row.id, Limits.NAME_BYTES_MAX);
            out.writeText(row.identity, Limits.TEXT_BYTES_MAX);
            number(out, row.joinRevision);
            out.writeInt(row.version);
            BitSet probed = row.probed;
            number(out, (row.isLeaving ? LEAVING : 0) | (row.hadShare ? HAD_SHARE : 0)
                    | (probed == null ? 0 : PROBED) | (row.usesCount ? USES_COUNT : 0));
            number(out, row.returnSeconds);
            time(out, row.goneMillis);
            time(out, row.reservedMillis);
            number(out, Math.min(row.faults, COUNTER_MAX));
            number(out, row.fault.ordinal());
            time(out, row.faultMillis);
            time(out, row.dueMillis);
            number(out, row.proofMillis);
            ReplicaRecord.writeShards(out, row.failed);
            time(out, row.failedMillis);
            number(out, row.failedShard);
            number(out, errors.indexOf(row.error) + 1L);
            number(out, row.unclaimed);
            time(out, row.unclaimedMillis);
            time(out, row.restsMillis);
            ReplicaRecord.writeShards(out, row.share);
            number(out, row.replaces);
            if (probed != null) {
                ReplicaRecord.writeShards(out, probed);
            }
        }

        private byte[] bytesOf(ShardRow row) {
            var bytes = new ByteWriter(32);
            boolean hasHistory = row.ends > 0 || row.failures > 0 || row.crashes > 0 || row.isWaiting;
            number(bytes, (row.isAssigned ? ASSIGNED : 0) | (row.isPaused ? PAUSED : 0)
                    | (row.isWaiting ? WAITING : 0) | (row.isRecovered ? RECOVERED : 0)
                    | (hasHistory ? HAS_HISTORY : 0) | (row.goodVersion == null ? 0 : HAS_GOOD_VERSION));
            replica(bytes, row.home);
            replica(bytes, row.host);
            replica(bytes, row.owner);
            time(bytes, row.sinceMillis);
            if (row.goodVersion != null) {
                bytes.writeInt(row.goodVersion);
            }
            if (hasHistory) {
                time(bytes, row.endedMillis);
                time(bytes, row.isWaiting ? row.dueMillis : 0);
                number(bytes, Math.min(row.ends, COUNTER_MAX));
                number(bytes, Math.min(row.failures, COUNTER_MAX));
                number(bytes, Math.min(row.crashes, COUNTER_MAX));
                number(bytes, row.ranSeconds);
                replica(bytes, row.failedAt);
                number(bytes, errors.indexOf(row.error) + 1L);
            }
            return bytes.toArray();
        }

        private void replica(ByteWriter to, @Nullable ReplicaRow row) {
            number(to, row == null ? 0 : positions.getOrDefault(row.id, 0));
        }

        /** Even numbers are earlier than the write, and odd ones are not. */
        private void time(ByteWriter to, long millis) {
            long after = millis - plan.writtenMillis;
            long distance = after < 0 ? -2 * after : 2 * after + 1;
            number(to, millis == 0 ? 0 : distance);
        }

        private static void number(ByteWriter to, long number) {
            long rest = number;
            for (; rest >= 0x80; rest >>= 7) {
                to.writeByte((int) (rest & 0x7f) | 0x80);
            }
            to.writeByte((int) rest);
        }
    }

    private static final class Reader {
        private final ByteReader in;
        private final List<String> errors = new ArrayList<>(List.of(""));
        private final List<@Nullable ReplicaRow> replicas = new ArrayList<>();
        private long writtenMillis;

        Reader(Bytes value) {
            this.in = new ByteReader(value.array());
            replicas.add(null);
        }

        Plan read(long latestMillis) {
            require(in.readByte() == FORMAT);
            writtenMillis = Math.min(number(TIME_MAX), latestMillis);
            int count = small(GroupSettings.SHARDS_MAX);
            require(count > 0);
            var plan = new Plan(count);
            plan.writtenMillis = writtenMillis;
            plan.votes = small(REPLICAS_MAX);
            plan.voteLostMillis = time();
            plan.abandonedMillis = time();
            for (int left = small(ERRORS_MAX); left > 0; left--) {
                errors.add(in.readText(ReplicaRecord.ERROR_BYTES_MAX));
            }
            for (int left = small(REPLICAS_MAX); left > 0; left--) {
                plan.replicas.add(readReplica(count));
            }
            require(plan.replicas.stream().map(row -> row.id).distinct().count() == plan.replicas.size());
            replicas.addAll(plan.replicas);
            for (int next = 0; next < count;) {
                int equal = small(count - next);
                require(equal > 0);
                read(plan.shards.subList(next, next + equal));
                next += equal;
            }
            return plan;
        }

        private ReplicaRow readReplica(int count) {
            var row = new ReplicaRow(in.readText(Limits.NAME_BYTES_MAX), in.readText(Limits.TEXT_BYTES_MAX),
                    number(Long.MAX_VALUE));
            row.version = in.readInt();
            int flags = small(Byte.MAX_VALUE);
            row.isLeaving = (flags & LEAVING) != 0;
            row.hadShare = (flags & HAD_SHARE) != 0;
            row.usesCount = (flags & USES_COUNT) != 0;
            row.returnSeconds = small(ReplicaTimes.WAIT_SECONDS_MAX);
            row.goneMillis = time();
            row.reservedMillis = time();
            row.faults = small(COUNTER_MAX);
            row.fault = Fault.values()[small(Fault.values().length - 1)];
            row.faultMillis = time();
            row.dueMillis = time();
            row.proofMillis = small(COUNTER_MAX);
            row.failed = ReplicaRecord.readShards(in, count);
            row.failedMillis = time();
            row.failedShard = small(count - 1);
            row.error = errors.get(small(errors.size() - 1));
            row.unclaimed = small(count);
            row.unclaimedMillis = time();
            row.restsMillis = time();
            row.share = ReplicaRecord.readShards(in, count);
            row.replaces = small(REPLICAS_MAX);
            row.probed = (flags & PROBED) == 0 ? null : ReplicaRecord.readShards(in, count);
            return row;
        }

        private void read(List<ShardRow> equal) {
            int flags = small(Byte.MAX_VALUE);
            ReplicaRow home = replica();
            ReplicaRow host = replica();
            ReplicaRow owner = replica();
            long sinceMillis = time();
            Integer goodVersion = (flags & HAS_GOOD_VERSION) == 0 ? null : in.readInt();
            for (ShardRow row : equal) {
                row.isAssigned = (flags & ASSIGNED) != 0;
                row.isPaused = (flags & PAUSED) != 0;
                row.isWaiting = (flags & WAITING) != 0;
                row.isRecovered = (flags & RECOVERED) != 0;
                row.home = home;
                row.host = host;
                row.owner = owner;
                row.sinceMillis = sinceMillis;
                row.goodVersion = goodVersion;
            }
            if ((flags & HAS_HISTORY) != 0) {
                readHistory(equal);
            }
        }

        private void readHistory(List<ShardRow> equal) {
            long endedMillis = time();
            long dueMillis = time();
            int ends = small(COUNTER_MAX);
            int failures = small(COUNTER_MAX);
            int crashes = small(COUNTER_MAX);
            int ranSeconds = small(Byte.MAX_VALUE);
            ReplicaRow failedAt = replica();
            String error = errors.get(small(errors.size() - 1));
            for (ShardRow row : equal) {
                row.endedMillis = endedMillis;
                row.dueMillis = dueMillis;
                row.ends = ends;
                row.failures = failures;
                row.crashes = crashes;
                row.ranSeconds = ranSeconds;
                row.failedAt = failedAt;
                row.error = error;
            }
        }

        private @Nullable ReplicaRow replica() {
            return replicas.get(small(replicas.size() - 1));
        }

        /** No wait is longer than an hour. */
        private long time() {
            long distance = number(2 * TIME_MAX);
            long after = distance % 2 == 0
                    ? -distance / 2
                    : Math.min(distance / 2, 1_000L * ReplicaTimes.WAIT_SECONDS_MAX);
            return distance == 0 ? 0 : Math.max(1, writtenMillis + after);
        }

        private int small(int limit) {
            return (int) number(limit);
        }

        private long number(long limit) {
            long number = 0;
            for (int shift = 0;; shift += 7) {
                int part = in.readByte();
                number |= (long) (part & 0x7f) << shift;
                require(shift < Long.SIZE - 1 && number <= limit);
                if ((part & 0x80) == 0) {
                    return number;
                }
            }
        }

        private static void require(boolean holds) {
            if (!holds) {
                throw new IllegalArgumentException("a plan exceeds a limit");
            }
        }
    }
}
