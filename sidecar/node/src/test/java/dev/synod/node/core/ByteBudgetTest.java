package dev.synod.node.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ByteBudgetTest {
    private final ByteBudget.Share one = new ByteBudget.Share();
    private final ByteBudget.Share other = new ByteBudget.Share();
    private final ByteBudget.Share third = new ByteBudget.Share();

    @Test
    void anEmptyBudgetAcceptsAnySize() {
        assertThat(ByteBudget.of(100).has(one, 1_000)).isTrue();
    }

    @Test
    void aSmallerActionDoesNotPassOneThatWaits() {
        var budget = ByteBudget.of(100);
        List<String> served = new ArrayList<>();
        budget.take(one, 80);
        budget.await(other, 70, () -> {
            budget.take(other, 70);
            served.add("large");
        });
        assertThat(budget.has(third, 10)).isFalse();
        budget.await(third, 10, () -> served.add("small"));

        budget.giveBack(one, 20);
        assertThat(served).isEmpty();
        budget.giveBack(one, 60);
        assertThat(served).containsExactly("large", "small");
        assertThat(budget.bytes()).isEqualTo(70);
    }

    @Test
    void onlySmallSizesUseTheReserve() {
        var budget = ByteBudget.of(100).withReserve(20, 5);
        budget.take(one, 80);
        budget.await(other, 6, () -> {});
        assertThat(budget.has(third, 5)).isTrue();
        assertThat(budget.has(third, 6)).isFalse();
        assertThat(budget.has(third, ByteBudget.UNKNOWN)).isFalse();
    }

    @Test
    void oneConnectionGetsHalfOfAFairBudget() {
        var budget = ByteBudget.fair(100);
        while (budget.has(one, 1)) {
            budget.take(one, 1);
        }
        assertThat(one.bytes()).isEqualTo(50);
        assertThat(budget.has(other, 50)).isTrue();
    }

    @Test
    void aCancelledActionLeavesTheMemoryToLaterOnes() {
        var budget = ByteBudget.fair(100);
        List<String> served = new ArrayList<>();
        budget.take(one, 70);
        ByteBudget.Waiter cancelled = budget.await(other, 70, () -> served.add("cancelled"));
        budget.await(third, 10, () -> served.add("later"));
        assertThat(budget.isShort()).isTrue();

        budget.cancel(cancelled);
        assertThat(served).containsExactly("later");
        assertThat(budget.isShort()).isFalse();
    }

    /** Whether it has to at one of many checks, although it makes progress just before each. */
    private static boolean mustMakeWay(ByteBudget budget, ByteBudget.Share share) {
        return IntStream.range(0, ByteBudget.STALL_CHECKS).anyMatch(check -> {
            share.progress();
            return budget.mustMakeWay(share, System.nanoTime(), 0);
        });
    }

    @Test
    void aConnectionThatFinishesNothingMakesWayOnlyForAMuchSmallerOne() {
        var budget = ByteBudget.of(100);
        budget.take(one, 100);
        budget.await(other, 51, () -> {});
        assertThat(mustMakeWay(budget, one)).isFalse();

        budget.await(third, 50, () -> {});

        assertThat(mustMakeWay(budget, one)).isTrue();
    }
}
