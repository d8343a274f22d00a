package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Options;
import dev.synod.state.Command;
import org.junit.jupiter.api.Test;

/** Checks the sessions of a member that catches up by a snapshot. */
final class AttachmentsTest {
    private final Cluster cluster = new Cluster(3, frequentSnapshots());
    private final Cluster.Node leader = cluster.leader();
    private final Cluster.Node behind = cluster.follower();

    private static MemberOptions frequentSnapshots() {
        MemberOptions d = MemberOptions.of(Options.DEFAULT);
        return new MemberOptions(d.paxos(), d.driftPerMille(), d.marginNanos(), d.renewalNanosMax(), 20,
                d.snapshotBytes(), 5, d.keepBytes(), 16, 30, d.historyNanos(), d.waitingMax(),
                d.waitingBytesMax(), d.bookmarkNanos(), 60_000 * Cluster.MILLIS, d.levelMin(),
                d.levelMax(), d.levelAfterNanos(), d.stateBytes());
    }

    private void beginToRestore() {
        for (int i = 0; i < 85; i++) {
            leader.reply(new Command.LeaderEstablished(Ballot.BOTTOM));
        }
        behind.restoreNanos = 500 * Cluster.MILLIS;
        cluster.heal(behind);
        cluster.await(behind.member::restoring);
    }

    @Test
    void aSessionThatIsNewerThanTheSnapshotStaysActive() {
        cluster.cut(behind);
        beginToRestore();
        long session = behind.open(60_000);
        assertThat(behind.member.restoring()).isTrue();

        cluster.await(() -> behind.member.state().session(session) != null);

        assertThat(behind.statuses(session)).containsExactly(SessionStatus.ACTIVE);
    }

    @Test
    void aSessionThatEndedBeforeTheSnapshotIsReportedAsExpired() {
        long session = behind.open(60_000);
        cluster.cut(behind);
        leader.reply(new Command.CloseSession(session));
        beginToRestore();

        cluster.await(() -> !behind.member.restoring());

        assertThat(behind.statuses(session)).endsWith(SessionStatus.EXPIRED);
    }
}
