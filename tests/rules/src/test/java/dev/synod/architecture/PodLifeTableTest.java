package dev.synod.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each cell of the table in {@code docs/use/pod-life.md} has a test. */
final class PodLifeTableTest {
    /** For each row, the beginning of its first cell, and then a test for each kind of work. */
    private static final String TESTS = """
            is a [copy]
                LeaderGateTest.theFilesOfThePodDecideWhetherItCampaignsAndWhenItHandsOver
                PodLifeTest.aCopyGetsLocksButWorkOnlyWhenThatIsAllowed
                PodJobsTest.aCopyOfAPodAsksForNoRun
                PodLifeTest.aCopyGetsLocksButWorkOnlyWhenThatIsAllowed
            is [not ready]
                LeaderGateTest.aStandbyThatIsNotReadyLeadsOnlyIfNoOtherPodCan
                PodLifeTest.aClientThatIsNotReadyKeepsItsPlaceInAnElection
                StandingTest.aPodThatIsNotReadyLeavesAllRunsToAReadyOne
                PodLifeTest.aPodThatIsNotReadyTakesNoShardAndSaysWhy
            is not ready, like all others
                LeaderGateTest.aStandbyThatIsNotReadyLeadsOnlyIfNoOtherPodCan
                PodLifeTest.ifNoPodIsReadyTheWorkGoesOn
                PodJobsTest.aPodThatIsNotReadyRunsTheJobIfNoOtherOneDoes
                PodLifeTest.ifNoPodIsReadyTheWorkGoesOn
            has not been ready
                PodStandingTest.aPodThatHasNeverBeenReadyGetsOneRunOfEachJobOnTrial
                PodLifeTest.aClientThatIsNotReadyKeepsItsPlaceInAnElection
                StandingTest.aPodOnTrialAsksAsSoonAsAReadyOne
                StandingTest.aPodThatIsNotReadyGetsOnlyOneShardOnTrialAndItsShareWhenItIsReady
            has a version whose work fails
                LeaderGateTest.aPodWhoseCheckFailsHandsOverAndReturnsAsStandby
                CandidacyTest.resignsAndTriesAgainIfItsListenerFailsToStart
                PodJobsTest.aRunWaitsUntilTheApplicationIsReadyAndIsRetriedAfterAnError
                StandingTest.aVersionWhoseWorkFailsNeverPassesTheProbeAndTriesSingleShardsWithABackoff
            stops
                LeaderGateTest.aStoppingAgentHandsOver
                CandidacyTest.canBeClosedByItsOwnListener
                PodJobsTest.aPodThatStopsFinishesItsRunBeforeItsHookReturnsAndTakesNoOther
                GroupCommandsTest.commandsGetTheirTimeToFinishAlthoughTheTtlIsShorter
            loses its agent
                LeaderGateTest.aStoppingAgentHandsOver
                CandidacyTest.isPausedAndRestoredWithTheSameTokenWhenTheSidecarStopsResponding
                JobCommandsTest.theLoopStopsItsCommandAndContinuesWhenItsAgentIsRestarted
                GroupCommandsTest.whenTheAgentRestartsACommandGetsTermAndEndsBeforeItStartsAgain
            is cut off
                LeaderGateTest.anIsolatedAgentForwardsNothingAfterTheNextGrant
                CandidacyTest.isPausedAndRestoredWithTheSameTokenWhenTheSidecarStopsResponding
                JobCommandsTest.aCommandThatIgnoresTermIsKilledBeforeAnotherReplicaRepeatsItsRun
                GroupCommandsTest.commandsThatIgnoreTermAreKilledBeforeAnotherReplicaStartsTheirShards
            is frozen
                LeaderGateTest.anIsolatedAgentForwardsNothingAfterTheNextGrant
                CandidacyTest.isPausedAndRestoredWithTheSameTokenWhenTheSidecarStopsResponding
                JobCommandsTest.aCommandThatIgnoresTermIsKilledBeforeAnotherReplicaRepeatsItsRun
                GroupCommandsTest.commandsThatIgnoreTermAreKilledBeforeAnotherReplicaStartsTheirShards
            """;

    private static List<List<String>> testsByRow() {
        return Arrays.stream(TESTS.split("\n(?=\\S)", -1)).map(row -> row.lines().map(String::strip).toList())
                .toList();
    }

    @Test
    void theTableHasNoRowAndNoColumnWithoutTests() throws IOException {
        List<String[]> rows = Files.readAllLines(Repository.path("docs/use/pod-life.md")).stream()
                .filter(line -> line.startsWith("| ")).skip(1)
                .map(line -> line.substring(2).split(" \\| ", -1))
                .toList();

        assertThat(rows).zipSatisfy(testsByRow(), (cells, tests) -> {
            assertThat(cells[0]).startsWith(tests.getFirst());
            assertThat(tests).as("the tests of the row '%s'", cells[0]).hasSameSizeAs(cells);
        });
    }

    @Test
    void eachOfTheseTestsExists() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : SourceTreeTest.javaFiles()) {
            String name = file.getFileName().toString().replace(".java", "");
            if (TESTS.contains(" " + name + ".")) {
                Files.readAllLines(file).stream().filter(line -> line.startsWith("    void "))
                        .forEach(line -> found.add(name + "." + line.substring(9, line.indexOf('('))));
            }
        }

        assertThat(found).containsAll(testsByRow().stream().flatMap(row -> row.stream().skip(1)).toList());
    }
}
