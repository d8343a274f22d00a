package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.member.MemberEffects.WatchNotice;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Limits;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** What watches get from a command that deletes more keys than a message may have. */
final class LargeDeletionTest {
    private final Cluster cluster = new Cluster(1);
    private final Cluster.Node node = cluster.leader();

    @Test
    void aWatchOfTooManyKeysEndsAndAWatchOfFewerGetsAllDeletions() {
        put("few/", 4);
        put("many/", 420);
        long all = node.watch(new WatchTarget.Values(KeyRange.ALL, 0));
        long few = node.watch(new WatchTarget.Values(KeyRange.prefix("few/"), 0));
        cluster.await(() -> node.watched.size() >= 2);

        node.reply(Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.ALL)));
        long revision = node.member.state().revision();
        long resumed = node.watch(new WatchTarget.Values(KeyRange.ALL, revision));

        cluster.await(
                () -> node.watched.contains(new WatchNotice.Ended(resumed, Failure.COMPACTED, revision)));
        assertThat(node.watched).contains(new WatchNotice.Ended(all, Failure.COMPACTED, revision));
        assertThat(node.watched).filteredOn(WatchNotice.Changes.class::isInstance).singleElement()
                .isInstanceOfSatisfying(WatchNotice.Changes.class, changes -> {
                    assertThat(changes.id()).isEqualTo(few);
                    assertThat(changes.events()).hasSize(4 * Limits.OPERATIONS_MAX);
                });
    }

    private void put(String prefix, int commits) {
        for (int commit = 0; commit < commits; commit++) {
            int first = commit * Limits.OPERATIONS_MAX;
            var puts = new Operation[Limits.OPERATIONS_MAX];
            Arrays.setAll(puts, i -> new Operation.Put(prefix + (first + i), Bytes.EMPTY));
            node.reply(Command.Commit.of(Request.NONE, puts));
        }
    }
}
