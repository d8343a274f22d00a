package dev.synod.node.loop;

import dev.synod.bytes.SeededRandom;
import dev.synod.member.Answer;
import dev.synod.member.GroupPlanning;
import dev.synod.member.Member;
import dev.synod.member.MemberEffects;
import dev.synod.member.MemberEvent;
import dev.synod.member.MemberOptions;
import dev.synod.member.Part;
import dev.synod.member.registry.PartRegistry;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.Halt;
import dev.synod.node.loop.NodeStatus.Phase;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.InvariantViolation;
import dev.synod.paxos.MemberRef;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Replica;
import dev.synod.paxos.Role;
import dev.synod.paxos.SnapshotAction;
import dev.synod.state.Limits;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import io.netty.channel.EventLoop;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the member on the event loop. Everything that happened in one turn of the loop is passed to the member
 * together, and its effects are carried out in the order that {@link MemberEffects} requires, before the next
 * step.
 *
 * <p>All methods must be called on the event loop, unless they say otherwise.
 */
public final class MemberLoop {
    private static final Logger LOG = LoggerFactory.getLogger(MemberLoop.class);

    private record Awaited(BooleanSupplier condition, CompletableFuture<Void> reached) {}

    private final EventLoop loop;
    private final DiskThread disk;
    private final Snapshots snapshots;
    private final HeldFrames frames;
    private final FrameSender sender;
    private final MemberOptions options;
    private final Halt halt;
    private final LoopMeters meters;
    private final Requests requests = new Requests();
    private final MemberEffects effects = new MemberEffects();
    private final StateMachine nothing = new StateMachine(new UUID(0, 0), StoreRegistry.ALL);
    private ArrayList<MemberEvent> events = new ArrayList<>();
    private ArrayList<MemberEvent> spare = new ArrayList<>();
    private boolean drainDue;
    // Created once, because C1 takes about a microsecond to create a reference to a method.
    private final Runnable draining = this::drain;
    private final Runnable waking = this::wake;
    private final Runnable flushing = this::flush;
    private final TimeOfDay timeOfDay = new TimeOfDay();
    private volatile Phase phase = Phase.STARTING;
    private final List<PartClients> parts = new CopyOnWriteArrayList<>();
    private @Nullable Member member;
    private @Nullable Recovered recovered;
    private @Nullable Configuration configuration;
    private @Nullable UUID leader;
    private @Nullable Role role;
    private @Nullable String fault;
    private @Nullable String refusal;
    private volatile boolean ready;
    private boolean diskFull;
    private Runnable onReadiness = () -> {};
    private volatile Consumer<Member> afterStep = stepped -> {};
    private final List<Awaited> awaited = new ArrayList<>();
    private long wakeAtNanos = Long.MAX_VALUE;
    private @Nullable ScheduledFuture<?> wake;

    MemberLoop(EventLoop loop, DiskThread disk, FrameSender sender, MemberOptions options,
            Halt halt, LoopMeters meters) {
        this.loop = loop;
        this.disk = disk;
        this.sender = sender;
        this.options = options;
        this.halt = halt;
        this.meters = meters;
        this.frames = new HeldFrames(sender, meters);
        this.snapshots = new Snapshots(disk, meters, this::report, why -> post(() -> faulty(why)),
                why -> post(() -> outdated(why)));
    }

    // ---- start and end ------------------------------------------------------------------------------------

    /** The volume is empty, so there is no member until it is formatted. */
    void waitForFormat() {
        phase = Phase.EMPTY;
        LOG.info("the volume is empty: waiting to be formatted through the administration port");
    }

    /**
     * The volume was read, and the member starts.
     *
     * @param restored the state in its snapshot; null if there is none
     */
    void begin(Recovered found, @Nullable StateMachine restored) {
        if (phase == Phase.STOPPED) {
            return;
        }
        recovered = found.withoutLog(); // a reference to the entries here would keep them in memory
        configuration = found.configuration();
        sender.configured(found.cluster(), found.member(), found.configuration());
        if (found.fault() != null) {
            faulty(found.fault());
            return;
        }
        guarded(() -> {
            SeededRandom random = new SeededRandom(new SecureRandom().nextLong());
            member = new Member(found, restored, options, PartRegistry.ALL, random, System.nanoTime());
            phase = Phase.RUNNING;
        });
        LOG.info("member {} of cluster {} begins: incarnation {}, epoch {}, {} voters, decided {}",
                found.member(), found.cluster(), found.incarnation(), found.configuration().epoch(),
                found.configuration().voters().size(), found.decided());
        noteChanges();
        schedule();
    }

