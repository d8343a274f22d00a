package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.PodStanding;
import dev.synod.group.BlockEnd;
import dev.synod.group.GroupClaim;
import dev.synod.group.GroupLock;
import dev.synod.group.GroupOwner;
import dev.synod.group.GroupSettings;
import dev.synod.group.GroupView;
import dev.synod.group.Replica;
import dev.synod.simulation.check.Violation;
import dev.synod.state.Claimant;
import dev.synod.state.Command;
import dev.synod.state.Domain;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** One replica: makes the calls of the production {@link GroupClaim}, and runs its blocks. */
final class GroupClient implements GroupOwner {
    static final String NAMESPACE = "team/";
    static final String GROUP = NAMESPACE + "orders";
    static final String PLAN_KEY = GroupNames.stored(GROUP, GroupNames.PLAN);
    static final String UNCERTAIN = "record of a replica is uncertain";
    static final String LOSES = "block loses its lock";
    static final String STUCK = "block is reported as stuck";

    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final int TURN_MILLIS_MAX = 5;
    private static final CallError NO_WATCH =
            new CallError("RESOURCE_EXHAUSTED", "OVERLOADED", "", false, null);
    private static final CallError UNANSWERED =
            new CallError("UNAVAILABLE", "SIDECAR_UNAVAILABLE", "", true, null);

    private final Pods pods;
    private final GroupPods group;
    private final GroupPod pod;
    private final Application session;
    private final GroupSettings settings;
    private final Claimant claimant;
    private final GroupClaim claim;
    private final TreeMap<Integer, Block> blocks = new TreeMap<>();
    private final List<Warning> warnings = new ArrayList<>();
    private boolean isAsking = true;
    private long joinedMillis = Long.MAX_VALUE;
    private boolean isAbandoned;
    private long writtenRevision;

    GroupClient(Pods pods, GroupPods group, GroupPod pod, Application session, GroupSettings settings,
            String owner) {
        this.pods = pods;
        this.group = group;
        this.pod = pod;
        this.session = session;
        this.settings = settings;
        this.claimant = new Claimant(session.session(), owner);
        this.claim = new GroupClaim(session, this, settings, pod.times, idOf(claimant));
    }

    /** The name of a lock in the state. */
    static String nameOf(GroupLock lock) {
        return NAMESPACE + lock.name(GROUP.substring(NAMESPACE.length()));
    }

    /** The key of the record of the replica that has this owner of locks. */
    static String keyOf(Claimant claimant) {
        return GroupNames.stored(GROUP, GroupNames.REPLICA + idOf(claimant));
    }

    private static String idOf(Claimant claimant) {
        return Replica.id(claimant.session(), claimant.owner());
    }

    GroupPod pod() {
        return pod;
    }

    Application session() {
        return session;
    }

    GroupSettings settings() {
        return settings;
    }

    Claimant claimant() {
        return claimant;
    }

    GroupClaim claim() {
        return claim;
    }

    List<Block> blocks() {
        return List.copyOf(blocks.values());
    }

    boolean runs(Block block) {
        return blocks.get(block.shard) == block && session.pod().isAlive();
    }

    boolean hasJoinedBefore(long millis) {
        return joinedMillis < millis;
    }

    boolean wasWarned(Warning warning) {
        return warnings.contains(warning);
    }

    /** The revision of its last write that was answered. */
    long writtenRevision() {
        return writtenRevision;
    }

    void after(long millis, Runnable task) {
        session.pod().after(millis * MILLISECOND_NANOS, task);
    }

    // ---- from the client ----------------------------------------------------------------------------------

    void end(Block block, BlockEnd end) {
        if (blocks.remove(block.shard, block)) {
            note("ends " + block.shard + ": " + end);
            if (!(end instanceof BlockEnd.Abandoned)) {
                pod.finished(block);
            }
            group.ended(block, end);
            claim.ended(block.shard, block.token, end);
        }
    }

    /** Its client no longer relies on the session: it stops all blocks, and drops the hold of the group. */
    void abandon() {
        isAbandoned = true;
        claim.leave();
        blocks().forEach(block -> end(block, new BlockEnd.Abandoned()));
    }

    void noticed(Frame.Loss loss) {
        if (loss.owner().equals(claimant.owner())) {
            claim.lost(Objects.requireNonNull(GroupLock.parse(loss.name())), loss.token());
        }
    }

    // ---- calls --------------------------------------------------------------------------------------------

    @Override
    public Runnable send(Claim.Call call, GroupLock lock) {
        if (!lock.isShared()) {
            return Worker.send(session, call, Domain.LOCK, nameOf(lock), claimant);
        }
        if (pod.countDelayMillis == 0) {
            return Worker.sendShared(session, call, nameOf(lock), claimant);
        }
        Runnable[] cancel = new Runnable[1];
        cancel[0] = session.schedule(pod.countDelayMillis * MILLISECOND_NANOS,
                () -> cancel[0] = Worker.sendShared(session, call, nameOf(lock), claimant));
        pod.countDelayMillis = 0;
        pod.isBlind = true;
        return () -> cancel[0].run();
    }

