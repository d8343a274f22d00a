package dev.synod.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.synod.cli.command.RepeatCommand;
import dev.synod.coordination.v1.Group;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

final class GroupViewsTest {
    @Test
    void aGroupShowsOwnersMovesReasonsErrorsAndAnotherNumberOfShards() throws TextFormat.ParseException {
        Group group = TextFormat.parse("""
                name: "orders" shards: 12
                replicas {id: "1" identity: "web-0" value: "http://a" state: REPLICA_STATE_SETTLED
                    shard_count: 12 max_shards: 6 shards: [0, 1, 2, 4, 6, 7] stuck_shards: 7}
                replicas {id: "2" identity: "web-1" value: "\\377" state: REPLICA_STATE_SETTLED
                    shard_count: 12 max_shards: 5 shards: [3, 5] awaited_shards: [6, 7] failed_shards: 3
                    error: "shard 3: no paper"}
                replicas {id: "3" state: REPLICA_STATE_NEW shard_count: 16}
                exceptions {state: SHARD_STATE_UNCLAIMED shards: 8}
                exceptions {state: SHARD_STATE_FAILING shards: 3}
                exceptions {state: SHARD_STATE_STUCK shards: 7}
                exceptions {state: SHARD_STATE_MOVING shards: 6}
                exceptions {state: SHARD_STATE_NO_CAPACITY shards: [9, 10, 11]}
                """, Group.class);

        assertThat(GroupViews.text(group, true)).isEqualToIgnoringWhitespace("""
                group orders
                shards 12
                state 1 unclaimed, 1 failing, 1 stuck, 1 moving, 3 no-capacity,
                      1 replica is set to a different number of shards

                REPLICA  STATE    OWNED  MAX  VALUE        SHARDS
                web-0    settled  6      6    http://a     0-2,4,6-7
                web-1    settled  2      5    base64:/w==  3,5
                3        new      0      -    -            -

                STATE        SHARDS  REASON
                unclaimed    8       no owner, although web-1 should take more shards
                failing      3       the work has failed on web-1 (shard 3: no paper), and is retried with a
                                     backoff of up to a minute
                stuck        7       the work on web-0 was asked to stop for a move or a pause, but still runs
                moving       6       the next owner waits until the work has ended on web-0
                no-capacity  9-11    no owner: the limit max_shards is reached on web-0, web-1

                next step for unclaimed: if this lasts, read the log of that pod: it may be frozen, or its
                    requests are refused
                next step for failing: read the log of that pod; if a new version fails, undo its rollout
                next step for stuck: restart that pod, and change the application so that its work stops
                    when asked
                next step for no-capacity: add replicas, or raise max_shards

                FROM   TO     SHARDS
                web-0  web-1  6-7

                web-0: the work of shard 7 was asked to stop, but still runs
                web-1: shard 3 recently failed here; the last error: shard 3: no paper
                3: it is set to 16 shards, and gets none while the group has 12;
                   the group uses the number that most ready replicas are set to
                """);
    }

    private static Group groupWith(String state, String first, String second)
            throws TextFormat.ParseException {
        return TextFormat.parse("""
                name: "orders" shards: 4
                replicas {identity: "web-0" shard_count: 4 %s}
                replicas {identity: "web-1" %s}
                exceptions {state: SHARD_STATE_%s shards: 2}
                """.formatted(first, second, state), Group.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "CRASHING | shards: 2 | '' | several processes .* on web-0.*logs",
        "FAILING | shards: 2 failed_shards: 2 | failed_shards: 2 | failed on web-0 .* check the shard.s data",
        "UNCLAIMED | obstacle: 'it hangs' | '' | web-0: it hangs.* read the log",
        "STARTING | state: REPLICA_STATE_STARTING | '' | web-0 just joined.* keep restarting",
        "STARTING | '' | '' | return_within.* kubectl get pods",
        "RESHARDING | '' | shard_count: 2 uses_shard_count: true | runs on web-1.* restart that pod",
        "NO_CAPACITY | state: REPLICA_STATE_LEAVING obstacle: 'a copy' | '' | web-0: a copy.* start a"})
    void aShardThatDoesNotRunHasItsPodItsCauseAndTheNextStep(String state, String first, String second,
            String pattern) throws TextFormat.ParseException {
        assertThat(GroupViews.problems(groupWith(state, first, second))).singleElement().asString()
                .containsPattern(pattern);
    }

