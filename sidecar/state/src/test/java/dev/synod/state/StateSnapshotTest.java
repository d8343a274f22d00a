package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.bytes.SeededRandom;
import dev.synod.state.pages.PagePool;
import dev.synod.state.registry.StoreRegistry;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

final class StateSnapshotTest {
    private static final long SEED = Long.getLong("synod.seed", 1);
    private static final int RUNS = 20;
    private static final int COMMANDS = 400;

    @Test
    void twoReplicasFedTheSameCommandsAreEqualInRepliesEventsAndDigests() {
        for (long seed = SEED; seed < SEED + RUNS; seed++) {
            var commands = new RandomCommands(new SeededRandom(seed));
            var one = new StateMachine(Machine.CLUSTER, StoreRegistry.ALL);
            var other = new StateMachine(Machine.CLUSTER, StoreRegistry.ALL);
            for (int i = 1; i <= COMMANDS; i++) {
                Bytes frame = CommandCodec.encode(commands.next(one));
                assertThat(other.apply(i, frame)).isEqualTo(one.apply(i, frame));
                assertThat(other.digest()).isEqualTo(one.digest());
            }
            assertThat(Machine.streamOf(other)).isEqualTo(Machine.streamOf(one));
        }
    }

    @Test
    void aStateRestoredAtAnyPointIsEqualAndGoesOnEqually() {
        for (long seed = SEED; seed < SEED + RUNS; seed++) {
            var random = new SeededRandom(seed);
            var commands = new RandomCommands(random.child("commands"));
            var original = new StateMachine(Machine.CLUSTER, StoreRegistry.ALL);
            var replica = new StateMachine(Machine.CLUSTER, StoreRegistry.ALL);
            for (int i = 1; i <= COMMANDS; i++) {
                Bytes frame = CommandCodec.encode(commands.next(original));
                assertThat(replica.apply(i, frame)).isEqualTo(original.apply(i, frame));
                assertThat(replica.digest()).as("seed %d, command %d", seed, i).isEqualTo(original.digest());
                assertThat(replica.bytes()).isEqualTo(original.bytes());
                if (random.chance(0.1)) {
                    byte[] stream = Machine.streamOf(original);
                    replica = Machine.restored(stream);
                    assertThat(Machine.streamOf(replica)).isEqualTo(stream);
                    assertThat(replica.sessions()).isEqualTo(original.sessions());
                }
            }
        }
    }

    @Test
    void theCountedSizeIsThatOfTheSnapshotWithoutFraming() {
        Machine machine = busy(SEED);
        int content = Machine.contentOf(machine.state).length();
        assertThat(machine.state.bytes()).isBetween(content / 2L, (long) content);
    }

