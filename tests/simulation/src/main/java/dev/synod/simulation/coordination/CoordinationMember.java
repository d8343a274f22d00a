package dev.synod.simulation.coordination;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.member.Deadlines;
import dev.synod.member.GroupPlanning;
import dev.synod.member.Member;
import dev.synod.member.MemberEffects;
import dev.synod.member.MemberEvent;
import dev.synod.member.MemberOptions;
import dev.synod.member.registry.PartRegistry;
import dev.synod.member.tree.TreeOutput;
import dev.synod.paxos.MemberRef;
import dev.synod.paxos.Options;
import dev.synod.paxos.Payload;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Replica;
import dev.synod.paxos.Role;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotRef;
import dev.synod.paxos.WalRecord;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.driver.Effect;
import dev.synod.simulation.driver.ReplicaView;
import dev.synod.simulation.driver.SnapshotStore;
import dev.synod.simulation.driver.VolumeDriver;
import dev.synod.simulation.port.Admin;
import dev.synod.simulation.port.AdminOutcome;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.Machine;
import dev.synod.simulation.port.Program;
import dev.synod.simulation.port.ProgramView;
import dev.synod.state.Level;
import dev.synod.state.Limits;
import dev.synod.state.Reply;
import dev.synod.state.Restore;
import dev.synod.state.StateMachine;
import dev.synod.state.pages.PagePool;
import dev.synod.state.registry.StoreRegistry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The process of a member: {@link Member} with its volume and the applications of its machine. It makes no
 * decisions, and carries out the effects of each step in the order that {@link MemberEffects} requires.
 */
