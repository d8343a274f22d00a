package dev.synod.member;

import static dev.synod.member.Cluster.MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.member.ClientUsage.Report;
import dev.synod.paxos.Options;
import dev.synod.state.Command;
import dev.synod.state.Label;
import dev.synod.state.LockMode;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.Session;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UsageTest {
    private static final Bytes HASH = Bytes.of(new byte[32]);
    private static final int HOUR = 3_600_000;

    private final Cluster cluster = new Cluster(3);
    private Cluster.Node leader = cluster.leader();

    /** Nobody renews this session. */
    private long open(String identity, int ttlMillis) {
        return ((Reply.Attached) leader.reply(new Command.OpenSession(ttlMillis, identity, List.of(), HASH)))
                .session();
    }

    private Reply acquire(long session, String lock) {
        return leader.reply(
                new Command.AcquireLock(Request.unremembered(session), lock, "o", LockMode.EXCLUSIVE, 1,
                        true));
    }

    private List<Report> reports(Cluster.Node node) {
        return node.member.part(Usage.class).report(cluster.now);
    }

    private Report report(Cluster.Node node, String client) {
        return reports(node).stream().filter(it -> it.client().equals(client)).findAny().orElseThrow();
    }

    @Test
    void aLockThatChangesHandsIsCountedForItsHolderAndItsWaiter() {
        long orders = open("orders-0", HOUR);
        long billing = open("billing-1", HOUR);
        acquire(orders, "n/a");
        acquire(billing, "n/a");
        cluster.pass(2_000);
        acquire(orders, "n/b");
        assertThat(report(leader, "orders").locks()).isEqualTo(2);
        assertThat(report(leader, "orders").oldestGrantNanos()).isBetween(2_000 * MILLIS, 2_100 * MILLIS);
        assertThat(report(leader, "billing").waiters()).isEqualTo(1);

        leader.reply(new Command.ReleaseLock(Request.unremembered(orders), "n/a", "o", 0));
        assertThat(report(leader, "orders").oldestGrantNanos()).isLessThan(100 * MILLIS);
        assertThat(report(leader, "orders").waits()).containsExactly(2L, 0L, 0L, 0L, 0L, 0L, 0L, 0L, 0L);
        Report waited = report(leader, "billing");
        assertThat(List.of(waited.locks(), waited.waiters())).containsExactly(1, 0);
        assertThat(waited.waits()).containsExactly(0L, 0L, 0L, 0L, 0L, 1L, 0L, 0L, 0L);
        assertThat(waited.waitedNanos()).isBetween(2e9, 2.1e9);
    }

    @Test
    void theLocksOfGroupsAreNeitherCountedNorAmongTheHandovers() {
        String shard = "n/_synod-group/orders/shard-4-0";
        long owner = open("orders-0", HOUR);
        acquire(owner, shard);
        acquire(open("orders-1", HOUR), shard);
        acquire(open("orders-2", HOUR), shard);
        cluster.pass(2_000);
        leader.reply(new Command.ReleaseLock(Request.unremembered(owner), shard, "o", 0));
        cluster.pass(2_000);
        Report applied = report(leader, "orders");
        leader.member.part(Usage.class).restored(leader.member.state());

        assertThat(leader.member.state().lock(shard).queue()).hasSize(1);
        assertThat(List.of(applied, report(leader, "orders"))).allSatisfy(report -> {
            assertThat(List.of(report.locks(), report.waiters())).containsOnly(0);
            assertThat(report.oldestGrantNanos()).isZero();
            assertThat(report.waits()).containsOnly(0L);
        });
        assertThat(leader.member.part(Handovers.class).recent()).isEmpty();
    }

    @Test
    void anExpiredSessionIsCountedOnceAndLeavesNothing() {
        long holder = open("orders-0", HOUR);
        long dying = open("billing-0", 1_000);
        acquire(holder, "n/a");
        acquire(dying, "n/a");
        acquire(dying, "n/b");
        leader.reply(new Command.Campaign(Request.unremembered(dying), "n/e", "c", HASH));
        assertThat(report(leader, "billing").leaderships()).isEqualTo(1);
        cluster.pass(3_000);
        Report gone = report(leader, "billing");
        assertThat(List.of(gone.sessions(), gone.locks(), gone.waiters(), gone.leaderships()))
                .containsOnly(0);
        assertThat(gone.expired()).isEqualTo(1);
        assertThat(report(cluster.follower(), "billing").expired()).isZero();
    }

    @Test
    void onlyTheLeaderReportsAndTheNextOneKnowsTheAgesAndTheWaitingTimes() {
        long orders = open("orders-0", HOUR);
        acquire(orders, "n/a");
        acquire(open("billing-0", HOUR), "n/a");
        cluster.pass(10_000);
        Cluster.Node next = cluster.follower();
        assertThat(report(next, "orders").locks()).isZero();
        leader.step(new MemberEvent.TransferTo(cluster.nextId(), next.uuid));
        cluster.await(next.member::established);
        leader = next;
        assertThat(report(next, "orders").oldestGrantNanos()).isGreaterThan(9_900 * MILLIS);
        leader.reply(new Command.ReleaseLock(Request.unremembered(orders), "n/a", "o", 0));
        assertThat(report(next, "billing").waitedNanos()).isGreaterThan(9.9e9);
    }

    @Test
    void afterARestartTheAgeOfAnEarlierGrantIsOnlyALowerBound() {
        long session = open("orders-0", HOUR);
        long before = ((Reply.Granted) acquire(session, "n/a")).token();
        cluster.pass(500);
        assertThat(leader.member.part(Usage.class).age(session, before, cluster.now).exact()).isTrue();
        cluster.restart(MemberOptions.of(Options.DEFAULT));
        leader = cluster.leader();
        cluster.pass(500);
        long after = ((Reply.Granted) acquire(session, "n/b")).token();
        Usage usage = leader.member.part(Usage.class);
        assertThat(usage.age(session, before, cluster.now).exact()).isFalse();
        assertThat(usage.age(session, after, cluster.now).exact()).isTrue();
        assertThat(report(leader, "orders").waits().getFirst()).as("grants since the restart").isEqualTo(1);
    }

    @Test
    void theFiguresFromASnapshotAreThoseFromTheEvents() {
        long session = open("orders-0", HOUR);
        acquire(session, "n/a");
        acquire(open("billing-0", HOUR), "n/a");
        leader.reply(new Command.Campaign(Request.unremembered(session), "n/e", "c", HASH));
        cluster.pass(500);
        List<Report> fromEvents = reports(leader);
        leader.member.part(Usage.class).restored(leader.member.state());
        assertThat(reports(leader)).isEqualTo(fromEvents);
    }

    @Test
    void furtherClientsAreCountedTogetherUntilOthersHaveBeenGoneForLong() {
        for (int i = 0; i < Usage.CLIENTS_MAX + 7; i++) {
            open("app" + i, 10_000);
        }
        assertThat(reports(leader)).hasSize(Usage.CLIENTS_MAX + 1);
        assertThat(report(leader, "other").sessions()).isEqualTo(7);
        cluster.pass(20_000);
        open("early", HOUR);
        cluster.pass(Usage.IDLE_NANOS / MILLIS / 2);
        cluster.pass(Usage.IDLE_NANOS / MILLIS / 2);
        open("late", HOUR);
        assertThat(reports(leader)).extracting(Report::client).containsExactly("late", "other");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders-7d9f8b6c5d-x2k4p | orders
            orders-12               | orders
            report-29012345-x2k4p   | report
            log-agent-x2k4p         | log-agent
            my-queue                | my-queue
            laptop/4711             | laptop
            a"} 1                   | a
            ''                      | other""")
    void allPodsOfAnApplicationHaveOneName(String identity, String name) {
        assertThat(ClientUsage.nameOf(new Session(1, HOUR, identity, List.of(), HASH, 1, 0))).isEqualTo(name);
    }

    @Test
    void theLabelOfASessionReplacesItsIdentity() {
        var session = new Session(1, HOUR, "orders-0", List.of(new Label("client", "shard-3")), HASH, 1, 0);
        assertThat(ClientUsage.nameOf(session)).isEqualTo("shard-3");
    }
}
