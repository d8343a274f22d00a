package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.state.registry.StoreRegistry;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An exception while a command is applied would end all members, and again after each start. So no bytes may
 * cause one; {@code -Dsynod.seed} and {@code -Dsynod.runs} set the seeds.
 */
@Tag("slow")
final class NearlyValidCommandsTest {
    private static final long SEED = Long.getLong("synod.seed", 1);
    private static final int RUNS = Integer.getInteger("synod.runs", 20);
    private static final int COMMANDS = 600;
    private static final int COMMANDS_PER_SNAPSHOT = 100;

    private final TreeMap<String, Integer> replies = new TreeMap<>();

    @Test
    void everyCommandHasAReplyAndLeavesAStateThatASnapshotCanRestore() {
        for (long seed = SEED; seed < SEED + RUNS; seed++) {
            run(seed);
        }
        assertThat(replies).as("what was exercised").containsKeys("ChangeTree Done", "ImportTree Done",
                "ImportTree Refused", "PlantTree Done", "PlantTree Refused", "PruneTree Done",
                "SetTreeClock Done", "Commit Committed", "AcquireLock Granted", "Refused Refused");
    }

    private void run(long seed) {
        var random = new SeededRandom(seed);
        var commands = new NearlyValidCommands(random.child("commands"));
        var machine = new Machine();
        for (int i = 0; i < COMMANDS; i++) {
            if (i % COMMANDS_PER_SNAPSHOT == 0) {
                long bytesMax = random.chance(0.5) ? Limits.STATE_BYTES_LEAST : Limits.STATE_BYTES_MAX;
                int level = i == 0 ? Level.FIRST : Level.KNOWN;
                machine.state.apply(new Entry(machine.state.appliedIndex() + 1, Ballot.BOTTOM,
                        new Payload.Agreement(level, bytesMax)));
            }
            Bytes command = commands.next(machine.state);
            try {
                apply(machine, command);
                if (i % COMMANDS_PER_SNAPSHOT == COMMANDS_PER_SNAPSHOT - 1) {
                    StateMachine restored = Machine.restored(Machine.streamOf(machine.state));
                    assertThat(restored.digest()).isEqualTo(machine.state.digest());
                }
            } catch (RuntimeException e) {
                throw new AssertionError(
                        "seed %d, command %d: %s".formatted(seed, i,
                                CommandCodec.decode(command, StoreRegistry.ALL)),
                        e);
            }
        }
    }

    private void apply(Machine machine, Bytes command) {
        // What a leader asks before it proposes the command.
        assertThat(machine.state.growthOf(command).memoryBytes()).isNotNegative();
        boolean _ = CommandHead.of(command, StoreRegistry.ALL).isUrgent();

        Reply reply = machine.apply(command);
        assertThat(ReplyCodec.decode(ReplyCodec.encode(reply))).hasSameClassAs(reply);
        Decoded decoded = CommandCodec.decode(command, StoreRegistry.ALL);
        Object kind = decoded instanceof Command.OfStore(StoreCommand ofStore) ? ofStore : decoded;
        replies.merge(kind.getClass().getSimpleName() + " " + reply.getClass().getSimpleName(), 1,
                Integer::sum);
    }
}