    @Override
    public Runnable write(Write write, LongConsumer stored, Consumer<CallError> failed) {
        Bytes record = write.record();
        Operation operation = record == null
                ? new Operation.Delete(KeyRange.of(keyOf(claimant)))
                : new Operation.Put(keyOf(claimant), record, claimant.session());
        var request = new Request(claimant.session(), write.requestId(), write.ackedBelow());
        Command.Commit commit = Command.Commit.of(request, operation);
        if (record != null && pod.writesLate) {
            after(pods.random().below(2_000), () -> session.commit(commit, 0, committed -> {}, error -> {}));
            return session.schedule(0, () -> failed.accept(UNANSWERED));
        }
        return session.commit(commit, 0, committed -> {
            writtenRevision = committed.revision();
            stored.accept(writtenRevision);
        }, error -> {
            if (error.hasUnknownOutcome()) {
                pods.count(UNCERTAIN);
            }
            failed.accept(error);
        });
    }

    @Override
    public Runnable watch(Consumer<GroupView> changed, Consumer<CallError> failed) {
        Runnable[] cancel = new Runnable[1];
        cancel[0] = session.call(new Frame.WatchGroup(0, GROUP), frame -> {
            if (frame instanceof Frame.End end) {
                failed.accept(end.error());
                // A member outside the core may never serve a watch again. Only an agent leaves it by itself.
                if (pods.outside().isHealed() && session.isAtMember()) {
                    after(0, session::move);
                }
            } else if (pod.isBlind) {
                cancel[0].run();
                cancel[0] =
                        session.schedule(pod.silentMillis * MILLISECOND_NANOS, () -> failed.accept(NO_WATCH));
            } else if (frame instanceof Frame.View shown) {
                changed.accept(shown.view());
            }
        });
        return cancel[0];
    }

    // ---- events -------------------------------------------------------------------------------------------

    @Override
    public void joined(long revision) {
        note("has joined");
        joinedMillis = pods.nowMillis();
    }

    @Override
    public PodStanding standing() {
        return pod.standing;
    }

    @Override
    public void inTurn(Runnable work) {
        if (pods.random().chance(0.1)) {
            after(pods.random().below(TURN_MILLIS_MAX), work);
        } else {
            work.run();
        }
    }

    @Override
    public boolean isAsking() {
        return isAsking && !pod.hangs;
    }

    @Override
    public boolean start(int shard, long token) {
        if (!isAsking()) {
            return false;
        }
        isAsking = false;
        after(group.askMillis(), () -> {
            isAsking = true;
            claim.asked();
        });
        if (isAbandoned || session.reliesForNanos() <= 0) {
            after(0, () -> claim.ended(shard, token, new BlockEnd.Abandoned()));
            return true;
        }
        var block = new Block(this, shard, token);
        note("starts " + shard + " of " + pod.shardCount() + " with token " + token);
        if (blocks.put(shard, block) != null) {
            throw new Violation("group-owner", block + " starts beside its previous block");
        }
        pod.started(block);
        group.started(block);
        return true;
    }

    @Override
    public void signalled(int shard, Signal signal) {
        Block block = blocks.get(shard);
        if (block != null) {
            note("signals " + shard + ": " + signal);
            block.isSignalled = true;
            group.signalled(block, signal);
        }
    }

    @Override
    public void lost(int shard) {
        note("loses " + shard);
        pods.count(LOSES);
        blocks.remove(shard);
    }

    @Override
    public void unconfirmed(CallError error) {
        after(0, session::end);
    }

    @Override
    public boolean reserve(int shards) {
        return true;
    }

    @Override
    public void warn(Warning warning) {
        note("is warned: " + warning);
        if (warning instanceof Warning.Stuck) {
            pods.count(STUCK);
        }
        if (!warnings.contains(warning)) {
            warnings.add(warning);
        }
    }

    @Override
    public void ended(Ending ending) {
        note("has left: " + ending);
        boolean isExcused = ending instanceof Ending.Failed(CallError error)
                && (session.isDenied() || Application.isOver(error));
        if (!(ending instanceof Ending.Dropped) && !isExcused) {
            throw new Violation("group-gives-up", this + " has left the group by itself: " + ending);
        }
        group.oracle().left(this);
        pod.left(this);
    }

    private void note(String text) {
        pods.outside().note(0, () -> "group: " + this + " " + text);
    }

    @Override
    public String toString() {
        return pod + " (" + idOf(claimant) + ")";
    }
}
