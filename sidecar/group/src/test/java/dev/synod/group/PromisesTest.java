package dev.synod.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.group.Promises.Limit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Groups keep their promises in all combinations of workloads, faults and events. To look at a failure, add
 * its combination to {@link #theseCombinationsNeedNoExcuse}, which prints what the pods did.
 */
@Tag("slow")
final class PromisesTest {
    private static List<String> breaches(List<Combination> combinations) {
        List<String> found = new ArrayList<>();
        for (Combination combination : combinations) {
            new Story(combination, story -> {}).play().breaches
                    .forEach((promise, what) -> found.add(combination + " breaks " + promise + " " + what));
        }
        return found;
    }

    @Test
    void allValuesOfAnyTwoDimensionsKeepThePromises() {
        assertThat(breaches(Combination.covering(2, 1))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("long")
    void allValuesOfAnyFourDimensionsKeepThePromises(long seed) {
        assertThat(breaches(Combination.covering(4, seed))).isEmpty();
    }

    @Test
    @Tag("long")
    void tenThousandRandomCombinationsKeepThePromises() {
        assertThat(breaches(Combination.random(10_000, 1))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ROLLOUT VERSION_FAILS 4 4 DEFAULT WORK MIN_READY_SECONDS",
        "ROLLOUT VERSION_FAILS 1 1 DEFAULT WORK", "ROLLOUT WELL 1 4 DEFAULT STARTUP",
        "START SHARD_FAILS 3 4 DEFAULT WORK MIN_READY_SECONDS", "START SHARD_FAILS 2 2 STATEFUL_SET WORK",
        "FREEZE SHARD_FAILS 2 24 RECREATE READINESS FINISH_WITHIN SETTLE_AFTER RETURN_WITHIN",
        "ROLLOUT OUTAGE 5 24 DEFAULT WORK FINISH_WITHIN RETURN_WITHIN",
        "UNDO OUTAGE 5 2 RECREATE WORK MAX_SHARDS",
        "UNDO SHARD_FAILS_SLOWLY 4 2 NO_SURGE WORK MAX_SHARDS MIN_READY_SECONDS",
        "FREEZE WELL 2 4 DEFAULT READINESS", "DEATH SHARD_CRASHES 3 24 DEFAULT NONE",
        "TWO_DEATHS WELL 4 24 STATEFUL_SET NONE RETURN_WITHIN", "ISOLATION WELL 4 4 DEFAULT WORK",
        "ISOLATION WELL 3 6 DEFAULT NONE RETURN_WITHIN",
        "START SHARD_FAILS 5 4 STATEFUL_SET WORK MAX_SHARDS SETTLE_AFTER RETURN_WITHIN",
        "START OUTAGE 3 24 DEFAULT WORK SETTLE_AFTER RETURN_WITHIN",
        "DEATH REPLICA_FAILS 2 24 RECREATE WORK FINISH_WITHIN RETURN_WITHIN MIN_READY_SECONDS",
        "TWO_DEATHS SHARD_FAILS 3 6 STATEFUL_SET STARTUP MAX_SHARDS FINISH_WITHIN SETTLE_AFTER RETURN_WITHIN",
        "DEATH SHARD_CRASHES 5 24 STATEFUL_SET READINESS FINISH_WITHIN RETURN_WITHIN MIN_READY_SECONDS"})
    void theseCombinationsNeedNoExcuse(String combination) {
        List<String> history = new ArrayList<>(List.of(""));

        Promises promises = new Story(Combination.parse(combination), story -> {
            String pods = story.workload.pods + "\n";
            if (!history.getLast().endsWith(pods)) {
                history.add(story.now + " s: " + pods);
            }
        }).play();

        assertThat(promises.breaches).as(String.join("", history)).isEmpty();
        assertThat(promises.excuses).as(String.join("", history)).isEmpty();
    }

    @Test
    void theManualNamesEachLimit() throws IOException {
        String manual = Files.readString(Path.of("../../docs/use/groups.md"));

        assertThat(Limit.values()).allSatisfy(limit -> assertThat(manual).contains(limit.words));
    }
}