    @Test
    void aShardThatWorksAgainIsShownAsRecoveredAndKeepsItsStateForScripts() throws TextFormat.ParseException {
        Group group = groupWith("FAILING", "shards: 2 failed_shards: 2 recovered_shards: 2", "");

        assertThat(GroupViews.text(group, false)).containsPattern("state +1 recovered\n")
                .containsPattern("recovered +2 +the work runs again on web-0").doesNotContain("next step");
        assertThat(GroupViews.tree(group, false).fields().toString()).contains("state=failing");
    }

    @Test
    void thePlanTellsWhatHasHappenedToEachShardAndWhatHappensNext() throws TextFormat.ParseException {
        Group group = TextFormat.parse("""
                name: "orders" shards: 9 has_plan: true
                replicas {identity: "web-0" state: REPLICA_STATE_SETTLED shard_count: 9 shards: 3
                    failed_shards: 1 error: "shard 1: no paper" next_trial_time {seconds: 120}}
                replicas {identity: "web-1" state: REPLICA_STATE_NEW shard_count: 9 shards: 7
                    is_probed: true probe_shards: [7, 8]}
                exceptions {state: SHARD_STATE_CRASHING shards: 0}
                exceptions {state: SHARD_STATE_FAILING shards: [1, 2, 3]}
                exceptions {state: SHARD_STATE_STARTING shards: 4}
                exceptions {state: SHARD_STATE_PAUSED shards: 5}
                exceptions {state: SHARD_STATE_WAITING shards: 6}
                shard_details {state: SHARD_STATE_CRASHING shards: 0 crashes: 3 failed_at: "web-2"
                    target: "web-0" next_attempt_time {seconds: 60}}
                shard_details {state: SHARD_STATE_FAILING shards: 1 failures: 4 failed_at: "web-0"
                    error: "no paper" target: "web-1" is_trial: true next_attempt_time {seconds: 8}}
                shard_details {state: SHARD_STATE_FAILING shards: 2 failures: 1 failed_at: "web-2"
                    error: "no ink"}
                shard_details {state: SHARD_STATE_FAILING shards: 3 failures: 1 failed_at: "web-0"
                    is_recovered: true target: "web-0"}
                shard_details {state: SHARD_STATE_STARTING shards: 4 target: "web-2"
                    reserved_until_time {seconds: 30}}
                shard_details {state: SHARD_STATE_WAITING shards: 6 target: "web-0"
                    next_attempt_time {seconds: 2}}
                shard_details {state: SHARD_STATE_RUNNING shards: 7 target: "web-1" is_trial: true}
                """, Group.class);

        assertThat(GroupViews.text(group, false)).containsIgnoringWhitespaces("""
                crashing  0 3 processes in a row have crashed soon after they started the work, last on
                            web-2; next attempt at 1970-01-01T00:01:00Z on web-0
                failing   1 the work has failed 4 times in a row, last on web-0 (no paper);
                            next attempt at 1970-01-01T00:00:08Z on web-1, as a trial
                failing   2 the work has failed once, last on web-2 (no ink);
                            next attempt when a replica can take it
                recovered 3 the work has failed once, last on web-0; it works again on web-0
                starting  4 reserved until 1970-01-01T00:00:30Z for web-2, which has left or is not ready
                            (return_within)
                paused    5 nobody runs it until group resume
                waiting   6 the work has returned without an error; next attempt at 1970-01-01T00:00:02Z
                            on web-0
                running   7 assigned to web-1, as a trial
                """, "web-0: its next trial is at 1970-01-01T00:02:00Z", """
                web-1: its pod passes /healthz/work when the work of shards 7-8 has succeeded here;
                not running here now: 8""");
        assertThat(GroupViews.problems(group)).hasSize(3).anyMatch(line -> line.contains("(no paper)"));
        assertThat(GroupViews.tree(group, false).fields().toString())
                .contains("nextAttempt=1970-01-01T00:00:08Z", "recoveredShards=[3]");
    }

