package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Limits;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateEvent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Work whose size a client chooses is spread over several steps, and none of it is lost. */
final class BoundedStepsTest {
    private final Cluster cluster = new Cluster(3);
    private final Cluster.Node leader = cluster.leader();

    private static Command puts(int commit) {
        var puts = new Operation[Limits.OPERATIONS_MAX];
        Arrays.setAll(puts, i -> new Operation.Put(key(commit * puts.length + i), Bytes.EMPTY));
        return Command.Commit.of(Request.NONE, puts);
    }

    private static String key(int number) {
        return "k" + (100_000 + number);
    }

    private List<Long> submitTogether(int count, IntFunction<Command> command) {
        List<Long> ids = IntStream.range(0, count).mapToObj(_ -> cluster.nextId()).toList();
        leader.step(IntStream.range(0, count)
                .mapToObj(i -> new MemberEvent.Submit(ids.get(i), command.apply(i), Cluster.TIMEOUT))
                .toArray(MemberEvent[]::new));
        return ids;
    }

    private static List<String> keys(List<WatchNotice> notices, long watch) {
        return notices.stream().filter(notice -> notice.id() == watch)
                .filter(WatchNotice.Changes.class::isInstance)
                .flatMap(notice -> ((WatchNotice.Changes) notice).events().stream())
                .map(event -> ((StateEvent.OfValue) event).key()).toList();
    }

    private static List<String> keys(int from, int end) {
        return IntStream.range(from, end).mapToObj(BoundedStepsTest::key).toList();
    }

    @Test
    void largeCommandsThatAreDecidedTogetherTakeSeveralStepsInWhichMembersStayReady() {
        Cluster.Node follower = cluster.follower();
        long revision = leader.member.state().revision() + 200;
        submitTogether(200, BoundedStepsTest::puts);

        cluster.await(() -> {
            assertThat(leader.member.ready() && follower.member.ready()).isTrue();
            return follower.member.state().revision() == revision;
        });

        assertThat(List.of(leader.stepEntriesMost, follower.stepEntriesMost)).allMatch(most -> most < 50);
    }

    @Test
    void aMemberThatStartsIsReadyOnlyWhenItHasAppliedItsLog() {
        cluster.restart(MemberOptions.DEFAULT,
                IntStream.range(0, 200).mapToObj(BoundedStepsTest::puts).toArray(Command[]::new));

        cluster.await(() -> cluster.nodes.values().stream()
                .anyMatch(node -> node.member.ready() && node.member.state().revision() > 1));

        assertThat(cluster.nodes.values()).anyMatch(node -> node.member.state().revision() == 201);
    }

    @Test
    void aLongHistoryIsCompactedInParts() {
        submitTogether(200, BoundedStepsTest::puts).forEach(leader::awaitAnswer);
        var compacted = new TreeSet<Long>();

        cluster.pass(MemberOptions.DEFAULT.historyNanos() / Cluster.MILLIS - 20_000);
        cluster.await(() -> {
            compacted.add(leader.member.state().compactedRevision());
            return compacted.last() == leader.member.state().revision();
        });

        assertThat(compacted).contains(33L, 65L, 97L);
    }

    @Test
    void smallCommandsWithManyWatchesTakeSeveralSteps() {
        IntStream.range(0, 500).forEach(_ -> leader.watch(new WatchTarget.Values(KeyRange.of("k"), 0)));
        cluster.await(() -> leader.watched.size() >= 500);

        submitTogether(100, _ -> Command.Commit.of(Request.NONE, new Operation.Put("k", Bytes.EMPTY)))
                .forEach(leader::awaitAnswer);

        assertThat(leader.stepEntriesMost).isLessThan(20);
        assertThat(leader.watched).filteredOn(WatchNotice.Changes.class::isInstance).hasSize(100 * 500);
    }

    @Test
    void theLeaderAdmitsOnlyAFewLargeReadsInOneStep() {
        submitTogether(20, BoundedStepsTest::puts).forEach(leader::awaitAnswer);
        long session = leader.open(60_000);
        long last = leader.member.replica().last();

        List<Long> ids = submitTogether(20, i -> Command.Commit.of(new Request(session, i + 1, 0),
                new Operation.Range(KeyRange.ALL, 0, false)));

        assertThat(leader.member.replica().last() - last).isBetween(1L, 10L);
        assertThat(ids).map(leader::replyOf).allMatch(Reply.Committed.class::isInstance);
    }

    @Test
    void historyIsReportedInPartsAndBeforeNewChanges() {
        submitTogether(10, BoundedStepsTest::puts).forEach(leader::awaitAnswer);
        leader.reportsAtOnce = false;
        long watch = leader.watch(new WatchTarget.Values(KeyRange.ALL, 1));
        cluster.await(() -> leader.watched.contains(new WatchNotice.Due(watch)));

        List<WatchNotice> notices = new ArrayList<>(leader.member.report(watch));
        assertThat(keys(notices, watch)).hasSize(256);
        leader.reply(puts(10));
        cluster.pass(2_000);
        assertThat(leader.watched).as("neither changes nor bookmarks").hasSize(2);
        while (notices.getLast() instanceof WatchNotice.Due) {
            notices.addAll(leader.member.report(watch));
        }
        leader.reply(puts(11));
        notices.addAll(leader.watched);

        assertThat(keys(notices, watch)).isEqualTo(keys(0, 12 * Limits.OPERATIONS_MAX));
    }

    @Test
    void aWatchOfALockGetsNoEventsThatItsFirstStateContains() {
        leader.reportsAtOnce = false;
        long watch = leader.watch(new WatchTarget.OfLock("l"));
        cluster.await(() -> !leader.watched.isEmpty());

        leader.reply(new Command.AcquireLock(new Request(leader.open(60_000), 1, 0), "l", "owner",
                LockMode.EXCLUSIVE, 1, false));

        assertThat(leader.watched).containsExactly(new WatchNotice.Due(watch));
        assertThat(leader.member.report(watch))
                .containsExactly(new WatchNotice.Started(watch, leader.member.state().revision()));
    }

    @Test
    void manyRangesThatCoverOneDeletionGetItOneAfterTheOther() {
        submitTogether(40, BoundedStepsTest::puts).forEach(leader::awaitAnswer);
        leader.reportsAtOnce = false;
        List<Long> watches = IntStream.range(0, 30)
                .mapToObj(i -> leader.watch(new WatchTarget.Values(new KeyRange(key(i), key(5_000 + i)), 0)))
                .toList();
        cluster.await(() -> leader.watched.size() >= watches.size());

        leader.reply(Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.ALL)));

        assertThat(leader.watched).filteredOn(WatchNotice.Changes.class::isInstance).hasSize(10);
        for (int i = 0; i < watches.size(); i++) {
            leader.watched.addAll(leader.member.report(watches.get(i)));
            assertThat(keys(leader.watched, watches.get(i))).isEqualTo(keys(i, 5_000 + i));
        }
    }
}
