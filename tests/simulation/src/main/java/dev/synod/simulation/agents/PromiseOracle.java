package dev.synod.simulation.agents;

import dev.synod.simulation.check.ChosenLog;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.coordination.Release;
import dev.synod.simulation.port.History;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.WorldFacts;
import dev.synod.state.Applied;
import dev.synod.state.Cause;
import dev.synod.state.Claimant;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Compares what applications were told with the chosen log: no session ends within its guarantee, no two
 * workers rely on one grant at the same time (P2), no gate forwards after its grant, no claim stays without
 * its worker, a write takes effect at most once, and an error without {@code maybe_applied} means that it
 * never does.
 */
final class PromiseOracle implements Oracle {
    /** The lock, the election, and the key that all applications write, each time with a unique tag. */
    static final String NAME = "behind-agents";

    static final String DENIED = "write denied";

    private final ChosenLog chosen;
    private final JobOracle job = new JobOracle();
    /** The applications that were given a guarantee, until their sessions end. */
    private final TreeMap<Long, Application> bySession = new TreeMap<>();
    private final TreeSet<Long> ended = new TreeSet<>();
    /** The tokens of broken locks, whose holders the cluster does not wait for. */
    private final TreeSet<Long> broken = new TreeSet<>();
    private final TreeSet<String> written = new TreeSet<>();
    private final TreeSet<String> denied = new TreeSet<>();
    /** The workers that were idle when a write was sent, by its tag. */
    private final TreeMap<String, List<Idle>> idleBefore = new TreeMap<>();
    private Consumer<StateEvent> listener = event -> {};
    private @Nullable WorldFacts facts;
    private @Nullable StateMachine state;

    private record Idle(Worker worker, long requests) {}

    PromiseOracle(ChosenLog chosen) {
        this.chosen = chosen;
    }

    /** The state after the chosen log. */
    StateMachine state() {
        return Objects.requireNonNull(state);
    }

    /** Passes the events of the chosen log to another oracle. */
    void onEvent(Consumer<StateEvent> receiver) {
        listener = listener.andThen(receiver);
    }

    JobOracle job() {
        return job;
    }

    @Override
    public void begin(WorldFacts world) {
        facts = world;
        state = Release.emptyState(world.cluster());
    }

    @Override
    public void afterStep(int machine, ProgramView view) {
        follow();
    }

    @Override
    public void atEnd(History history) {
        follow();
        job.atEnd();
    }

    private void follow() {
        StateMachine replay = Objects.requireNonNull(state);
        while (replay.appliedIndex() < chosen.last()) {
            Applied applied = replay.apply(chosen.entry(replay.appliedIndex() + 1));
            if (applied != null) {
                applied.events().forEach(this::happened);
            }
        }
    }

    private void happened(StateEvent event) {
        listener.accept(event);
        if (event instanceof StateEvent.SessionEnded end) {
            ended.add(end.session());
            Application application = bySession.remove(end.session());
            if (application != null) {
                checkSession(application);
            }
        } else if (event instanceof StateEvent.LockLeft left && left.cause() == Cause.BROKEN) {
            broken.add(left.token());
        } else if (event instanceof StateEvent.ValuePut put && put.value().key().equals(JobOracle.KEY)) {
            job.stored(put.value());
        } else if (event instanceof StateEvent.ValueDeleted gone && gone.key().equals(JobOracle.KEY)) {
            job.pruned();
        } else if (event instanceof StateEvent.ValuePut put && put.value().key().equals(NAME)) {
            String tag = new String(put.value().value().array(), StandardCharsets.UTF_8);
            if (!written.add(tag)) {
                throw new Violation("exactly-once", "the write " + tag + " took effect twice");
            }
            checkWrite(tag);
            Objects.requireNonNull(idleBefore.remove(tag)).forEach(this::checkClaim);
        }
    }

    /** The application has received a guarantee or a grant. */
    void relies(Application application) {
        checkSession(application);
        bySession.put(application.session(), application);
        for (Worker worker : application.workers()) {
            if (worker.heldToken() != 0) {
                bySession.values()
                        .forEach(other -> other.workers().forEach(rival -> checkHolders(worker, rival)));
            }
        }
    }

    private void checkHolders(Worker holder, Worker rival) {
        if (broken.contains(Math.min(holder.heldToken(), rival.heldToken()))) {
            return;
        }
        if (rival != holder && rival.domain() == holder.domain() && rival.heldToken() != 0) {
            throw new Violation("P2", holder + " relies on token " + holder.heldToken() + " while " + rival
                    + " relies on token " + rival.heldToken());
        }
        if (rival != holder && rival.domain() == holder.domain() && rival.gate().forwards()) {
            throw new Violation("gate", "the gate of " + rival + " forwards while " + holder + " leads");
        }
    }

    /**
     * An application sends a write. When that is in the log, a worker that has been idle since now must have
     * no claim. An earlier check could miss a release whose member crashed in the step that answered it.
     */
    void writes(String tag, Application application) {
        idleBefore.put(tag, application.workers().stream().filter(Worker::isIdle)
                .map(worker -> new Idle(worker, worker.requests())).toList());
    }

    private void checkClaim(Idle idle) {
        Worker worker = idle.worker;
        if (worker.requests() == idle.requests && hasClaim(worker)) {
            throw new Violation("unwanted", worker + " has a claim that it neither knows nor wants");
        }
    }

    /** Whether the chosen log has a grant or a place in a queue for the worker. */
    boolean hasClaim(Worker worker) {
        Claimant claimant = worker.claimant();
        return state().claimsLock(NAME, claimant) || state().positionOf(NAME, claimant) > 0
                || state().tokenOf(worker.domain(), NAME, claimant) != 0;
    }

    /**
     * After the faults, workers give back each grant that they know of. So a grant that remains is unknown or
     * unwanted. Returns null if there is none.
     */
    @Nullable
    String remainingGrant() {
        StateMachine replay = Objects.requireNonNull(state);
        var ofJob = replay.lock(JobOracle.NAME).holders();
        var holders = ofJob.isEmpty() ? replay.lock(NAME).holders() : ofJob;
        var leader = replay.election(NAME).leader();
        return holders.isEmpty() && leader == null
                ? null
                : "no application gives back the grant " + (leader == null ? holders.getFirst() : leader);
    }

    private void checkSession(Application application) {
        if (ended.contains(application.session()) && application.reliesForNanos() > 0) {
            throw new Violation("early-end", "session " + application.session() + " has ended, but "
                    + application.pod() + " relies on it for " + application.reliesForNanos() + " ns more");
        }
        if (ended.contains(application.session())
                && application.workers().stream().anyMatch(worker -> worker.gate().forwards())) {
            throw new Violation("gate", "the gate of " + application.pod() + " forwards after its session");
        }
    }

    /** A write has failed with an error that does not say that it may have been applied. */
    void denied(String tag) {
        Objects.requireNonNull(facts).count(DENIED);
        denied.add(tag);
        checkWrite(tag);
    }

    private void checkWrite(String tag) {
        if (denied.contains(tag) && written.contains(tag)) {
            throw new Violation("denied",
                    "the write " + tag + " failed without maybe_applied, and took effect");
        }
    }
}