    @Test
    void theShardWithTheMostCrashesIsSuggestedForAPause() throws TextFormat.ParseException {
        Group group = TextFormat.parse("""
                shards: 4 has_plan: true
                exceptions {state: SHARD_STATE_CRASHING shards: [0, 1, 2]}
                exceptions {state: SHARD_STATE_PAUSED shards: 3}
                shard_details {state: SHARD_STATE_CRASHING shards: [0, 1] crashes: 2}
                shard_details {state: SHARD_STATE_CRASHING shards: 2 crashes: 7}
                shard_details {state: SHARD_STATE_PAUSED shards: 3 crashes: 9}
                """, Group.class);
        CommandSpec given = new CommandLine(CommandSpec.create()).parseArgs().commandSpec();

        assertThat(GroupViews.commands(group, new RepeatCommand("synodctl", "orders", given)))
                .contains("synodctl group pause orders --shard 2\n");
    }

    private static Group groupWithProbe(String shards) throws TextFormat.ParseException {
        return TextFormat.parse("""
                shards: 4 has_plan: true
                replicas {identity: "old" shard_count: 4 shards: [0, 1, 2]}
                replicas {identity: "new" shard_count: 4 shards: 3 obstacle: "work has failed there"
                    is_probed: true probe_shards: [2, 3] %s}
                """.formatted(shards), Group.class);
    }

    @Test
    void aShardThatFailsInAProbeIsReportedAsTheCauseOfAStoppedRollout() throws TextFormat.ParseException {
        Group group = groupWithProbe("failed_shards: 2");
        String advice = "new: .* stops a rollout, because the work of shard 2 fails .* kubectl rollout undo";

        assertThat(GroupViews.text(group, false)).containsPattern("state +1 replica fails /healthz/work\n")
                .containsPattern(advice);
        assertThat(GroupViews.problems(group)).singleElement().asString().matches(advice);
    }

    @ParameterizedTest
    @CsvSource({"failed_shards: 1", "failed_shards: 3 recovered_shards: 3"})
    void aFailureThatTheProbeIgnoresStopsNoRollout(String shards) throws TextFormat.ParseException {
        Group group = groupWithProbe(shards);

        assertThat(GroupViews.text(group, false)).containsPattern("state +1 replica takes fewer shards\n");
        assertThat(GroupViews.problems(group)).isEmpty();
    }

    @Test
    void replicasWithOneAddressAreReported() throws TextFormat.ParseException {
        Group group = TextFormat.parse("replicas {identity: 'web' has_twin: true}".repeat(2), Group.class);

        assertThat(GroupViews.text(group, false))
                .containsPattern("state +2 replicas have the same identity and value\n");
        assertThat(GroupViews.problems(group)).singleElement().asString().contains("web: ", "own address");
    }

    @Test
    void aGroupWithoutReplicasNeedsAttentionUnlessItIsPaused() throws TextFormat.ParseException {
        String text = "shards: 1 has_plan: true exceptions {state: SHARD_STATE_%s shards: 0}";

        assertThat(GroupViews.problems(TextFormat.parse(text.formatted("UNCLAIMED"), Group.class)))
                .singleElement().asString().contains("all replicas have died");
        assertThat(GroupViews.problems(TextFormat.parse(text.formatted("PAUSED"), Group.class))).isEmpty();
    }

    @Test
    void aMoveAndUnusedNumbersNeedNoAttention() throws TextFormat.ParseException {
        assertThat(GroupViews.problems(groupWith("MOVING", "shards: 2", ""))).isEmpty();
        assertThat(GroupViews.problems(groupWith("NO_CAPACITY", "max_shards: 1", ""))).isEmpty();
    }
}