    /** Ends the member. All waiting callers get UNAVAILABLE, and nothing more is sent. */
    public void stop() {
        phase = Phase.STOPPED;
        silence();
        noteReadiness(false);
    }

    /** The member cannot continue. It sends nothing more, and all waiting callers get UNAVAILABLE. */
    void faulty(String why) {
        if (phase == Phase.FAULTY || phase == Phase.STOPPED) {
            return;
        }
        LOG.error("this member is FAULTY and sends no more messages; replace it with a new member: {}", why);
        phase = Phase.FAULTY;
        fault = why;
        silence();
        noteReadiness(false);
    }

    private void silence() {
        frames.silence();
        sender.silence();
        Member last = member;
        member = null;
        events.clear();
        if (wake != null) {
            wake.cancel(false);
            wake = null;
        }
        requests.endAll(last == null ? nothing : last.state());
        parts.forEach(PartClients::memberEnded);
    }

    // ---- what happens -------------------------------------------------------------------------------------

    /** Can be called on any thread: an event from the thread of the volume or of its snapshots. */
    private void report(MemberEvent event) {
        post(() -> add(event));
    }

    /** Can be called on any thread: runs {@code work} on the event loop, unless that has ended. */
    void post(Runnable work) {
        execute(() -> guarded(work));
    }

    private void execute(Runnable work) {
        try {
            loop.execute(work);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop has ended before {}", work);
        }
    }

    /** Adds an event, which the member receives at the end of this turn. */
    public void add(MemberEvent event) {
        if (member == null) {
            return;
        }
        events.add(event);
        if (!drainDue) {
            drainDue = true;
            loop.execute(draining);
        }
    }

    /** A frame from a peer has arrived. */
    public void received(byte[] frame) {
        add(new MemberEvent.Received(frame));
    }

    /** An open connection from or to {@code peer} was closed. */
    public void linkClosed(UUID peer) {
        add(new MemberEvent.LinkClosed(peer));
    }

    /** Can be called on any thread: all batches up to {@code sequence} are durable. */
    void durable(long sequence) {
        execute(new Durable(sequence));
    }

    /** A class, because C1 asks the JVM for each lambda that captures values. */
    private final class Durable implements Runnable {
        private final long sequence;

        Durable(long sequence) {
            this.sequence = sequence;
        }

        @Override
        public void run() {
            try {
                frames.durable(sequence);
                sender.flush();
                add(new MemberEvent.Durable(sequence));
            } catch (Throwable e) {
                broke(e);
            }
        }
    }

    void full(boolean full, long spaceBytes) {
        if (full != diskFull) {
            LOG.warn(full
                    ? """
                            the disk is full: only requests that free space are taken; delete values, or \
                            enlarge the volume"""
                    : "the disk is no longer full");
        }
        diskFull = full;
        add(new MemberEvent.DiskFull(full, spaceBytes));
    }

    private void wake() {
        wake = null;
        wakeAtNanos = Long.MAX_VALUE;
        Member running = member;
        if (running == null) {
            return;
        }
        guarded(() -> {
            if (System.nanoTime() >= running.nextDeadlineNanos()) {
                add(new MemberEvent.Tick());
            } else {
                schedule();
            }
        });
    }

    // ---- one step -----------------------------------------------------------------------------------------

    private void drain() {
        drainDue = false;
        Member running = member;
        if (running == null) {
            return;
        }
        try {
            step(running);
        } catch (Throwable e) {
            broke(e);
        }
    }

    private void step(Member running) {
        ArrayList<MemberEvent> happened = events;
        events = spare;
        spare = happened;
        long from = System.nanoTime();
        long wallMillis = System.currentTimeMillis();
        if (timeOfDay.isDue(from, wallMillis)) {
            timeOfDay.told(from, wallMillis);
            happened.addFirst(new MemberEvent.WallClock(wallMillis)); // before an event relies on a guarantee
        }
        effects.clear();
        running.step(from, happened, effects);
        carryOut(running);
        afterStep.accept(running);
        noteChanges();
        schedule();
        meters.turned(System.nanoTime() - from, happened.size());
        happened.clear();
    }

