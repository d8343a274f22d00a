package dev.synod.job;

import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.ClaimSession;
import dev.synod.claim.KeyWatches;
import dev.synod.claim.RequestWindow;
import dev.synod.claim.Standing;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The clients of one job, and its lock and value. Requests and responses travel one step at a time. */
final class Replicas {
    static final long SECOND_NANOS = 1_000_000_000;
    static final long MILLISECOND_NANOS = 1_000_000;
    static final String NAME = "team/job";
    static final long START = Instant.parse("2030-01-01T00:00:00Z").getEpochSecond();
    static final CallError UNKNOWN_OUTCOME = new CallError("UNAVAILABLE", "NO_LEADER", "", true, null);

    /** The runs that clients were told to start. */
    final List<Run> starts = new ArrayList<>();
    /** The folders for which a watch was requested. */
    final List<String> folders = new ArrayList<>();
    JobOwner.Value value = new JobOwner.Value("", 0);
    long now = START;
    /** Replaces the handling of the next write. It gets the action that applies the write. */
    @Nullable Fault nextWrite;
    /** Refuses all writes. */
    @Nullable CallError refusal;
    /** Fails all reads. */
    @Nullable CallError readError;
    boolean hasQuorum = true;
    boolean refusesWatches;
    /** The watches work, but report no change yet. */
    boolean hasLateWatches;
    int reads;
    LongSupplier random = () -> 0;

    private final List<Replica> all = new ArrayList<>();
    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
    private final List<Waiter> queue = new ArrayList<>();
    private final List<Timer> timers = new ArrayList<>();
    private final List<KeyWatches.Events> watches = new ArrayList<>();
    /** The time since the beginning of the current second. */
    private long millis;
    private long revision;
    private long token;

    interface Fault {
        CallError strike(Runnable apply);
    }

    private record Waiter(Replica replica, Claim.Call call) {}

    private record Timer(long atNanos, Runnable task) {}

    static JobSettings settings(String schedule, long catchUpSeconds, int attempts) {
        try {
            return JobSettings.of(schedule, "", catchUpSeconds, attempts);
        } catch (InvalidJobException e) {
            throw new AssertionError(e);
        }
    }

    Replica add(String schedule) {
        return add(settings(schedule, JobSettings.DEFAULT_CATCH_UP, 1));
    }

    Replica add(JobSettings settings) {
        all.add(new Replica("web-" + all.size(), settings));
        return all.getLast();
    }

    JobRecord record() {
        return Objects.requireNonNull(JobRecord.parse(value.text())).heldWith(token);
    }

    /** The planned times of the starts, in seconds after the beginning of the test. */
    List<Long> started() {
        return starts.stream().map(run -> run.planned() - START).toList();
    }

    boolean isLocked() {
        return !queue.isEmpty();
    }

    void store(String text) {
        value = new JobOwner.Value(text, ++revision);
        reportChange();
    }

    private void reportChange() {
        if (hasLateWatches) {
            return;
        }
        long changed = revision;
        watches.forEach(watch -> report(watch, () -> watch.changed(NAME, changed)));
    }

    private void report(KeyWatches.Events watch, Runnable event) {
        steps.add(() -> {
            if (watches.contains(watch)) {
                event.run();
            }
        });
    }

    void endWatches() {
        List<KeyWatches.Events> ended = List.copyOf(watches);
        watches.clear();
        ended.forEach(KeyWatches.Events::ended);
    }

    int watchCount() {
        return watches.size();
    }

    void delete() {
        JobRecord rest = record().deleted(now);
        revision++;
        value = rest == null ? new JobOwner.Value("", 0) : new JobOwner.Value(rest.text(), revision);
        reportChange();
    }

    /** Returns whether the record has changed. */
    boolean control(Control control) throws InvalidJobException {
        JobRecord changed = control.apply(record(), value.revision(), now, "ann");
        boolean hasChanged = !changed.equals(record());
        store(changed.text());
        return hasChanged;
    }

