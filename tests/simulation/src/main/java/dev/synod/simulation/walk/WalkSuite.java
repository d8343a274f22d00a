package dev.synod.simulation.walk;

import java.util.List;

/** The searches that a build runs. */
public final class WalkSuite {
    private static final List<String> OF_READS = List.of("M29", "M39");

    private WalkSuite() {}

    /** One epoch: three members, two ballots, two commands, one crash each, loss and duplication. */
    public static WalkOptions oneEpoch() {
        return WalkOptions.of("one epoch").with(2, 2, 3).withAtomicWrites();
    }

    /** The same with one command, and writes that take any time. */
    public static WalkOptions writesUnderWay() {
        return WalkOptions.of("writes under way").with(2, 1, 1);
    }

    /** Processes with different incarnations, and the refusals of their peers that follow from them. */
    public static WalkOptions incarnations() {
        return WalkOptions.of("incarnations").with(2, 0, 1).withNewIncarnations();
    }

    /** One StopSign that removes a voter, which may be the leader. */
    public static WalkOptions stopSign() {
        return WalkOptions.of("one StopSign").with(2, 0, 3).withChange(List.of(List.of(1, 2)))
                .withAtomicWrites();
    }

    /** One linearizable read at any time, at a leader or at a member that knows one. */
    public static WalkOptions reads() {
        return WalkOptions.of("one read").with(2, 0, 0).withReads(1);
    }

    /** All searches with the real core. Each must visit all reachable states and find nothing. */
    public static List<WalkOptions> clean() {
        return List.of(oneEpoch(), writesUnderWay(), incarnations(), stopSign(), reads());
    }

    /** The planted bugs that a search alone must find, by the decisions of the group. */
    public static List<String> planted() {
        return List.of("M01", "M02", "M05", "M06", "M07", "M08", "M29", "M39");
    }

    /** The search that must find the mutant with this name. */
    static WalkOptions planted(String mutant) {
        WalkOptions options =
                OF_READS.contains(mutant) ? reads() : WalkOptions.of(mutant).with(2, 0, 1);
        return options.withOutcomesOnly();
    }
}
