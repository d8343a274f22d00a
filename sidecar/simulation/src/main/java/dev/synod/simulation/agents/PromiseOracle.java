package dev.synod.simulation.agents;

import dev.synod.simulation.check.ChosenLog;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.port.History;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.WorldFacts;
import dev.synod.state.Applied;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares what applications were told with the chosen log: no session ends within its guarantee, no two
 * applications rely on the lock at the same time (P2), a write takes effect at most once, and an error
 * without {@code maybe_applied} means that it never does.
 */
final class PromiseOracle implements Oracle {
    /** The key that all applications write, each time with a unique tag. */
    static final String KEY = "behind-agents";

    static final String DENIED = "write denied";

    private final ChosenLog chosen;
    /** The applications that were given a guarantee, until their sessions end. */
    private final TreeMap<Long, Application> bySession = new TreeMap<>();
    private final TreeSet<Long> ended = new TreeSet<>();
    private final TreeSet<String> written = new TreeSet<>();
    private final TreeSet<String> denied = new TreeSet<>();
    private @Nullable WorldFacts facts;
    private @Nullable StateMachine state;

    PromiseOracle(ChosenLog chosen) {
        this.chosen = chosen;
    }

    @Override
    public void begin(WorldFacts world) {
        facts = world;
        state = new StateMachine(world.cluster(), StoreRegistry.ALL);
    }

    @Override
    public void afterStep(int machine, ProgramView view) {
        follow();
    }

    @Override
    public void atEnd(History history) {
        follow();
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
        if (event instanceof StateEvent.SessionEnded end) {
            ended.add(end.session());
            Application application = bySession.remove(end.session());
            if (application != null) {
                checkSession(application);
            }
        } else if (event instanceof StateEvent.ValuePut put && put.value().key().equals(KEY)) {
            String tag = new String(put.value().value().array(), StandardCharsets.UTF_8);
            if (!written.add(tag)) {
                throw new Violation("exactly-once", "the write " + tag + " took effect twice");
            }
            checkWrite(tag);
        }
    }

    /** The application has received a guarantee or a grant. */
    void relies(Application application) {
        checkSession(application);
        bySession.put(application.session(), application);
        for (Application other : bySession.values()) {
            if (other != application && other.heldToken() != 0 && application.heldToken() != 0) {
                throw new Violation("P2", application.pod() + " relies on token " + application.heldToken()
                        + " while " + other.pod() + " relies on token " + other.heldToken());
            }
        }
    }

    private void checkSession(Application application) {
        if (ended.contains(application.session()) && application.reliesForNanos() > 0) {
            throw new Violation("early-end", "session " + application.session() + " has ended, but "
                    + application.pod() + " relies on it for " + application.reliesForNanos() + " ns more");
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
