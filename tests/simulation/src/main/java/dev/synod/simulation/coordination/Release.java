package dev.synod.simulation.coordination;

import dev.synod.state.Level;
import dev.synod.state.StateMachine;
import dev.synod.state.pages.PagePool;
import dev.synod.state.registry.StoreRegistry;
import java.util.UUID;

/** The releases that a simulated member can run. All are the current code, with other levels. */
public enum Release {
    /** Writes a log as the earliest releases have: as the leader, it serves at level 1. */
    PREVIOUS(Level.FIRST, Level.FLOOR),
    /** This build, held at the floor. */
    CURRENT(Level.FLOOR, Level.FLOOR),
    /** This build, which raises the level above the floor. */
    NEXT(Level.FLOOR, Level.KNOWN);

    final int levelMin;
    final int levelMax;

    Release(int levelMin, int levelMax) {
        this.levelMin = levelMin;
        this.levelMax = levelMax;
    }

    /** Creates an empty state that can apply the log of any of these releases. */
    public static StateMachine emptyState(UUID cluster) {
        return new StateMachine(cluster, StoreRegistry.ALL, new PagePool(), NEXT.levelMax);
    }
}