    List<Run.Outcome> outcomes() {
        return record().runs().stream().map(Run::outcome).toList().reversed();
    }

    void breakLock() {
        long broken = token;
        Replica holder = queue.getFirst().replica;
        leave(holder);
        holder.claim().lost(broken);
    }

    /** Returns false if nothing was under way. */
    boolean step() {
        Runnable next = steps.poll();
        if (next != null) {
            next.run();
        }
        return next != null;
    }

    void settle() {
        while (step()) {
            // until nothing is under way
        }
    }

    /** Lets one second pass, and the clients ping. */
    void tick() {
        now++;
        runTimers();
        ping();
    }

    private void ping() {
        all.stream().filter(replica -> replica.claim != null && !replica.isFrozen)
                .forEach(replica -> replica.claim().pinged(1));
    }

    private void runTimers() {
        long nanos = now * SECOND_NANOS + millis * MILLISECOND_NANOS;
        List<Timer> due = timers.stream().filter(timer -> timer.atNanos <= nanos).toList();
        timers.removeAll(due);
        due.forEach(timer -> timer.task.run());
    }

    /** Lets the time pass in milliseconds. The clients ping in the middle of each second. */
    void passMillis(long count) {
        settle();
        for (long i = 0; i < count; i++) {
            millis = (millis + 1) % 1_000;
            now += millis == 0 ? 1 : 0;
            runTimers();
            if (millis == 500) {
                ping();
            }
            settle();
        }
    }

    void pass(long seconds) {
        settle();
        for (long i = 0; i < seconds; i++) {
            tick();
            settle();
        }
    }

    private void leave(Replica replica) {
        boolean held = isLocked() && queue.getFirst().replica == replica;
        queue.removeIf(waiter -> waiter.replica == replica);
        if (held) {
            grant();
        }
    }

    private void grant() {
        token = isLocked() ? ++revision : 0;
        if (isLocked()) {
            Claim.Call call = queue.getFirst().call;
            long granted = token;
            steps.add(() -> call.answered(granted));
        }
    }

    final class Replica implements JobOwner, ClaimSession {
        final List<Ending> endings = new ArrayList<>();
        final List<Signal> signals = new ArrayList<>();
        final List<CallError> delays = new ArrayList<>();
        final List<CallError> doubts = new ArrayList<>();
        long skewSeconds;
        long skewMillis;
        /** Otherwise it is a client that only pings. */
        boolean answersWake;
        int wakes;
        String name = NAME;
        /** Whether its sidecar is a member, which has no other clock to compare with. */
        boolean isMember;
        boolean isFrozen;
        /** How the runs of its loop end. */
        Run.Outcome result = Run.Outcome.SUCCEEDED;
        Standing standing = Standing.READY;
        final String identity;
        final JobSettings settings;
        private final SteadyClock clock = new SteadyClock();
        private final RequestWindow window = new RequestWindow(8);
        final JobQueue turns = new JobQueue(this, 1);
        private final KeyWatches ownWatches = new KeyWatches(this);
        private @Nullable JobClaim claim;
        private boolean loops;

        private Replica(String identity, JobSettings settings) {
            this.identity = identity;
            this.settings = settings;
        }

        JobClaim claim() {
            return Objects.requireNonNull(claim);
        }

        Replica hold(long waitNanos) {
            claim = new JobClaim(this, ownWatches, turns, this, settings, identity, waitNanos);
            claim.begin();
            return this;
        }

        /** Asks for one run. */
        Replica hold() {
            return hold(Claim.UNLIMITED);
        }

        /** Asks for runs again and again, and finishes each at once. */
        Replica loop() {
            loops = true;
            return hold();
        }

        void drop(Run.Outcome outcome) {
            claim().drop(Report.of(outcome));
        }

        /** The session ends. Its calls that are under way still arrive. */
        void kill() {
            claim().stop();
            steps.add(() -> leave(this));
        }

        @Override
        public Standing standing() {
            return standing;
        }

