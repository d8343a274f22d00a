package dev.synod.simulation.driver;

import dev.synod.simulation.port.Machine;
import java.util.Arrays;
import java.util.List;

/** The places at which every subject may do something unlikely. */
public enum Failpoint {
    /** Seals the log ten times later than necessary. */
    LATE_SEAL("late-seal"),
    /** Writes one batch although more are waiting. */
    ONE_BATCH_AT_A_TIME("one-batch-at-a-time");

    private final String id;

    Failpoint(String id) {
        this.id = id;
    }

    boolean fires(Machine machine) {
        return machine.buggify(id);
    }

    /** All names. */
    public static List<String> ids() {
        return Arrays.stream(values()).map(failpoint -> failpoint.id).toList();
    }
}