    @Test
    void aSnapshotIsOfTheMomentItWasTakenWhateverComesAfter() {
        Machine machine = busy(SEED);
        byte[] expected = Machine.streamOf(machine.state);
        StateSnapshot snapshot = machine.state.capture();
        var commands = new RandomCommands(new SeededRandom(SEED + 1));
        for (int i = 0; i < COMMANDS; i++) {
            machine.apply(commands.next(machine.state));
        }
        var stream = new ByteWriter(1_024);
        snapshot.writeTo(stream::writeBytes);
        assertThat(stream.toArray()).isEqualTo(expected);
        assertThat(Machine.restored(expected).digest()).isEqualTo(snapshot.digest());
        assertThatThrownBy(snapshot::next).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aLargeStateComesInChunksAndIsRestoredFromPiecesOfAnySize() {
        var machine = new Machine();
        for (int i = 0; i < 9; i++) {
            machine.commit(new Operation.Put("k" + i, Bytes.of(new byte[30_000 * i])));
        }
        StateSnapshot snapshot = machine.state.capture();
        int chunks = 0;
        var stream = new ByteWriter(1_024);
        while (snapshot.hasNext()) {
            stream.writeBytes(snapshot.next());
            chunks++;
        }
        assertThat(chunks).isBetween(6, 20);
        byte[] bytes = stream.toArray();
        var random = new SeededRandom(SEED);
        var restore = new Restore(StoreRegistry.ALL);
        for (int at = 0; at < bytes.length;) {
            int length = Math.min(1 + random.below(50_000), bytes.length - at);
            restore.accept(bytes, at, length);
            at += length;
        }
        assertThat(restore.finish().digest()).isEqualTo(machine.state.digest());
    }

    @Test
    void aStreamWithAnyBitFlippedIsRefused() {
        byte[] stream = Machine.streamOf(busy(SEED).state);
        var random = new SeededRandom(SEED);
        for (int i = 0; i < 3_000; i++) {
            byte[] damaged = stream.clone();
            damaged[random.below(damaged.length)] ^= (byte) (1 << random.below(8));
            assertRefused(damaged);
        }
    }

    @Test
    void aStreamThatIsCutOrLengthenedOrOutOfOrderIsRefused() {
        byte[] stream = Machine.streamOf(busy(SEED).state);
        for (int length = 0; length < stream.length; length++) {
            assertRefused(Arrays.copyOf(stream, length));
        }
        assertRefused(Arrays.copyOf(stream, stream.length + 1));
        byte[] twice = Arrays.copyOf(stream, 2 * stream.length);
        System.arraycopy(stream, 0, twice, stream.length, stream.length);
        assertRefused(twice);
    }

    @Test
    void elementsInAnotherOrderAreRefusedThoughTheirSumIsTheSame() {
        var machine = new Machine();
        machine.put("a", "1");
        machine.put("b", "2");
        byte[] stream = Machine.streamOf(machine.state);
        int content = Machine.contentOf(machine.state).length();
        int end = stream.length - Machine.END_FRAME_BYTES;
        byte[] swapped = stream.clone();
        System.arraycopy(stream, end - content, swapped, end - content / 2, content / 2);
        System.arraycopy(stream, end - content / 2, swapped, end - content, content / 2);
        assertThat(swapped).isNotEqualTo(stream);
        assertThatThrownBy(() -> Machine.restored(swapped)).hasMessage("elements are out of order");
    }

    @Test
    void aDeletionWithoutAValueIsRefused() {
        var machine = new Machine();
        machine.put("a", "1");
        int putBytes = Machine.contentOf(machine.state).length();
        machine.delete("a");
        byte[] stream = Machine.streamOf(machine.state);
        int start = stream.length - Machine.END_FRAME_BYTES - Machine.contentOf(machine.state).length();
        System.arraycopy(stream, start + putBytes, stream, start, stream.length - start - putBytes);
        assertThatThrownBy(() -> Machine.restored(Arrays.copyOf(stream, stream.length - putBytes)))
                .hasMessage("a deletion of a key that does not exist");
    }

    @Test
    void aSnapshotThatIsGivenUpHasNoMoreChunksAndReturnsItsPages() {
        var pages = new PagePool();
        var machine = new Machine(new StateMachine(Machine.CLUSTER, StoreRegistry.ALL, pages, Level.KNOWN));
        machine.put("a", "1");
        long created = pages.createdPages();
        StateSnapshot snapshot = machine.state.capture();
        snapshot.close();
        machine.put("a", "2");
        assertThat(pages.createdPages()).as("no page was copied").isEqualTo(created);
        assertThatThrownBy(snapshot::next).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void theLengthOfAStreamIsKnownBeforeItIsWritten() {
        var machine = new Machine();
        assertThat(machine.state.capture().lengthBytes()).isEqualTo(Machine.streamOf(machine.state).length);
        machine.lock(machine.open(), "lock", "me");
        machine.put("key", "value");
        machine.put("key", "v".repeat(100_000));
        assertThat(machine.state.capture().lengthBytes()).isEqualTo(Machine.streamOf(machine.state).length);
    }

    private static void assertRefused(byte[] stream) {
        assertThatThrownBy(() -> Machine.restored(stream)).isInstanceOf(MalformedException.class);
    }

    @Test
    void differentStatesHaveDifferentDigests() {
        var one = new Machine();
        var other = new Machine();
        one.put("k", "1");
        other.put("k", "2");
        assertThat(one.state.digest()).isNotEqualTo(other.state.digest());
        var third = new Machine();
        third.put("k", "1");
        assertThat(third.state.digest()).isEqualTo(one.state.digest());
        third.state.skip(2);
        assertThat(third.state.digest()).isNotEqualTo(one.state.digest());
    }

    /** A state with elements of every type. */
    private static Machine busy(long seed) {
        var commands = new RandomCommands(new SeededRandom(seed));
        var machine = new Machine();
        for (int i = 0; i < COMMANDS; i++) {
            machine.apply(commands.next(machine.state));
        }
        long session = machine.open();
        long other = machine.open();
        machine.lock(session, "held", "x");
        machine.lock(other, "held", "y");
        machine.campaign(session, "led", "x");
        machine.campaign(other, "led", "y");
        machine.commit(new Operation.Put("bound", Machine.text("v"), other));
        return machine;
    }
}
