package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.state.Command;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GroupWatchTest {
    private final Cluster cluster = new Cluster(3);
    private final Cluster.Node leader = cluster.leader();

    private void put(String key) {
        leader.reply(Command.Commit.of(Request.NONE, new Operation.Put(key, Bytes.EMPTY)));
    }

    private List<Long> shownRevisions(long watch) {
        return leader.watched.stream().filter(notice -> notice.id() == watch)
                .filter(WatchNotice.Reset.class::isInstance)
                .map(notice -> ((WatchNotice.Reset) notice).revision())
                .toList();
    }

    @Test
    void manyWatchesGetFewerMessagesThanThereAreChangesButAlwaysTheLastState() {
        long watch = 0;
        for (int i = 0; i < 200; i++) {
            watch = leader.watch(new WatchTarget.OfGroup("n/orders"));
        }
        long last = watch;
        cluster.await(() -> leader.watched.size() >= 200);

        for (int i = 0; i < 20; i++) {
            put("n/_synod-group/orders/replica-" + i);
        }

        cluster.await(() -> shownRevisions(last).contains(leader.member.state().revision()));
        assertThat(shownRevisions(last)).hasSizeLessThan(5);
    }

    /** The number of views while 50 shards get an owner, one in every 20 ms. */
    private int viewsOfAMove(int shardCount) {
        long watch = leader.watch(new WatchTarget.OfGroup("n/g" + shardCount));
        long session = leader.open(600_000);
        for (int shard = 0; shard < 50; shard++) {
            leader.reply(new Command.AcquireLock(Request.unremembered(session),
                    "n/_synod-group/g%s/shard-%s-%s".formatted(shardCount, shardCount, shard), "o",
                    LockMode.EXCLUSIVE, 1, true));
            cluster.pass(20);
        }
        cluster.await(() -> shownRevisions(watch).contains(leader.member.state().revision()));
        return shownRevisions(watch).size();
    }

    @Test
    void aGroupWithManyShardsMergesMoreChangesThanASmallOne() {
        assertThat(viewsOfAMove(64)).isGreaterThan(45);
        assertThat(viewsOfAMove(1_024)).isLessThan(25);
    }

    @Test
    void theWatchesOfAGroupShowTheSameStatesWheneverTheyBegan() {
        List<Long> watches = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            watches.add(leader.watch(new WatchTarget.OfGroup("n/orders")));
            put("n/_synod-group/orders/replica-1");
        }
        cluster.pass(100);
        leader.watched.clear();
        for (int i = 0; i < 100; i++) {
            put("n/_synod-group/orders/replica-1");
        }

        assertThat(watches).map(this::shownRevisions).containsOnly(shownRevisions(watches.getFirst()));
    }

    @Test
    void aWatchIgnoresAGroupWhoseNameBeginsWithItsOwn() {
        long watch = leader.watch(new WatchTarget.OfGroup("n/orders"));
        cluster.await(() -> !leader.watched.isEmpty());

        put("n/_synod-group/orders/old/replica-1");
        put("n/_synod-group/orders/replica-1");

        cluster.await(() -> !shownRevisions(watch).isEmpty());
        assertThat(shownRevisions(watch)).containsExactly(leader.member.state().revision());
    }
}
