package dev.synod.node.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SharedLimitTest {
    private static final int MAX = 80;

    private final SharedLimit limit = new SharedLimit(MAX);
    private final List<String> ended = new ArrayList<>();

    private boolean take(String name, int connection, int amount) {
        return limit.use(List.of(name, connection), () -> ended.add(name + connection)).take(amount);
    }

    /** Takes one after the other, and returns how many the client got. */
    private int fill(String name, int connection) {
        int taken = 0;
        while (take(name, connection, 1)) {
            taken++;
        }
        return taken;
    }

    @Test
    void aClientAloneGetsTheWholeLimitAndNoMore() {
        assertThat(fill("a", 1)).isEqualTo(MAX);
        assertThat(ended).isEmpty();
    }

    @Test
    void onlyAClientThatUsesMoreThanAllOthersCrowdsThemOut() {
        take("large", 1, 8);
        take("a", 1, 4);
        assertThat(limit.isCrowdedOut("a")).isTrue();
        assertThat(limit.isCrowdedOut("large")).isFalse();

        take("b", 1, 4);
        assertThat(limit.isCrowdedOut("a")).isFalse();
        assertThat(limit.isCrowdedOut("new")).isFalse();
    }

    @Test
    void aClientWithFewUsesPassesWithoutEndingAny() {
        fill("a", 1);

        assertThat(take("a", 2, 1)).isTrue();
        assertThat(take("b", 1, 4)).isTrue();
        assertThat(take("a", 1, 1)).isFalse();
        assertThat(ended).isEmpty();
    }

    @Test
    void anotherKindOfTheSameClientGetsAPartOfTheReserveAndEndsNothing() {
        fill("a", 1);

        int taken = 0;
        while (limit.use(List.of("a", 1), "another kind", null).take(1)) {
            taken++;
        }

        assertThat(taken).isEqualTo(MAX / 16);
        assertThat(ended).isEmpty();
    }

    @Test
    void theNewestUsesOfTheLargestClientEndWhenTheReserveIsNotEnough() {
        take("a", 1, 20);
        for (String use : List.of("oldest", "older", "newest")) {
            limit.use(List.of("a", 2), () -> ended.add(use)).take(20);
        }

        assertThat(take("b", 1, 15)).isTrue();

        assertThat(ended).containsExactly("newest");
        assertThat(limit.used()).isEqualTo(75);
    }

    @Test
    void clientsWithSimilarLoadsDoNotEndEachOthersUses() {
        take("a", 1, 50);
        take("b", 1, 30);

        assertThat(take("a", 1, 1)).isFalse();
        assertThat(take("b", 1, 1)).isFalse();
        assertThat(ended).isEmpty();
    }

    @Test
    void moreConnectionsDoNotGiveANameALargerShare() {
        for (int connection = 0; connection < MAX; connection++) {
            take("a", connection, 1);
        }

        assertThat(take("a", MAX, 1)).isFalse();
        assertThat(fill("b", 1)).isGreaterThan(MAX / 4);
        assertThat(ended).allMatch(client -> client.startsWith("a"));
    }

    @Test
    void aSecondGreedyClientLeavesAPartOfTheReserveIfNothingCanBeEnded() {
        limit.use(List.of("a", 1), null).take(MAX);

        assertThat(fill("b", 1)).isEqualTo(MAX / 16);
        assertThat(take("c", 1, 1)).isTrue();
    }

    @Test
    void aClientWhoseUseHasEndedCannotTakeTheRoomAgain() {
        take("a", 1, MAX - 20);
        limit.use(List.of("a", 1), () -> assertThat(take("a", 1, 20)).isFalse()).take(20);

        assertThat(take("b", 1, 20)).isTrue();
    }

    @Test
    void theSumIsRightAndWithinTheReserveAfterAnyOrderOfEvents() {
        var random = new Random(1);
        List<SharedLimit.Use> uses = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            uses.add(limit.use(List.of(i % 7 / 5, i % 3), i % 5 == 0 ? null : () -> ended.add("one")));
        }
        for (int i = 0; i < 20_000; i++) {
            SharedLimit.Use use = uses.get(random.nextInt(uses.size()));
            if (random.nextInt(3) == 0) {
                use.giveBack(random.nextLong(use.amount() + 1));
            } else {
                use.take(random.nextInt(12));
            }
            assertThat(limit.used()).isEqualTo(uses.stream().mapToLong(SharedLimit.Use::amount).sum())
                    .isLessThanOrEqualTo(SharedLimit.withReserve(MAX));
        }
        assertThat(ended).isNotEmpty();
    }
}