    private void carryOut(Member running) {
        if (!effects.batches().isEmpty()) {
            disk.write(List.copyOf(effects.batches()));
        }
        if (!effects.isUsual()) {
            passOnSnapshots();
        }
        for (int i = 0; i < effects.outgoing().size(); i++) {
            frames.send(effects.outgoing().get(i));
        }
        // Without new records, the frames only announce the decision for which the answers have waited.
        boolean answersFirst = effects.batches().isEmpty() && !effects.answers().isEmpty();
        if (!answersFirst) {
            sender.flush();
        }
        for (int i = 0; i < effects.answers().size(); i++) {
            MemberEffects.Answered answered = effects.answers().get(i);
            requests.answered(answered.id(), answered.answer());
        }
        if (answersFirst) {
            loop.execute(flushing); // behind the tasks with which gRPC writes the answers
        }
        if (!effects.isUsual()) {
            tell(running.state());
            noteFault();
        }
    }

    private void flush() {
        try {
            sender.flush();
        } catch (Throwable e) {
            broke(e);
        }
    }

    private void passOnSnapshots() {
        for (SnapshotAction action : effects.snapshotActions()) {
            snapshots.carryOut(action);
        }
        MemberEffects.WriteSnapshot wanted = effects.writeSnapshot();
        if (wanted != null) {
            snapshots.write(wanted);
        }
    }

    private void noteFault() {
        String found = effects.fault();
        if (found != null && effects.isOutdated()) {
            outdated(found);
        } else if (found != null) {
            faulty(found);
        }
    }

    private void tell(StateMachine state) {
        for (MemberEffects.ClaimNotice notice : effects.claimNotices()) {
            requests.told(notice);
        }
        for (MemberEffects.WatchNotice notice : effects.watchNotices()) {
            requests.told(notice, state);
        }
        for (MemberEffects.SessionNotice notice : effects.sessionNotices()) {
            requests.told(notice);
        }
        for (Part.Output output : effects.partOutput()) {
            if (output instanceof GroupPlanning.Failed(String group, RuntimeException bug)) {
                LOG.error("a bug keeps the shards of the group {} from moving; report it with this log",
                        group, bug);
            }
            parts.forEach(clients -> clients.output(output));
        }
    }

    /** Reports the state to the transport, the log of roles, and the readiness probes. */
    private void noteChanges() {
        Member running = member;
        Recovered own = recovered;
        if (running == null || own == null) {
            return;
        }
        Replica replica = running.replica();
        if (replica.configuration() != configuration) {
            configuration = replica.configuration();
            LOG.info("configuration: epoch {}, voters {}, observers {}", configuration.epoch(),
                    addresses(configuration.voters()), addresses(configuration.observers()));
            sender.configured(own.cluster(), own.member(), configuration);
            lookAtAwaited();
        }
        noteRole(running, replica);
        noteReadiness(running.ready());
        String before = refusal;
        refusal = running.refusalOfPeers();
        if (refusal != null && !refusal.equals(before)) {
            LOG.error("{}", refusal);
        }
    }

    private static List<String> addresses(List<MemberRef> members) {
        return members.stream().map(MemberRef::address).toList();
    }

    private void noteRole(Member running, Replica replica) {
        UUID leading = running.leader();
        if (replica.role() == role && Objects.equals(leading, leader)) {
            return;
        }
        role = replica.role();
        leader = leading;
        LOG.info("role {}, leader {}, promised {}", role, leading, replica.promised());
        lookAtAwaited();
    }

    private void noteReadiness(boolean is) {
        if (is != ready) {
            ready = is;
            onReadiness.run();
        }
    }

    private void schedule() {
        Member running = member;
        if (running == null) {
            return;
        }
        long deadline = running.nextDeadlineNanos();
        if (deadline >= wakeAtNanos) {
            return; // the earlier timer checks again
        }
        if (wake != null) {
            wake.cancel(false);
        }
        wakeAtNanos = deadline;
        long delay = Math.max(0, deadline - System.nanoTime());
        wake = loop.schedule(waking, delay, TimeUnit.NANOSECONDS);
    }