public final class CoordinationMember
        implements
            Program,
            VolumeDriver.Owner,
            SnapshotStore.Owner,
            ReplicaView.State {
    /** Passes several events to the member in one step, like a busy event loop. */
    static final String GATHER_EVENTS = "gather-events";

    /** Failpoint: a watch waits for its turn, while the member goes on. */
    static final String REPORT_LATER = "report-later";

    private static final long REPORT_NANOS = 20_000_000;
    private static final int GATHERED_MAX = 6;
    private static final long GATHER_NANOS = 5_000_000;
    private static final int WAITING_BYTES_MAX = 8 << 20;
    private static final long WALL_MILLIS = 1_700_000_000_000L;
    private static final long MILLISECOND_NANOS = 1_000_000;

    private final Machine machine;
    private final Knobs knobs;
    private final CoordinationView view = new CoordinationView();
    private final VolumeDriver driver;
    private final Applications applications;
    private final MemberEffects effects = new MemberEffects();
    private final List<MemberEvent> inbox = new ArrayList<>();
    private final TreeMap<Long, OfOperator> operators = new TreeMap<>();
    /** The watches that wait for their turn. */
    private final Deadlines<Long> reports = new Deadlines<>();
    private @Nullable Member member;
    private @Nullable Frontend frontend;
    private Release release = Release.CURRENT;
    private int levelProposed = Level.FIRST;
    private long lastId;
    private boolean stepping;
    private long gatheredUntilNanos = Long.MAX_VALUE;
    /** How far the time of day is ahead of the monotonic clock. */
    private long wallAheadMillis = WALL_MILLIS;
    private boolean mustTellTime;

    /** A command of the operator that waits for its answer. */
    private record OfOperator(long id, Admin command) {}

    /** Creates a process that has not started yet. */
    public CoordinationMember(Machine machine, Knobs knobs) {
        this.machine = machine;
        this.knobs = knobs;
        this.driver = new VolumeDriver(machine, knobs, view, this, this);
        this.applications = new Applications(machine, knobs, this);
        view.show(applications, this);
    }

    // ---- start --------------------------------------------------------------------------------------------

    /**
     * Lets the member know the time of day from its first step on. Only then does it plan groups.
     *
     * @param millis the time that it shows now, counted from the beginning of the run
     */
    public void setTimeOfDay(long millis) {
        wallAheadMillis = WALL_MILLIS + millis - machine.nowNanos() / MILLISECOND_NANOS;
        mustTellTime = true;
    }

    /** The event that tells the member the current time of day. */
    MemberEvent timeOfDay() {
        return new MemberEvent.WallClock(wallAheadMillis + machine.nowNanos() / MILLISECOND_NANOS);
    }

    /** A time of day that no member reaches in a run. */
    public static long distantMillis() {
        return WALL_MILLIS + 86_400_000;
    }

    @Override
    public void start() {
        driver.start();
    }

    @Override
    public void recovered(Recovered recovered) {
        Snapshot snapshot = recovered.snapshot();
        StateMachine restored = snapshot == null
                ? new StateMachine(recovered.cluster(), StoreRegistry.ALL, pages(), Release.NEXT.levelMax)
                : read(snapshot);
        if (restored == null) {
            return;
        }
        release = release(recovered, restored);
        Member started = new Member(recovered, restored, options(), PartRegistry.ALL,
                machine.random().child("member"), machine.nowNanos());
        member = started;
        view.running(started.replica(), this, queues(started));
        driver.checkFull();
        schedule();
    }

    /**
     * The release that this process runs. During its first starts, a member is upgraded and downgraded at
     * random. The members of the first configuration begin with the previous release. A member is not
     * downgraded once its volume has data of a level that this release could not read.
     */
    private Release release(Recovered recovered, StateMachine restored) {
        if (knobs.count(Knob.OLD_STARTS) == 0) {
            return Release.CURRENT;
        }
        int levelMax = Release.PREVIOUS.levelMax;
        if (recovered.incarnation() > knobs.count(Knob.OLD_STARTS) || restored.level() > levelMax
                || recovered.log().stream().anyMatch(entry -> entry.payload() instanceof Payload.Agreement a
                        && a.level() > levelMax)) {
            return Release.NEXT;
        }
        MemberRef own = recovered.configuration().member(recovered.member());
        boolean begins =
                recovered.incarnation() == 1 && own != null && own.number() <= knobs.count(Knob.MEMBERS);
        return begins || machine.random().child("release").chance(0.5) ? Release.PREVIOUS : Release.NEXT;
    }

    private MemberOptions options() {
        Options paxos = new Options(
                knobs.get(Knob.HEARTBEAT),
                knobs.get(Knob.ELECTION_TIMEOUT),
                knobs.count(Knob.WINDOW_ENTRIES),
                knobs.count(Knob.WINDOW_BYTES),
                knobs.count(Knob.FRAME_BYTES),
                knobs.count(Knob.CHUNK_BYTES),
                knobs.count(Knob.READS)).withTinyLogBlocks();
        return new MemberOptions(
                paxos,
                knobs.count(Knob.RHO),
                knobs.get(Knob.MARGIN),
                knobs.get(Knob.RENEWAL),
                knobs.count(Knob.SNAPSHOT_EVERY),
                knobs.get(Knob.SNAPSHOT_BYTES),
                knobs.count(Knob.KEEP_ENTRIES),
                knobs.get(Knob.KEEP_BYTES),
                knobs.count(Knob.DIGEST_EVERY),
                knobs.count(Knob.HISTORY_REVISIONS),
                knobs.get(Knob.HISTORY_TIME),
                knobs.count(Knob.WAITING),
                WAITING_BYTES_MAX,
                knobs.get(Knob.BOOKMARK),
                knobs.get(Knob.WATCH_SILENCE),
                release.levelMin,
                release.levelMax,
                release == Release.PREVIOUS ? Long.MAX_VALUE : knobs.get(Knob.LEVEL_AFTER),
                knobs.get(Knob.STATE_BYTES));
    }

    private List<ReplicaView.Queue> queues(Member started) {
        Replica core = started.replica();
        long window = knobs.count(Knob.WINDOW_ENTRIES);
        long ofSessions = 16L * (1 + knobs.count(Knob.CLIENTS)) + 4_096;
        // The last frame can exceed the limit, and the same amount is added while a new leader's log is
        // adopted.
        long logBytesMax =
                2 * options().logBytesMax() + knobs.get(Knob.FRAME_BYTES)
                        + Limits.REQUEST_BYTES_MAX;
        List<ReplicaView.Queue> queues = new ArrayList<>(driver.queues(logBytesMax));
        queues.add(new ReplicaView.Queue("proposals", core::proposalsUndecided, () -> window));
        queues.add(new ReplicaView.Queue("bytes in the log", core::logBytes, () -> logBytesMax));
        queues.add(new ReplicaView.Queue("reads", core::readsQueued, () -> 2L * knobs.count(Knob.READS)));
        queues.add(new ReplicaView.Queue("requests", started::requestsWaiting,
                () -> knobs.count(Knob.WAITING) + 5 * window + ofSessions));
        return queues;
    }

    /** Pages that a few values fill, with another size at each member. Free ones are overwritten. */
    private PagePool pages() {
        int bytes = knobs.get(Knob.VALUE_BYTES) > 0
                ? PagePool.PAGE_BYTES
                : PagePool.PAGE_BYTES_MIN << machine.random().child("pages").below(3);
        return new PagePool(bytes, true);
    }

    /** The state in a snapshot; null if the snapshot is damaged. */
    private @Nullable StateMachine read(Snapshot snapshot) {
        byte[] bytes = driver.read(snapshot);
        if (bytes == null) {
            return null;
        }
        try {
            Restore restore = new Restore(StoreRegistry.ALL, pages(), Release.NEXT.levelMax);
            restore.accept(bytes, 0, bytes.length);
            return restore.finish();
        } catch (MalformedException e) {
            machine.count(Effect.FAULT_OF_A_SNAPSHOT.text());
            driver.silence("snapshot " + snapshot.index() + " holds no state: " + e.getMessage());
            return null;
        }
    }

    // ---- what happens -------------------------------------------------------------------------------------

    @Override
    public void received(UUID from, byte[] frame) {
        happened(new MemberEvent.Received(frame));
    }

    @Override
    public void linkClosed(UUID peer) {
        happened(new MemberEvent.LinkClosed(peer));
    }

    @Override
    public void wake() {
        driver.wake();
        applications.tick();
        for (Long watch = reports.takeDue(machine.nowNanos()); watch != null;
                watch = reports.takeDue(machine.nowNanos())) {
            report(watch);
        }
        Member running = member;
        if (running != null
                && machine.nowNanos() >= Math.min(running.nextDeadlineNanos(), gatheredUntilNanos)) {
            happened(new MemberEvent.Tick());
        } else {
            schedule();
        }
    }

    @Override
    public void durable(long sequence) {
        happened(new MemberEvent.Durable(sequence));
    }

    @Override
    public void diskFull(boolean full, long spaceBytes) {
        happened(new MemberEvent.DiskFull(full, spaceBytes));
    }

    @Override
    public void written(Snapshot snapshot, long base) {
        happened(new MemberEvent.SnapshotWritten(snapshot, base));
    }

    @Override
    public void notWritten() {
        happened(new MemberEvent.SnapshotNotWritten());
    }

    @Override
    public void staged(Snapshot snapshot) {
        happened(new MemberEvent.SnapshotStaged(snapshot));
    }

    @Override
    public void stagingFailed(SnapshotRef snapshot) {
        happened(new MemberEvent.StagingFailed(snapshot));
    }

    @Override
    public void chunkRead(UUID peer, SnapshotRef snapshot, long offsetBytes, Bytes data) {
        happened(new MemberEvent.ChunkRead(peer, snapshot, offsetBytes, data));
    }

    @Override
    public void take() {
        throw new IllegalStateException("the member takes snapshots by itself");
    }

    @Override
    public void restore(Snapshot snapshot) {
        StateMachine state = read(snapshot);
        if (state == null) {
            member = null;
        } else {
            happened(new MemberEvent.StateRestored(snapshot, state));
        }
    }

    // ---- one step -----------------------------------------------------------------------------------------

    /** Passes an event to the member, at once or together with the next ones. */
    public void happened(MemberEvent event) {
        if (member == null) {
            return;
        }
        inbox.add(event);
        if (stepping) {
            return;
        }
        boolean gathers = isOfApplication(event) && inbox.size() < GATHERED_MAX
                && machine.buggify(GATHER_EVENTS);
        if (gathers) {
            gatheredUntilNanos = Math.min(gatheredUntilNanos, machine.nowNanos() + GATHER_NANOS);
        } else {
            step();
        }
        schedule();
    }

    /** Detaches a session as the sidecar does if its application may still rely on a guarantee. */
    public void detachAfterTtl(Reply.Attached attached) {
        happened(new MemberEvent.Detach(attached.session(), attached.attachGeneration(),
                attached.ttlMillis() * 1_000_000L));
    }

    /** Passes several events to the member in one step. */
    void happened(List<MemberEvent> events) {
        if (member == null || events.isEmpty()) {
            return;
        }
        inbox.addAll(events.subList(0, events.size() - 1));
        happened(events.getLast());
    }

    /** Frames and disk operations are not recorded, because oracles check their results. */
    private static boolean isOfApplication(MemberEvent event) {
        return switch (event) {
            case MemberEvent.Submit e -> true;
            case MemberEvent.Acquire e -> true;
            case MemberEvent.Stand e -> true;
            case MemberEvent.Read e -> true;
            case MemberEvent.Watch e -> true;
            case MemberEvent.Attach e -> true;
            case MemberEvent.Cancel e -> true;
            default -> false;
        };
    }

    private void step() {
        stepping = true;
        gatheredUntilNanos = Long.MAX_VALUE;
        while (!inbox.isEmpty()) {
            Member running = member;
            if (running == null) {
                inbox.clear();
                break;
            }
            if (mustTellTime) {
                mustTellTime = false;
                inbox.addFirst(timeOfDay());
            }
            List<MemberEvent> events = List.copyOf(inbox);
            inbox.clear();
            effects.clear();
            running.step(machine.nowNanos(), events, effects);
            carryOut(running);
        }
        stepping = false;
    }

    private void carryOut(Member running) {
        for (Object output : effects.partOutput()) {
            if (output instanceof GroupPlanning.Failed(String group, RuntimeException bug)) {
                throw new Violation("group-planner", "the planner of " + group + " has thrown " + bug + " at "
                        + Arrays.stream(bug.getStackTrace()).limit(8).toList());
            }
        }
        if (effects.isOutdated()) {
            machine.count(LevelOracle.OUTDATED);
            machine.halt(String.valueOf(effects.fault()));
        }
        for (MemberEffects.Batch batch : effects.batches()) {
            batch.records().forEach(record -> noteLevel(running, record));
            driver.write(batch.sequence(), batch.records());
        }
        driver.snapshots().carryOut(effects.snapshotActions());
        MemberEffects.WriteSnapshot wanted = effects.writeSnapshot();
        if (wanted != null) {
            driver.snapshots().write(wanted.state().index(), wanted.configuration(), wanted.seal(),
                    () -> bytes(wanted.state()), wanted.base());
        }
        driver.send(effects.outgoing());
        if (effects.fault() != null) {
            machine.count(Effect.FAULT_WHILE_RUNNING.text());
            driver.silence(effects.fault());
        }
        if (member != running) {
            return; // the snapshot is damaged
        }
        for (MemberEffects.Answered answered : effects.answers()) {
            OfOperator operator = operators.remove(answered.id());
            if (operator != null) {
                machine.answer(operator.id(),
                        AdminCalls.outcome(running, operator.command(), answered.answer()));
            } else if (frontend == null || !frontend.answered(answered.id(), answered.answer())) {
                applications.answered(answered.id(), answered.answer());
            }
        }
        effects.claimNotices().forEach(applications::heard);
        effects.watchNotices().forEach(this::heard);
        effects.sessionNotices().forEach(applications::heard);
        if (frontend != null) {
            effects.claimNotices().forEach(frontend::heard);
            effects.sessionNotices().forEach(frontend::heard);
            effects.partOutput().forEach(output -> frontend.heard((TreeOutput) output));
        }
        effects.partOutput().forEach(output -> applications.trees().heard((TreeOutput) output));
    }

    private void heard(MemberEffects.WatchNotice notice) {
        if (!(notice instanceof MemberEffects.WatchNotice.Due)) {
            applications.heard(notice);
            if (frontend != null) {
                frontend.heard(notice);
            }
        } else if (machine.buggify(REPORT_LATER)) {
            reports.add(machine.nowNanos() + REPORT_NANOS, notice.id());
        } else {
            report(notice.id());
        }
    }

    private void report(long watch) {
        if (member != null) {
            member.report(watch).forEach(this::heard);
        }
    }

    private void noteLevel(Member running, WalRecord record) {
        if (record instanceof WalRecord.Appended appended
                && appended.entry().payload() instanceof Payload.Agreement agreement
                && agreement.level() > running.state().level()
                && running.replica().role() == Role.LEADER) {
            levelProposed = Math.max(levelProposed, agreement.level());
        }
    }

    private static byte[] bytes(dev.synod.state.StateSnapshot state) {
        var writer = new dev.synod.bytes.ByteWriter(dev.synod.state.StateSnapshot.CHUNK_BYTES);
        state.writeTo(writer::writeBytes);
        return writer.toArray();
    }

    private void schedule() {
        Member running = member;
        long deadline = running == null || stepping ? Long.MAX_VALUE : running.nextDeadlineNanos();
        deadline = Math.min(deadline, Math.min(gatheredUntilNanos, driver.nextDeadlineNanos()));
        if (running != null) {
            deadline = Math.min(deadline, Math.min(applications.nextDeadlineNanos(), reports.nextNanos()));
        }
        if (deadline != Long.MAX_VALUE) {
            machine.wakeAt(deadline);
        }
    }

    // ---- clients ------------------------------------------------------------------------------------------

    @Override
    public void request(long client, long request, byte[] body) {
        Member running = member;
        if (running == null || running.fault() != null) {
            machine.reply(client, request, Told.of(Told.Status.ELSEWHERE, null).encode());
        } else {
            applications.asked(client, request, Ask.decode(body));
            schedule();
        }
    }

    /** Serves the clients of {@code further} too. */
    public void serve(Frontend further) {
        frontend = further;
    }

    /** The member; null while none runs. */
    public @Nullable Member member() {
        return member;
    }

    /** The highest level that the release of this process supports. */
    int levelMax() {
        return release.levelMax;
    }

    /** The highest level that this process has proposed as a leader, or the first level. */
    int levelProposed() {
        return levelProposed;
    }

    /** The identity of this member. */
    UUID self() {
        UUID self = view.member();
        if (self == null) {
            throw new IllegalStateException("no member runs here");
        }
        return self;
    }

    /** A new id for a request, a claim or a watch. */
    public long newId() {
        return ++lastId;
    }

    // ---- operator -----------------------------------------------------------------------------------------

    @Override
    public void admin(long id, Admin command) {
        Member running = member;
        if (command instanceof Admin.Format format) {
            driver.format(id, format);
        } else if (running == null || running.fault() != null) {
            machine.answer(id, new AdminOutcome.TryLater("no member runs here"));
        } else if (AdminCalls.needsLeader(command) && running.replica().role() != Role.LEADER) {
            machine.answer(id, new AdminOutcome.NotLeader(running.leader()));
        } else {
            long number = newId();
            operators.put(number, new OfOperator(id, command));
            happened(AdminCalls.event(number, command, knobs));
        }
    }

    // ---- view ---------------------------------------------------------------------------------------------

    @Override
    public ProgramView view() {
        return view;
    }

    @Override
    public long applied() {
        Member running = member;
        return running == null ? 0 : running.state().appliedIndex();
    }

    @Override
    public long digest() {
        Member running = member;
        return running == null ? 0 : running.state().digest();
    }
}
