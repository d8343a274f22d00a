package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.ClaimSession;
import dev.synod.claim.PodStanding;
import dev.synod.claim.RequestWindow;
import dev.synod.state.Applied;
import dev.synod.state.Cause;
import dev.synod.state.Claimant;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.Limits;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** One group with its planner around a real state machine, in virtual time. A message takes 1 to 5 ms. */
final class Fleet {
    static final String GROUP = "default/orders";
    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final long PLANNING_NANOS = 5 * MILLISECOND_NANOS;
    private static final String OWNER = "replica";
    private static final CallError NO_WATCH =
            new CallError("RESOURCE_EXHAUSTED", "CONNECTION_LIMIT", "", false, null);

    final StateMachine state = new StateMachine(new UUID(1, 1), StoreRegistry.ALL);
    final List<Start> starts = new ArrayList<>();
    /** Refuses all writes of records. */
    @Nullable CallError refusal;
    /** The shards whose blocks fail at all replicas. */
    final BitSet failing = new BitSet();
    /** The shards whose blocks end their process after a second. */
    final BitSet crashing = new BitSet();
    /** When processes have ended because of that. */
    final List<Double> crashes = new ArrayList<>();
    /** The times and the readiness of the replicas that join next. */
    ReplicaTimes times = ReplicaTimes.DEFAULT;
    boolean isReady = true;
    String version = "";
    /** False while the leader writes no plan. */
    boolean hasPlanner = true;
    /** The time of day of the planner at the beginning. */
    long originMillis = 1_800_000_000_000L;
    /** Runs when a block has started. */
    ObjIntConsumer<Pod> onStart = (pod, shard) -> {};

