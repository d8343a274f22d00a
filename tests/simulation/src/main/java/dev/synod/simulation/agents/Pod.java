package dev.synod.simulation.agents;

import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Outside;

/** One run of an application or an agent. Its clock is as wrong as the members tolerate. */
final class Pod implements Host {
    private static final long MILLION = 1_000_000;

    private final Outside outside;
    private final String name;
    private final long ratePerMillion;
    private long pausedUntilNanos;
    private boolean alive = true;

    Pod(Outside outside, String name) {
        long drift = outside.facts().knobs().get(Knob.CLOCK_DRIFT);
        this.outside = outside;
        this.name = name;
        this.ratePerMillion = MILLION + outside.random().between(-drift, drift);
    }

    /** The time of its own clock. */
    long nowNanos() {
        long nanos = outside.facts().nowNanos();
        return nanos / MILLION * ratePerMillion + nanos % MILLION * ratePerMillion / MILLION;
    }

    /** Runs {@code action} after this time of its own clock, or when a pause has ended. */
    void after(long nanos, Runnable action) {
        outside.at(outside.facts().nowNanos() + nanos * MILLION / ratePerMillion + 2, () -> {
            long pausedNanos = pausedUntilNanos - outside.facts().nowNanos();
            if (pausedNanos > 0) {
                after(pausedNanos + outside.random().below(MILLION), action);
            } else {
                run(action);
            }
        });
    }

    void pause(long nanos) {
        pausedUntilNanos = Math.max(pausedUntilNanos, outside.facts().nowNanos() + nanos);
    }

    void kill() {
        alive = false;
    }

    @Override
    public boolean isAlive() {
        return alive;
    }

    @Override
    public long pausedUntilNanos() {
        return pausedUntilNanos;
    }

    @Override
    public void run(Runnable action) {
        if (alive) {
            action.run();
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
