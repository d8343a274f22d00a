package dev.synod.client;

import java.util.Objects;

/** A candidate for an election, which is not started yet. Instances are immutable. */
public final class Candidate {
    /** Without a listener, the application checks {@link Leadership#isHeld} itself. */
    static final LeadershipListener SILENT = new LeadershipListener() {
        @Override
        public void onElected(Leadership leadership) {}

        @Override
        public void onJeopardy(Leadership leadership) {}

        @Override
        public void onDeposed(Leadership leadership, Loss why) {}
    };

    private final Coordination coordination;
    private final String election;
    private final String name;
    private final Value value;

    Candidate(Coordination coordination, String election, String name, Value value) {
        this.coordination = coordination;
        this.election = election;
        this.name = name;
        this.value = value;
    }

    /**
     * Returns this candidate with a value that observers can read while it leads, such as its address. The
     * value has at most 1 MiB.
     */
    public Candidate proclaiming(Value proclaimed) {
        Objects.requireNonNull(proclaimed, "the value is null");
        return new Candidate(coordination, election, name, proclaimed);
    }

    /**
     * Starts the candidate without a listener. Use {@link Candidacy#await} to wait for the leadership, and
     * check {@link Leadership#isHeld} before each side effect. The client cannot see when the work ends, so
     * it keeps the leadership until you close the candidacy or resign.
     */
    public Candidacy start() {
        return start(SILENT);
    }

    /**
     * Starts the candidate in the current session. It takes part in the election until it is closed. This
     * method returns at once; if the sidecar is not ready, the client waits for it in the background.
     */
    public Candidacy start(LeadershipListener listener) {
        Objects.requireNonNull(listener, "the listener is null");
        return new Candidacy(coordination.client(), coordination.session(),
                new Owned.Key(true, election, name), value, listener).started();
    }
}