    private final List<Pod> pods = new ArrayList<>();
    private final SeededRandom random = new SeededRandom(1);
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::number));
    private long nowNanos;
    private long taskCount;
    private GroupStatus status = GroupReader.read(state, GROUP).status();
    private GroupView view = status.view();
    private long viewIndex;
    private boolean isPlanning;
    private Runnable cancelDeadline = () -> {};

    record Start(String pod, int shard, double atSeconds) {}

    private record Task(long atNanos, long number, Runnable action) {}

    Pod join(String identity, int shardCount) {
        return join(identity, new GroupSettings(shardCount, 0, Bytes.EMPTY, new BitSet()));
    }

    Pod join(String identity, GroupSettings settings) {
        var standing = new PodStanding(this::nowNanos);
        standing.observe(false, isReady);
        standing.observeVersion(version);
        return join(identity, settings, standing);
    }

    /** Starts a process beside a sidecar that may have had an earlier one. */
    Pod join(String identity, GroupSettings settings, PodStanding standing) {
        pods.add(new Pod(identity, settings, standing));
        pods.getLast().claim.begin();
        pods.getLast().ping();
        return pods.getLast();
    }

    /** Replicas that have settled, after which the list of starts is empty. */
    List<Pod> settled(int replicas, int shardCount) {
        List<Pod> joined = new ArrayList<>();
        for (int i = 0; i < replicas; i++) {
            joined.add(join("old-" + i, shardCount));
        }
        pass(15);
        starts.clear();
        return joined;
    }

    long nowNanos() {
        return nowNanos;
    }

    void later(double seconds, Runnable action) {
        after((long) (seconds * 1e9), action);
    }

    long nowMillis() {
        return originMillis + nowNanos / MILLISECOND_NANOS;
    }

    GroupView view() {
        if (viewIndex != state.appliedIndex()) {
            viewIndex = state.appliedIndex();
            status = GroupReader.read(state, GROUP).status();
            view = status.view();
        }
        return view;
    }

    GroupStatus status() {
        view();
        return status;
    }

    GroupStatus.OfReplica statusOf(Pod pod) {
        return status().of(Objects.requireNonNull(view().replica(pod.id)));
    }

    /** @param shard null for all */
    GroupControl.Result control(GroupControl.Action action, @Nullable Integer shard) {
        GroupControl.Result result = GroupControl.apply(GroupReader.read(state, GROUP), action, shard);
        if (result instanceof GroupControl.Result.Change change && change.write() != null) {
            apply(change.write());
        }
        return result;
    }

    private void planSoon() {
        if (!isPlanning && hasPlanner) {
            isPlanning = true;
            after(PLANNING_NANOS, this::plan);
        }
    }

    private void plan() {
        Planner.Round round = Planner.plan(state, GROUP, nowMillis());
        Command write = round.write();
        cancelDeadline.run();
        isPlanning = write != null;
        if (write != null) {
            soon(() -> {
                apply(write);
                after(PLANNING_NANOS, this::plan);
            });
        } else if (round.againMillis() != Long.MAX_VALUE) {
            cancelDeadline = after((round.againMillis() - nowMillis()) * MILLISECOND_NANOS, this::planSoon);
        }
    }

    void pass(double seconds) {
        long endNanos = nowNanos + (long) (seconds * 1e9);
        while (!tasks.isEmpty() && tasks.element().atNanos <= endNanos) {
            Task next = tasks.remove();
            nowNanos = next.atNanos;
            next.action.run();
        }
        nowNanos = endNanos;
    }

    /** The processes that have not died. */
    List<Pod> pods() {
        return List.copyOf(pods);
    }

    boolean isAlive(Pod pod) {
        return pod.isAlive;
    }

    List<Integer> shares() {
        return pods.stream().filter(pod -> pod.isAlive && pod.ending == null).map(pod -> pod.blocks.size())
                .toList();
    }

    int running() {
        return shares().stream().mapToInt(share -> share).sum();
    }

    /** Lets time pass until all shards have run for a second. */
    void awaitRunning(int shardCount) {
        for (int tenths = 0, good = 0; good < 10; tenths++) {
            assertThat(tenths).as("the time until all shards run").isLessThan(1_200);
            pass(0.1);
            good = running() == shardCount ? good + 1 : 0;
        }
    }

    ShardState stateOf(int shard) {
        return status().state(shard);
    }

    Reply apply(Command command) {
        Applied applied = state.apply(state.appliedIndex() + 1, CommandCodec.encode(command));
        for (Pod pod : List.copyOf(pods)) {
            applied.events().forEach(pod::notice);
            if (!applied.events().isEmpty()) {
                pod.showSoon();
            }
        }
        if (!applied.events().isEmpty()) {
            planSoon();
        }
        return applied.reply();
    }

    private Runnable after(long nanos, Runnable action) {
        var task = new Task(nowNanos + nanos, taskCount++, action);
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    private Runnable soon(Runnable action) {
        return after(random.between(1, 5) * MILLISECOND_NANOS, action);
    }

    /** A client, its session and its sidecar. */
    final class Pod implements GroupOwner, ClaimSession {
        final GroupClaim claim;
        final String identity;
        final long session;
        /** The tokens of its blocks. */
        final TreeMap<Integer, Long> blocks = new TreeMap<>();
        final List<Warning> warnings = new ArrayList<>();
        final List<Integer> signalled = new ArrayList<>();
        /** The shards whose blocks fail at once. */
        final BitSet failing = new BitSet();
        boolean ignoresSignals;
        /** The shards whose blocks ignore their signal in any case. */
        final BitSet deaf = new BitSet();
        /** How long its blocks continue after their signal. */
        double finishSeconds;
        boolean isBlind;
        boolean isFrozen;
        /** Whether its session reports the loss of a lock. */
        boolean isAttached = true;
        final PodStanding standing;
        boolean asksForShards = true;
        boolean refusesWatches;
        int shardsInMemoryMax = Integer.MAX_VALUE;
        int reserved;
        /** If not null, its turns wait here until the test runs them. */
        @Nullable List<Runnable> heldTurns;
        @Nullable Ending ending;

        private final Runnable leaveProbe;
        private final int shardCount;
        private final String id;
        private final RequestWindow window = new RequestWindow(128);
        private final TreeMap<String, Claim.Call> waiting = new TreeMap<>();
        private Consumer<GroupView> changed = view -> {};
        private Consumer<CallError> watchFailed = error -> {};
        private boolean isShowing;
        private boolean isAlive = true;

        private Pod(String identity, GroupSettings settings, PodStanding standing) {
            this.identity = identity;
            this.standing = standing;
            this.shardCount = settings.shardCount();
            this.session = ((Reply.Attached) state.apply(state.appliedIndex() + 1,
                    CommandCodec.encode(new Command.OpenSession(10_000, identity, List.of(),
                            Bytes.of(new byte[Limits.SECRET_HASH_BYTES]))))
                    .reply()).session();
            this.id = Replica.id(session, OWNER);
            this.claim = new GroupClaim(this, this, settings, times, id);
            this.leaveProbe = standing.probe().add(claim::problem);
        }

        private void ping() {
            if (isAlive && ending == null) {
                if (!isFrozen) {
                    claim.pinged();
                }
                after(1_000 * MILLISECOND_NANOS, this::ping);
            }
        }

        /** Why its readiness probe for work fails; empty if it passes. */
        String probe() {
            return standing.probe().ask(Timing.PROOF_NANOS);
        }

        void failAll() {
            List.copyOf(blocks.keySet()).forEach(shard -> end(shard, new BlockEnd.Failed("down")));
        }

        /** Its sidecar refuses all watches from now on. */
        void loseWatch() {
            refusesWatches = true;
            changed = view -> {};
            watchFailed.accept(NO_WATCH);
        }

        void die() {
            stop();
            apply(new Command.CloseSession(session));
        }

        /** Its sidecar notices its death, and ends its session after half a second. */
        void crash() {
            stop();
            later(0.5, () -> apply(new Command.CloseSession(session)));
        }

        private void stop() {
            isAlive = false;
            leaveProbe.run();
            claim.stop();
            blocks.clear();
            pods.remove(this);
        }

        void end(int shard, BlockEnd end) {
            Long token = blocks.remove(shard);
            if (token != null) {
                claim.ended(shard, token, end);
            }
        }

        private void notice(StateEvent event) {
            var own = new Claimant(session, OWNER);
            if (event instanceof StateEvent.LockGranted grant && grant.holder().claimant().equals(own)) {
                Claim.Call call = waiting.remove(grant.name());
                if (call != null) {
                    soon(() -> call.answered(grant.holder().token()));
                }
            } else if (event instanceof StateEvent.LockLeft left && left.claimant().equals(own)
                    && left.cause() == Cause.BROKEN && isAttached) {
                claim.lost(Objects.requireNonNull(GroupLock.parse(left.name())), left.token());
            }
        }

        private void showSoon() {
            if (!isShowing) {
                isShowing = true;
                soon(() -> {
                    GroupView shown = view();
                    isShowing = false;
                    if (!isBlind) {
                        after(MILLISECOND_NANOS, () -> changed.accept(shown));
                    }
                });
            }
        }

        @Override
        public void inTurn(Runnable work) {
            if (heldTurns != null) {
                heldTurns.add(work);
            } else {
                work.run();
            }
        }

        @Override
        public Runnable send(Claim.Call call, GroupLock lock) {
            String name = "default/" + lock.name("orders");
            var request = new Request(session, call.requestId(), call.ackedBelow());
            Command command = switch (call.step()) {
                case ACQUIRE -> new Command.AcquireLock(request, name, OWNER,
                        lock.isShared() ? LockMode.SHARED : LockMode.EXCLUSIVE, lock.isShared() ? 0 : 1,
                        true);
                case RELEASE -> new Command.ReleaseLock(request, name, OWNER, call.token());
                default -> new Command.CancelLock(request, name, OWNER);
            };
            return soon(() -> {
                switch (apply(command)) {
                    case Reply.Queued _ -> waiting.put(name, call);
                    case Reply.Granted granted -> soon(() -> call.answered(granted.token()));
                    case Reply.Refused refused when call.step() == Claim.Step.ACQUIRE -> {
                        assertThat(refused.reason()).isEqualTo(Refusal.REQUEST_ACKNOWLEDGED);
                        call.failed(new CallError("ABORTED", refused.reason().name(), "", false, null));
                    }
                    default -> soon(() -> call.answered(0));
                }
            });
        }

        @Override
        public Runnable write(Write write, LongConsumer stored, Consumer<CallError> failed) {
            String key = GroupNames.stored(GROUP, GroupNames.REPLICA + id);
            Bytes record = write.record();
            return soon(() -> {
                if (refusal != null && record != null) {
                    failed.accept(refusal);
                    return;
                }
                apply(Command.Commit.of(new Request(session, write.requestId(), write.ackedBelow()),
                        record == null
                                ? new Operation.Delete(KeyRange.of(key))
                                : new Operation.Put(key, record, session)));
                long revision = state.revision();
                soon(() -> stored.accept(revision));
            });
        }

        @Override
        public Runnable watch(Consumer<GroupView> listener, Consumer<CallError> failed) {
            if (refusesWatches) {
                return soon(() -> failed.accept(NO_WATCH));
            }
            changed = listener;
            watchFailed = failed;
            showSoon();
            return () -> changed = view -> {};
        }

        @Override
        public PodStanding standing() {
            return standing;
        }

        @Override
        public boolean isAsking() {
            return asksForShards;
        }

        @Override
        public void joined(long revision) {}

        @Override
        public boolean start(int shard, long token) {
            if (!asksForShards) {
                return false;
            }
            for (Pod other : pods) {
                if (other.shardCount == shardCount
                        ? other.blocks.containsKey(shard)
                        : !other.blocks.isEmpty()) {
                    throw new AssertionError("shard %s of %s starts beside the blocks %s of %s"
                            .formatted(shard, shardCount, other.blocks, other.identity));
                }
            }
            starts.add(new Start(identity, shard, nowNanos / 1e9));
            blocks.put(shard, token);
            if (failing.get(shard) || Fleet.this.failing.get(shard)) {
                soon(() -> end(shard, new BlockEnd.Failed("broken")));
            }
            if (crashing.get(shard)) {
                after(1_000 * MILLISECOND_NANOS, () -> {
                    if (blocks.containsKey(shard)) {
                        crashes.add(nowNanos / 1e9);
                        die();
                    }
                });
            }
            onStart.accept(this, shard);
            return true;
        }

        @Override
        public void signalled(int shard, Signal signal) {
            signalled.add(shard);
            if (!ignoresSignals && !deaf.get(shard)) {
                Long token = blocks.get(shard);
                later(finishSeconds, () -> soon(() -> {
                    if (Objects.equals(token, blocks.get(shard))) {
                        end(shard, new BlockEnd.Returned());
                    }
                }));
            }
        }

        @Override
        public void lost(int shard) {
            blocks.remove(shard);
        }

        @Override
        public void unconfirmed(CallError error) {
            throw new AssertionError(error);
        }

        @Override
        public boolean reserve(int shards) {
            reserved = shards <= shardsInMemoryMax ? shards : reserved;
            return reserved == shards;
        }

        @Override
        public void warn(Warning warning) {
            warnings.add(warning);
        }

        @Override
        public void ended(Ending why) {
            ending = why;
            leaveProbe.run();
        }

        @Override
        public RequestWindow window() {
            return window;
        }

        @Override
        public long callNanos() {
            return 5_000 * MILLISECOND_NANOS;
        }

        @Override
        public long ttlNanos() {
            return 10_000 * MILLISECOND_NANOS;
        }

        @Override
        public boolean acceptsGrants() {
            return true;
        }

        @Override
        public void giveUp(CallError error) {
            throw new AssertionError(error);
        }

        @Override
        public long nowNanos() {
            return nowNanos;
        }

        @Override
        public long random() {
            return random.nextLong();
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            return after(delayNanos, task);
        }
    }
}
