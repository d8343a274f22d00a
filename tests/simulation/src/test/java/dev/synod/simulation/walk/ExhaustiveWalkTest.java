package dev.synod.simulation.walk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.simulation.mutants.MutantCatalogue;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ExhaustiveWalkTest {

    private static final WalkOptions TINY = WalkOptions.of("tiny").with(1, 1, 1);

    @Test
    void aTinyWalkClosesAndFindsNothing() {
        WalkReport report = walk(TINY, 1);
        assertThat(report.closed()).isTrue();
        assertThat(report.violation()).isNull();
        assertThat(report.states()).isGreaterThan(1_000);
        assertThat(report.render()).contains("tiny", "closed");
    }

    @Test
    void theFiguresDoNotDependOnTheNumberOfThreads() {
        WalkOptions options = WalkOptions.of("threads").with(2, 0, 1);
        WalkReport one = walk(options, 1);
        WalkReport two = walk(options, 2);
        assertThat(List.of(two.states(), two.transitions(), two.depth(), two.memberStates()))
                .isEqualTo(List.of(one.states(), one.transitions(), one.depth(), one.memberStates()));
    }

    @Test
    @Tag("long")
    void theReductionsLoseNothingThatTheOracleWouldSee() {
        WalkOptions pair = WalkOptions.of("two").withMembers(2, 0);
        for (WalkOptions options : List.of(
                TINY.with(1, 0, 1),
                TINY.with(1, 1, 0),
                pair.with(2, 0, 0),
                pair.with(2, 1, 0),
                pair.with(2, 0, 1),
                pair.with(2, 0, 0).withReads(1),
                pair.with(2, 0, 0).withChange(List.of(List.of(1))),
                pair.with(1, 0, 1).withNewIncarnations())) {
            Set<Long> all = views(options.plain());
            assertThat(all).hasSizeGreaterThan(5);
            assertThat(views(options)).as("%s", options).isEqualTo(all);
            assertThat(views(options.withAtomicWrites())).as("%s", options).isEqualTo(all);
        }
    }

    @Test
    void aStopSignIsWalkedThroughToTheNextEpoch() {
        int[] epochs = new int[2];
        WalkOptions options =
                WalkOptions.of("epochs").withMembers(2, 0).with(2, 0, 0).withChange(List.of(List.of(1)))
                        .withAtomicWrites();
        WalkReport report = ExhaustiveWalk.run(options, state -> {
            for (Share share : state) {
                epochs[share.member.replica.established() ? share.member.replica.epoch() : 0]++;
            }
        });
        assertThat(report.violation()).isNull();
        assertThat(epochs[1]).isPositive();
    }

    @ParameterizedTest
    @Tag("long")
    @MethodSource("dev.synod.simulation.walk.WalkSuite#planted()")
    void aPlantedBugIsFoundAndTheReportShowsTheStepsToIt(String name) {
        String report = WalkMode.walk(MutantCatalogue.read().named(List.of(name)).getFirst());
        assertThat(report).contains("VIOLATION").containsPattern("\\n +1 .*campaigns\\R");
    }

    private static WalkReport walk(WalkOptions options, int threads) {
        return ExhaustiveWalk.run(options, new ParallelRunner(threads), (depth, states, transitions) -> {});
    }

    /**
     * The states as the oracle sees them, if every write is durable and only those members have campaigned
     * that may do so with all reductions.
     */
    private static Set<Long> views(WalkOptions options) {
        Set<Long> views = new TreeSet<>();
        WalkReport report = ExhaustiveWalk.run(options, state -> {
            long key = 0;
            for (Share share : state) {
                boolean settled = share.member.pending.length == 0;
                boolean stands = share.member.slot < options.ballotsMax()
                        || share.member.tally.campaigns() == 0;
                if (!settled || !stands) {
                    return;
                }
                key = Hash.add(key, share.member.view.key);
            }
            views.add(key);
        });
        assertThat(report.closed()).isTrue();
        return views;
    }
}
