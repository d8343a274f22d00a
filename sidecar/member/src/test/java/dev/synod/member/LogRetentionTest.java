package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Options;
import dev.synod.state.Command;
import dev.synod.state.Level;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The log lies in memory: what it holds is bounded in bytes, whatever clients write. */
final class LogRetentionTest {
    private static final int VALUE_BYTES = 100_000;

    private final MemberOptions options = small();
    private final Cluster cluster = new Cluster(3, options);
    private long most;

    private static MemberOptions small() {
        MemberOptions d = MemberOptions.of(Options.DEFAULT);
        return new MemberOptions(d.paxos(), d.driftPerMille(), d.marginNanos(), d.renewalNanosMax(),
                d.snapshotEntries(), 1_000_000, d.keepEntries(), 500_000, d.digestEvery(),
                d.historyRevisions(), d.historyNanos(), d.waitingMax(), d.waitingBytesMax(),
                d.bookmarkNanos(),
                d.silenceNanos(), d.levelMin(), d.levelMax(), d.levelAfterNanos(), d.stateBytes());
    }

    private static Command put(int key) {
        return Command.Commit.of(Request.NONE, new Operation.Put("k" + key, Bytes.of(new byte[VALUE_BYTES])));
    }

    /** Writes values in bursts, and notes how much any member's log held at most. */
    private void write(int bursts) {
        Cluster.Node leader = cluster.leader();
        for (int burst = 0; burst < bursts; burst++) {
            List<Long> calls = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                calls.add(leader.submit(put(i % 3)));
            }
            for (long call : calls) {
                assertThat(leader.replyOf(call)).isInstanceOf(Reply.Committed.class);
                cluster.nodes.values()
                        .forEach(node -> most = Math.max(most, node.member.replica().logBytes()));
            }
        }
    }

    @Test
    void theLogBehindASnapshotIsLimitedInBytes() {
        write(4);
        cluster.pass(1_000);
        for (Cluster.Node node : cluster.nodes.values()) {
            assertThat(node.member.replica().logBytes())
                    .isLessThan(options.keepBytes() + options.snapshotBytes() + 2 * VALUE_BYTES);
        }
    }

    @Test
    void whileASnapshotIsBeingWrittenWritesWaitRatherThanFillTheMemory() {
        cluster.nodes.values().forEach(node -> node.snapshotNanos = 500 * Cluster.MILLIS);
        write(4);
        assertThat(most).isGreaterThan(options.logBytesMax() / 2);
        assertThat(most).isLessThanOrEqualTo(options.logBytesMax() + options.paxos().frameBytesMax());
    }

    @Test
    void theLimitOfTheLogIsTheSumOfItsParts() {
        assertThat(MemberOptions.DEFAULT.logBytesMax()).isEqualTo(16 << 20);
        assertThat(MemberOptions.DEFAULT.knowing(Level.KNOWN, 0, 1 << 30).logBytesMax()).isEqualTo(268 << 20);
        assertThat(options.logBytesMax()).isEqualTo(
                500_000 + 2 * 1_000_000 + options.paxos().windowBytes());
    }
}
