package dev.synod.group;

import dev.synod.state.Claimant;
import dev.synod.state.GroupNames;
import dev.synod.state.Holder;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.LockView;
import dev.synod.state.Session;
import dev.synod.state.StateMachine;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Reads a group from the keys and locks in the state of a member. */
public final class GroupReader {
    /** Replicas that join at the same moment can exceed their limit for a short time. */
    private static final int RECORDS_MAX = 2 * GroupSettings.REPLICAS_MAX;
    /** Enough for two numbers of shards, of which the second has only begun by mistake. */
    private static final int LOCKS_MAX = 2 * GroupSettings.SHARDS_MAX;
    private static final Pattern PART =
            Pattern.compile("/(%s|%s|%s)\\d".formatted(GroupNames.REPLICA, GroupLock.SHARD, GroupLock.COUNT));

    private final StateMachine state;
    private final String group;
    /** By id and number of shards. A claim under another number than in the record is a stranger's. */
    private final TreeMap<String, Found> found = new TreeMap<>();

    private static final class Found {
        final Replica replica;
        boolean usesCount;

        Found(Replica replica) {
            this.replica = replica;
        }

        Replica complete() {
            return new Replica(replica.id(), replica.identity(), replica.joinRevision(), replica.record(),
                    replica.held(), replica.awaited(), usesCount);
        }
    }

    private GroupReader(StateMachine state, String group) {
        this.state = state;
        this.group = group;
    }

    /** Whether the locks and keys of a group with this name would lie among those of another group. */
    public static boolean collides(String name) {
        return PART.matcher(name).find();
    }

    /** Reads the group that has this name, with its namespace. */
    public static StoredGroup read(StateMachine state, String group) {
        var reader = new GroupReader(state, group);
        reader.readRecords();
        reader.readLocks(GroupLock.COUNT);
        reader.readLocks(GroupLock.SHARD);
        List<Replica> replicas = reader.found.values().stream().map(Found::complete)
                .sorted(Comparator.comparing(Replica::identity)).toList();
        List<KeyValue> plan = state.firstValues(KeyRange.of(GroupNames.stored(group, GroupNames.PLAN)), 1,
                PlanCodec.BYTES_MAX);
        return new StoredGroup(group, state.revision(), replicas, plan.isEmpty() ? null : plan.getFirst());
    }

    private void readRecords() {
        String prefix = GroupNames.stored(group, GroupNames.REPLICA);
        KeyRange keys = GroupNames.numbered(group, GroupNames.REPLICA);
        for (KeyValue value : state.firstValues(keys, isPartAfter(prefix), RECORDS_MAX,
                GroupNames.RECORD_BYTES_MAX)) {
            String id = value.key().substring(prefix.length());
            ReplicaRecord record = ReplicaRecord.decode(value.value());
            // A key that no session deletes would be a replica that gets shards, but never takes them.
            boolean isBound = id.startsWith(Replica.id(value.session(), "")) && value.session() != 0;
            if (record != null && isBound) {
                found.put(id + ' ' + record.settings().shardCount(),
                        newReplica(id, value.session(), value.createRevision(), record));
            }
        }
    }

    private void readLocks(String kind) {
        String prefix = GroupNames.stored(group, kind);
        for (String name : state.locks(GroupNames.numbered(group, kind), isPartAfter(prefix), LOCKS_MAX)) {
            GroupLock lock = GroupLock.parse(name);
            if (lock != null) {
                add(lock, state.lock(name));
            }
        }
    }

    /**
     * A name with a further slash belongs to another group, for which other clients may have the rights. It
     * must not count against the limits, or these clients could hide this group.
     */
    private static Predicate<String> isPartAfter(String prefix) {
        return name -> name.indexOf('/', prefix.length()) < 0;
    }

    private void add(GroupLock lock, LockView claims) {
        for (Holder holder : claims.holders()) {
            Found owner = replicaOf(holder.claimant(), lock.shardCount());
            owner.usesCount = true;
            if (!lock.isShared()) {
                owner.replica.held().set(lock.shard());
            }
        }
        if (!lock.isShared() && !claims.queue().isEmpty()) {
            replicaOf(claims.queue().getFirst().claimant(), lock.shardCount()).replica.awaited()
                    .set(lock.shard());
        }
    }

    private Found replicaOf(Claimant claimant, int shardCount) {
        String id = Replica.id(claimant.session(), claimant.owner());
        return found.computeIfAbsent(id + ' ' + shardCount,
                absent -> newReplica(id, claimant.session(), 0, ReplicaRecord.ofStranger(shardCount)));
    }

    private Found newReplica(String id, long number, long joinRevision, ReplicaRecord record) {
        Session session = state.session(number);
        return new Found(new Replica(id, session == null ? "" : session.identity(), joinRevision, record,
                new BitSet(), new BitSet(), false));
    }
}
