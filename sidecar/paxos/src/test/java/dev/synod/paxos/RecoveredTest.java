package dev.synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A volume may contain a longer log than its member keeps in memory. */
final class RecoveredTest {
    private static final Ballot BALLOT = new Ballot(0, 1, 1);
    private static final UUID SELF = new UUID(1, 1);
    private static final long WEIGHT = new Entry(1, BALLOT, new Payload.Command(Bytes.of(new byte[952])))
            .weightBytes();

    private static Recovered recovered(boolean withSnapshot) {
        Configuration configuration = Configuration.initial(List.of(SELF), List.of("m"));
        List<Entry> log = new ArrayList<>();
        for (int index = 11; index <= 50; index++) {
            log.add(new Entry(index, BALLOT, new Payload.Command(Bytes.of(new byte[952]))));
        }
        Snapshot snapshot = new Snapshot(
                new SnapshotRef(40, 1, Bytes.of(new byte[32])), configuration, Seal.NONE);
        return new Recovered(new UUID(7, 7), SELF, 1, 1, true, BALLOT, BALLOT, Seal.NONE, configuration,
                withSnapshot ? 40 : 10, withSnapshot ? snapshot : null, 10, log, 45, null, null);
    }

    @Test
    void theBytesKeptBehindTheSnapshotAreLimited() {
        Recovered kept = recovered(true).keeping(1_000, 5 * WEIGHT);
        assertThat(kept.base()).isEqualTo(35);
        assertThat(kept.log()).hasSize(15).first().extracting(Entry::index).isEqualTo(36L);
        assertThat(kept.last()).isEqualTo(50);
        assertThat(kept.decided()).isEqualTo(45);
        Replica replica = new Replica(kept, Options.DEFAULT, new SeededRandom(1), 1);
        assertThat(replica.base()).isEqualTo(35);
        assertThat(replica.entry(36).index()).isEqualTo(36);
    }

    @Test
    void allEntriesAfterTheSnapshotAreKept() {
        assertThat(recovered(true).keeping(0, 0).base()).isEqualTo(40);
        assertThat(recovered(true).keeping(1_000, Long.MAX_VALUE).base()).isEqualTo(10);
        assertThat(recovered(false).keeping(0, 0).base()).isEqualTo(10);
    }

    @Test
    void withoutItsLogItStillSaysWhoseVolumeItIs() {
        Recovered bare = recovered(true).withoutLog();
        assertThat(bare.log()).isEmpty();
        assertThat(bare.last()).isEqualTo(50);
        assertThat(bare.member()).isEqualTo(SELF);
    }
}