        @Override
        public Runnable send(Claim.Call call) {
            steps.add(() -> {
                if (call.step() != Claim.Step.ACQUIRE) {
                    leave(this);
                    steps.add(() -> call.answered(0));
                } else if (isLocked() && call.waitNanos() == 0) {
                    steps.add(() -> call.answered(0));
                } else {
                    queue.add(new Waiter(this, call));
                    if (queue.size() == 1) {
                        grant();
                    }
                }
            });
            return () -> {};
        }

        @Override
        public Runnable read(Consumer<Value> answered, Consumer<CallError> failed) {
            steps.add(() -> {
                reads++;
                Value read = value;
                clock.compare((now + (isMember ? skewSeconds : 0)) * 1_000, nowNanos());
                CallError error = readError;
                steps.add(error == null ? () -> answered.accept(read) : () -> failed.accept(error));
            });
            return () -> {};
        }

        @Override
        public Runnable write(Write write, LongConsumer stored, Consumer<CallError> failed) {
            Fault fault = nextWrite;
            nextWrite = null;
            steps.add(() -> {
                CallError error = fault == null ? apply(write) : fault.strike(() -> apply(write));
                long written = revision;
                steps.add(error == null ? () -> stored.accept(written) : () -> failed.accept(error));
            });
            return () -> {};
        }

        @Override
        public String storedName() {
            return name;
        }

        @Override
        public Runnable watch(KeyWatches.Events events) {
            if (refusesWatches) {
                events.ended();
            } else {
                watches.add(events);
                report(events, events::started);
            }
            return () -> watches.remove(events);
        }

        @Override
        public Runnable watchFolder(String folder, KeyWatches.Events events) {
            folders.add(folder);
            return watch(events);
        }

        @Override
        public boolean canWake() {
            return answersWake;
        }

        @Override
        public void wake() {
            wakes++;
            if (!isFrozen) {
                steps.add(() -> claim().pinged(1));
            }
        }

        private @Nullable CallError apply(Write write) {
            if (refusal != null) {
                return refusal;
            }
            if (write.token() != token || write.revision() != value.revision()) {
                return new CallError("ABORTED",
                        write.token() != token ? "FENCING_TOKEN_STALE" : "REVISION_MISMATCH", "", false,
                        null);
            }
            store(write.text());
            return null;
        }

        @Override
        public long nowMillis() {
            return clock.millis((now + skewSeconds) * 1_000 + millis + skewMillis, nowNanos());
        }

        @Override
        public boolean isGuaranteed() {
            return hasQuorum;
        }

        @Override
        public boolean isAwake() {
            return !isFrozen;
        }

        @Override
        public void started(Run run) {
            starts.add(run);
            if (loops) {
                drop(result);
            }
        }

        @Override
        public void signalled(Signal signal, String why) {
            signals.add(signal);
        }

        @Override
        public void delayed(CallError error) {
            delays.add(error);
        }

        @Override
        public void unconfirmed(CallError error) {
            doubts.add(error);
        }

        @Override
        public void ended(Ending ending) {
            endings.add(ending);
            if (loops) {
                hold();
            }
        }

        @Override
        public void idle() {}

        @Override
        public RequestWindow window() {
            return window;
        }

        @Override
        public long callNanos() {
            return 5 * SECOND_NANOS;
        }

        @Override
        public long ttlNanos() {
            return 10 * SECOND_NANOS;
        }

        @Override
        public boolean acceptsGrants() {
            return true;
        }

        @Override
        public void giveUp(CallError refusal) {
            throw new AssertionError(refusal);
        }

        @Override
        public long nowNanos() {
            return now * SECOND_NANOS + millis * MILLISECOND_NANOS;
        }

        @Override
        public long random() {
            return random.getAsLong();
        }

        @Override
        public Runnable schedule(long delayNanos, Runnable task) {
            var timer = new Timer(nowNanos() + delayNanos, task);
            timers.add(timer);
            return () -> timers.remove(timer);
        }
    }
}
