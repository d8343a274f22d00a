package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Rules that hold for any sequence of commands; {@code -Dsynod.seed} sets the seed. */
final class RandomCommandsTest {
    private static final long SEED = Long.getLong("synod.seed", 1);
    private static final int RUNS = 30;
    private static final int COMMANDS = 500;

    @Test
    void tokensRiseOverAllLocksAndElectionsAndWatchesHearEachChangeOnce() {
        for (long seed = SEED; seed < SEED + RUNS; seed++) {
            var commands = new RandomCommands(new SeededRandom(seed));
            var machine = new Machine();
            long last = 1;
            for (int i = 0; i < COMMANDS; i++) {
                long before = machine.state.revision();
                Command command = commands.next(machine.state);
                machine.apply(command);
                long grants = 0;
                for (StateEvent event : machine.events()) {
                    long token = switch (event) {
                        case StateEvent.LockGranted granted -> granted.holder().token();
                        case StateEvent.LeaderElected elected -> elected.leader().token();
                        default -> 0;
                    };
                    if (token != 0) {
                        assertThat(token).isGreaterThan(last);
                        last = token;
                        grants++;
                    }
                }
                boolean changed = !Machine.only(StateEvent.OfValue.class, machine.events()).isEmpty();
                if (!(command instanceof Command.NewEra)) {
                    assertThat(machine.state.revision()).isEqualTo(before + grants + (changed ? 1 : 0));
                }
            }
        }
    }

    @Test
    void aRepeatOfARequestIsAnsweredAsBeforeAndChangesNothing() {
        int repeated = 0;
        for (long seed = SEED; seed < SEED + RUNS; seed++) {
            var random = new SeededRandom(seed);
            var commands = new RandomCommands(random.child("commands"));
            var machine = new Machine();
            var sent = new TreeMap<Long, Reply>();
            var frames = new TreeMap<Long, Command.OfClient>();
            for (int i = 0; i < COMMANDS; i++) {
                Command command = commands.next(machine.state);
                Reply reply = machine.apply(command);
                if (command instanceof Command.OfClient c
                        && machine.state.session(c.request().session()) != null) {
                    sent.put(c.request().id(), reply);
                    frames.put(c.request().id(), c);
                }
                if (frames.isEmpty() || !random.chance(0.5)) {
                    continue;
                }
                long id = frames.firstKey() + random.below(frames.lastKey() - frames.firstKey() + 1);
                Command.OfClient again = frames.ceilingEntry(id).getValue();
                Session session = machine.state.session(again.request().session());
                if (session == null) {
                    continue;
                }
                Bytes content = Machine.contentOf(machine.state);
                Reply second = machine.apply(again);
                if (again.request().id() >= session.ackedBelow()) {
                    assertThat(second).isEqualTo(sent.get(again.request().id()));
                    repeated++;
                } else {
                    assertThat(Machine.refusal(second)).isEqualTo(Refusal.REQUEST_ACKNOWLEDGED);
                }
                assertThat(machine.events()).isEmpty();
                assertThat(Machine.contentOf(machine.state)).isEqualTo(content);
            }
        }
        assertThat(repeated).isGreaterThan(RUNS * 10);
    }
}