    /** Exceptions of a step or a callback must not be lost: Netty would only log them and continue. */
    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (Throwable e) {
            broke(e);
        }
    }

    private void broke(Throwable cause) {
        halted(ExitCode.SOFTWARE, cause instanceof InvariantViolation
                ? String.valueOf(cause.getMessage())
                : "the event loop broke: " + cause, cause);
    }

    /**
     * Stops because this release is too old; the volume is intact, and a later release can continue with it.
     */
    void outdated(String why) {
        halted(ExitCode.OUTDATED, why, null);
    }

    private void halted(ExitCode code, String why, @Nullable Throwable cause) {
        halt.halt(code, why, cause);
        phase = Phase.STOPPED;
        frames.silence();
        member = null;
    }

    // ---- for the services ---------------------------------------------------------------------------------

    /** Runs {@code work} at once, or, if the machine slept, as soon as the member has noticed that. */
    void whenAwake(Runnable work) {
        if (timeOfDay.hasSlept(System.nanoTime(), System.currentTimeMillis())) {
            add(new MemberEvent.Tick());
            post(work);
        } else {
            work.run();
        }
    }

    Requests requests() {
        return requests;
    }

    EventLoop eventLoop() {
        return loop;
    }

    /** The running member; null if there is none. */
    public @Nullable Member member() {
        return member;
    }

    /** The phase of the process. On other threads it may be slightly outdated. */
    public Phase phase() {
        return phase;
    }

    /** Whether the member is ready to serve. On other threads this may be slightly outdated. */
    public boolean ready() {
        return ready;
    }

    /** Calls {@code listener} after each step of the member. Any thread may call it. */
    public void afterStep(Consumer<Member> listener) {
        afterStep = listener;
    }

    /** Calls {@code listener} after each change of {@link #ready}. */
    public void onReadiness(Runnable listener) {
        onReadiness = listener;
    }

    /**
     * Completes when {@code condition} is true, or after {@code within}. The condition is checked now, and
     * after each change of role, leader and configuration.
     */
    public CompletableFuture<Void> until(BooleanSupplier condition, Duration within) {
        Awaited one = new Awaited(condition, new CompletableFuture<>());
        awaited.add(one);
        lookAtAwaited();
        if (!one.reached().isDone()) {
            ScheduledFuture<?> late = loop.schedule(() -> {
                awaited.remove(one);
                one.reached().complete(null);
            }, within.toNanos(), TimeUnit.NANOSECONDS);
            one.reached().thenRun(() -> late.cancel(false));
        }
        return one.reached();
    }

    private void lookAtAwaited() {
        for (Awaited one : List.copyOf(awaited)) {
            if (one.reached().isDone() || one.condition().getAsBoolean()) {
                awaited.remove(one);
                one.reached().complete(null);
            }
        }
    }

    /** Whether the member knows the leader. */
    public boolean led() {
        Member running = member;
        return running != null && running.leader() != null;
    }

    /** Passes the output of the member's parts to {@code clients} from now on. Any thread may call it. */
    public void serve(PartClients clients) {
        parts.add(clients);
    }

    /** The current status of the member. */
    public NodeStatus status() {
        Member running = member;
        Recovered own = recovered;
        Replica replica = running == null ? null : running.replica();
        StateMachine state = running == null ? nothing : running.state();
        return new NodeStatus(
                phase,
                own == null ? null : own.cluster(),
                own == null ? null : own.member(),
                own == null ? 0 : own.incarnation(),
                replica != null && replica.activated(),
                replica == null ? null : replica.role(),
                running == null ? null : running.leader(),
                replica != null && replica.established(),
                configuration == null ? Configuration.NONE : configuration,
                replica == null ? Ballot.BOTTOM : replica.promised(),
                replica == null ? Ballot.BOTTOM : replica.accepted(),
                replica == null ? 0 : replica.base(),
                replica == null ? 0 : replica.last(),
                replica == null ? 0 : replica.decided(),
                state.appliedIndex(),
                state.revision(),
                state.digest(),
                running == null ? 0 : state.level(),
                running == null ? options.levelMax() : running.levelSupported(),
                running == null ? Long.MAX_VALUE : running.raisesLevelAfterNanos(),
                state.bytes() + state.overheadBytes(),
                state.bytesMax(),
                state.memoryBytes(),
                Limits.memoryMax(state.bytesMax()),
                running == null ? 0 : running.memoryBytesKept(),
                running == null ? 0 : running.sessionsAttached(),
                running == null ? 0 : running.watches(),
                replica == null ? 0 : replica.followersInSync(),
                running == null ? 0 : running.requestsWaiting(),
                diskFull || (replica != null && replica.spaceExhausted()),
                snapshots.failure(state.appliedIndex()),
                meters.delays().finding(System.nanoTime()),
                fault,
                ready);
    }

    /** The explanation for operators if no request can be answered. */
    Answer.Failed unavailable() {
        return new Answer.Failed(dev.synod.member.Failure.UNAVAILABLE, false, null, 0);
    }
}
