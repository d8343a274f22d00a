package dev.synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogTest {
    private static final Ballot BALLOT = new Ballot(0, 1, 1);
    private static final Options OPTIONS = Options.DEFAULT.withTinyLogBlocks();

    private static Entry entry(long index) {
        return new Entry(index, BALLOT, new Payload.Command(Bytes.of(new byte[(int) (index % 7)])));
    }

    private static Log filled(long base, int count) {
        Log log = new Log(base, List.of(), OPTIONS);
        for (int i = 1; i <= count; i++) {
            log.append(entry(base + i));
        }
        log.packUpTo(base + count / 2);
        return log;
    }

    private static List<Long> indexes(List<Entry> entries) {
        return entries.stream().map(Entry::index).toList();
    }

    @Test
    void anEmptyLogEndsWhereItBegins() {
        Log log = new Log(7, List.of(), OPTIONS);
        assertThat(log.base()).isEqualTo(7);
        assertThat(log.last()).isEqualTo(7);
        assertThat(log.holds(7)).isFalse();
        assertThat(log.holds(8)).isFalse();
        assertThat(log.endsInStopSign()).isFalse();
        assertThat(log.weightBytes()).isZero();
    }

    private static Entry randomEntry(long index, SeededRandom random) {
        var ballot = new Ballot(random.below(3) << 28, 1L << random.below(62), 1 << random.below(30));
        byte[] body = new byte[random.below(4) == 0 ? 0 : random.below(100)];
        for (int i = 0; i < body.length; i++) {
            body[i] = (byte) random.below(256);
        }
        return new Entry(index, ballot, random.below(8) == 0
                ? new Payload.Agreement(1, index)
                : new Payload.Command(Bytes.of(body)));
    }

    @Test
    void entriesAreFoundAsTheyWereAppendedHoweverTheyArePackedAndDropped() {
        Log log = new Log(0, List.of(), OPTIONS);
        List<Entry> naive = new ArrayList<>();
        SeededRandom random = new SeededRandom(1);
        long base = 0;
        for (int round = 0; round < 20_000; round++) {
            int roll = random.below(100);
            if (roll < 70) {
                Entry next = randomEntry(base + naive.size() + 1, random);
                log.append(next);
                naive.add(next);
            } else if (roll < 82) {
                log.packUpTo(base + random.below(naive.size() + 2));
            } else if (roll < 87) {
                int drop = random.below(naive.size() + 1);
                base += drop;
                log.dropUpTo(base);
                naive.subList(0, drop).clear();
            } else if (roll < 97) {
                int keep = naive.size() - random.below(Math.min(6, naive.size()) + 1);
                log.truncate(base + keep);
                naive.subList(keep, naive.size()).clear();
            } else if (roll < 99) {
                Log original = log;
                log = original.copy();
                original.restartAfter(0); // overwrites its blocks
            } else {
                base = random.below(1_000);
                log.restartAfter(base);
                naive.clear();
            }
            assertThat(log.base()).isEqualTo(base);
            assertThat(log.weightBytes()).isEqualTo(naive.stream().mapToLong(Entry::weightBytes).sum());
            assertThat(log.slice(base + 1, log.last(), Integer.MAX_VALUE)).isEqualTo(naive);
        }
    }

    @Test
    void anEntryThatWasReadStaysTheSameWhenItsBlockIsUsedAgain() {
        Log log = new Log(0, List.of(), OPTIONS);
        var first = new Entry(1, BALLOT, new Payload.Command(Bytes.of(new byte[] {1, 2, 3})));
        log.append(first);
        log.packUpTo(1);
        Entry read = log.get(1);
        write(log, 100, 0);
        write(log, 100, 0);
        assertThat(read).isEqualTo(first).isNotSameAs(first);
    }

    @Test
    void onlyEntriesThatAreNotPackedAreKeptAsObjects() {
        Log log = filled(0, 20);
        assertThat(log.entriesInRing()).isEqualTo(10);
        assertThat(log.get(11)).isSameAs(log.get(11));
        log.truncate(15);
        assertThat(log.entriesInRing()).isEqualTo(5);
    }

    /** Appends and packs entries, and then keeps only the last {@code kept}, as after a snapshot. */
    private static void write(Log log, int count, int kept) {
        for (int i = 0; i < count; i++) {
            log.append(new Entry(log.last() + 1, BALLOT, new Payload.Command(Bytes.of(new byte[200]))));
            log.packUpTo(log.last());
        }
        log.dropUpTo(log.last() - kept);
    }

    @Test
    void blocksAreUsedAgainAndGivenUpWhenTheLogStaysShort() {
        Log log = new Log(0, List.of(), OPTIONS);
        write(log, 1_000, 0);
        long needed = log.blockBytes();
        assertThat(needed).isBetween(1_000 * 200L, 1_000L * (200 + Entry.OVERHEAD_BYTES));
        for (int count : new int[] {750, 1_000, 800}) {
            write(log, count, 0);
            assertThat(log.blockBytes()).isBetween(needed, needed + 2L * OPTIONS.logBlockBytes());
        }
        write(log, 10, 0);
        assertThat(log.blockBytes()).isLessThan(needed / 10);
    }

    @Test
    void freeBlocksAndEntriesTogetherStayWithinTheLimitOfTheLog() {
        Log log = new Log(0, List.of(), OPTIONS.withLogBytesMax(250_000));
        write(log, 1_000, 0);
        log.append(new Entry(1_001, BALLOT, new Payload.Command(Bytes.of(new byte[200_000]))));
        assertThat(log.blockBytes() + log.weightBytes()).isBetween(240_000L, 250_000L);
    }

    @Test
    void anEntryIsAppendedOnlyRightAfterTheLast() {
        Log log = filled(0, 3);
        assertThatThrownBy(() -> log.append(entry(3))).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> log.append(entry(5))).isInstanceOf(InvariantViolation.class);
        assertThat(log.last()).isEqualTo(3);
    }

    @Test
    void missingEntriesCannotBeRead() {
        Log log = filled(5, 3);
        assertThatThrownBy(() -> log.get(5)).isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("I2");
        assertThatThrownBy(() -> log.get(9)).isInstanceOf(InvariantViolation.class);
        assertThat(log.get(6).index()).isEqualTo(6);
    }

    @Test
    void truncationKeepsUpToTheIndexGivenAndNeverReachesBelowTheBase() {
        Log log = filled(5, 5);
        log.truncate(8);
        assertThat(log.last()).isEqualTo(8);
        log.truncate(8);
        log.truncate(5);
        assertThat(log.last()).isEqualTo(5);
        assertThatThrownBy(() -> log.truncate(4)).isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("I6");
        assertThatThrownBy(() -> log.truncate(6)).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void theBeginningMayGoUpToTheLastEntryAndNoFurther() {
        Log log = filled(0, 5);
        log.dropUpTo(2);
        log.dropUpTo(1);
        assertThat(log.base()).isEqualTo(2);
        log.dropUpTo(5);
        assertThat(log.base()).isEqualTo(5);
        assertThat(log.last()).isEqualTo(5);
        assertThat(log.weightBytes()).isZero();
        assertThatThrownBy(() -> log.dropUpTo(6)).isInstanceOf(InvariantViolation.class);
    }

    @Test
    void afterASnapshotIsInstalledTheLogStartsBehindIt() {
        Log log = filled(0, 40);
        log.restartAfter(100);
        assertThat(log.entriesInRing()).isZero();
        assertThat(log.base()).isEqualTo(100);
        assertThat(log.last()).isEqualTo(100);
        log.append(entry(101));
        assertThat(log.get(101).index()).isEqualTo(101);
        assertThat(log.weightBytes()).isEqualTo(entry(101).weightBytes());
    }

    @Test
    void aSliceHoldsAsMuchAsFitsAndAtLeastOneEntry() {
        Log log = filled(0, 10);
        assertThat(indexes(log.slice(3, 6, Integer.MAX_VALUE))).containsExactly(3L, 4L, 5L, 6L);
        assertThat(indexes(log.slice(3, 6, 1))).containsExactly(3L);
        int two = entry(3).weightBytes() + entry(4).weightBytes();
        assertThat(indexes(log.slice(3, 6, two))).containsExactly(3L, 4L);
        assertThat(indexes(log.slice(3, 6, two - 1))).containsExactly(3L);
        assertThat(log.slice(7, 6, 100)).isEmpty();
    }

    @Test
    void weightIsCountedFromAnIndexToTheEnd() {
        Log log = filled(5, 5);
        assertThat(log.weightBytesFrom(9)).isEqualTo(entry(9).weightBytes() + entry(10).weightBytes());
        assertThat(log.weightBytesFrom(0)).isEqualTo(log.weightBytes());
        assertThat(log.weightBytesFrom(11)).isZero();
    }

    @Test
    void aLogEndsInAStopSignOnlyWhenItIsTheLastEntry() {
        Log log = filled(0, 2);
        Configuration first = Configuration.initial(List.of(ScriptedGroup.uuid("1")), List.of("m1"));
        Configuration next = first.nextEpoch(List.of(ScriptedGroup.uuid("1")));
        log.append(new Entry(3, BALLOT, new Payload.StopSign(next)));
        assertThat(log.endsInStopSign()).isTrue();
        log.append(entry(4));
        assertThat(log.endsInStopSign()).isFalse();
        log.truncate(3);
        assertThat(log.endsInStopSign()).isTrue();
        log.dropUpTo(3);
        assertThat(log.endsInStopSign()).isFalse();
    }

    @Test
    void aCopySharesNothing() {
        Log log = filled(0, 20);
        Log copy = log.copy();
        assertThat(copy.fingerprint(1)).isEqualTo(log.fingerprint(1));
        log.truncate(10);
        log.append(entry(11));
        log.dropUpTo(5);
        assertThat(copy.base()).isZero();
        assertThat(copy.last()).isEqualTo(20);
        assertThat(copy.get(15).index()).isEqualTo(15);
        assertThat(copy.fingerprint(1)).isNotEqualTo(log.fingerprint(1));
    }

    @Test
    void theBaseIsComputedFromTheEntriesAndBytesToKeep() {
        Log log = new Log(10, List.of(), OPTIONS);
        for (int bytes : new int[] {952, 952, 9_952, 952, 952, 952}) {
            log.append(new Entry(log.last() + 1, BALLOT, new Payload.Command(Bytes.of(new byte[bytes]))));
        }
        assertThat(log.weightBytes()).isEqualTo(15_000);
        assertThat(log.baseKeeping(16, 100, 15_000)).isEqualTo(10);
        assertThat(log.baseKeeping(16, 2, 15_000)).isEqualTo(14);
        assertThat(log.baseKeeping(16, 100, 14_999)).isEqualTo(11);
        assertThat(log.baseKeeping(16, 100, 12_999)).isEqualTo(13);
        assertThat(log.baseKeeping(16, 100, 999)).isEqualTo(16);
        assertThat(log.baseKeeping(15, 0, 15_000)).isEqualTo(15);
        assertThat(log.baseKeeping(12, 100, 1_000)).isEqualTo(11);
    }

    @Test
    void aRingThatABurstMadeLargeShrinksAgain() {
        Log log = filled(0, 10_000);
        assertThat(log.capacity()).isGreaterThanOrEqualTo(5_000);
        log.dropUpTo(9_990);
        assertThat(log.capacity()).isLessThan(2_000);
        assertThat(indexes(log.slice(9_991, 10_000, Integer.MAX_VALUE))).hasSize(10);
        Log cut = filled(0, 10_000);
        cut.truncate(3);
        assertThat(cut.capacity()).isLessThan(2_000);
        assertThat(cut.get(3).index()).isEqualTo(3);
    }
}
