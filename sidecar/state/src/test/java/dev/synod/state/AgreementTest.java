package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import org.junit.jupiter.api.Test;

/** The values that members agree on: the level of the data formats, and the size of the state. */
final class AgreementTest {
    private static final long SMALL = 1 << 20;

    private final Machine machine = new Machine();

    private void agree(int level, long stateBytes) {
        StateMachine state = machine.state;
        state.apply(
                new Entry(state.appliedIndex() + 1, Ballot.BOTTOM, new Payload.Agreement(level, stateBytes)));
    }

    private Reply put(String key, int bytes) {
        return machine
                .apply(Command.Commit.of(Request.NONE, new Operation.Put(key, Bytes.of(new byte[bytes]))));
    }

    @Test
    void aSizeBelowTheCurrentUseOnlyStopsGrowth() {
        long session = machine.open();
        machine.lock(session, "lock", "me");
        for (int i = 0; i < 4; i++) {
            assertThat(put("key" + i, 500_000)).isInstanceOf(Reply.Committed.class);
        }
        agree(2, SMALL);
        assertThat(machine.state.bytesMax()).isEqualTo(SMALL).isLessThan(machine.state.bytes());
        assertThat(put("more", 1)).isInstanceOfSatisfying(Reply.Refused.class, refused -> {
            assertThat(refused.reason()).isEqualTo(Refusal.STATE_QUOTA);
            assertThat(refused.current()).isEqualTo(SMALL);
        });

        assertThat(machine.release(session, "lock", "me")).isEqualTo(new Reply.Done(true));
        for (int i = 0; i < 4; i++) {
            machine.delete("key" + i);
        }
        machine.apply(new Command.Compact(machine.state.revision()));
        assertThat(put("more", 1)).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void levelAndSizeComeBackFromASnapshot() {
        put("key", 10);
        assertThat(Machine.restored(Machine.streamOf(machine.state)).level()).isEqualTo(Level.FIRST);
        agree(2, 4 * Limits.STATE_BYTES_MAX);
        StateMachine restored = Machine.restored(Machine.streamOf(machine.state));
        assertThat(restored.level()).isEqualTo(2);
        assertThat(restored.bytesMax()).isEqualTo(4 * Limits.STATE_BYTES_MAX);
        assertThat(restored.digest()).isEqualTo(machine.state.digest());
    }

    @Test
    void aLevelIsNeverLowered() {
        agree(2, Limits.STATE_BYTES_MAX);
        agree(1, Limits.STATE_BYTES_MAX);
        assertThat(machine.state.level()).isEqualTo(2);
    }

    @Test
    void aStateOfALaterLevelIsSoundAndSaysWhatToInstall() {
        agree(Level.KNOWN, Limits.STATE_BYTES_MAX);
        byte[] stream = Machine.streamOf(machine.state);
        stream[levelAt(stream)]++;
        assertThatThrownBy(() -> Machine.restored(stream))
                .isInstanceOfSatisfying(MalformedException.class,
                        e -> assertThat(e.isOfLaterRelease()).isTrue())
                .hasMessageContainingAll("level " + (Level.KNOWN + 1), "install the release");
    }

    /** The header comes first, after the length of its frame and its type. */
    private static int levelAt(byte[] stream) {
        int at = Integer.BYTES + 1;
        assertThat(stream[at]).isEqualTo((byte) Level.KNOWN);
        return at;
    }
}
