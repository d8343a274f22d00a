package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeStore;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A second store works beside the registered one, without any change to the state machine. */
final class StoresTest {
    private static final int MARK_ELEMENT = 200;
    private static final CommandType MARK_COMMAND =
            new CommandType(200, r -> new Mark(Field.SESSION.read(r)).asCommand(), true, false);
    private static final Stores BOTH = new Stores(TreeStore.TYPE, marks(MARK_COMMAND, MARK_ELEMENT));

    private final Machine machine = new Machine(new StateMachine(Machine.CLUSTER, BOTH));

    @Test
    void aSecondStoreGetsItsCommandsAndTheEndsOfSessions() {
        long session = machine.open();
        Bytes command = CommandCodec.encode(new Mark(session).asCommand());

        assertThat(CommandHead.of(command, BOTH).session()).isEqualTo(session);
        assertThat(machine.state.growthOf(command).grows()).isTrue();
        assertThat(machine.apply(command)).isEqualTo(new Reply.Done(true));
        assertThat(machine.state.store(Marks.class).sessions).containsOnly(session);

        machine.apply(new Command.CloseSession(session));
        assertThat(machine.state.store(Marks.class).sessions).isEmpty();
    }

    @Test
    void aSnapshotContainsAllStores() {
        machine.state.apply(
                new Entry(1, Ballot.BOTTOM, new Payload.Agreement(Level.KNOWN, Limits.STATE_BYTES_MAX)));
        long session = machine.open();
        machine.apply(new Mark(session).asCommand());

        StateMachine restored = restoredWith(BOTH);
        assertThat(restored.digest()).isEqualTo(machine.state.digest());
        assertThat(restored.store(Marks.class).sessions).containsOnly(session);
        assertThat(Tree.of(restored).find("/")).isNotNull();
    }

    @Test
    void aStateWithoutTheStoreRefusesItsCommandsAndItsElements() {
        Command mark = new Mark(machine.open()).asCommand();
        machine.apply(mark);

        assertThat(Machine.refusal(new Machine().apply(mark))).isEqualTo(Refusal.MALFORMED);
        assertThatThrownBy(() -> restoredWith(new Stores(TreeStore.TYPE)))
                .isInstanceOf(MalformedException.class).hasMessageContaining("unknown type of element");
    }

    @Test
    void aTypeByteHasOneOwner() {
        assertThatThrownBy(() -> new Stores(marks(CommandType.COMMIT, MARK_ELEMENT)))
                .hasMessage("two types of commands have the number 13");
        assertThatThrownBy(() -> new Stores(TreeStore.TYPE, marks(MARK_COMMAND, 11)))
                .hasMessage("a store has the element types 11 to 11; allowed: 12 to 254");
    }

    private StateMachine restoredWith(Stores stores) {
        var restore = new Restore(stores);
        machine.state.capture().writeTo(chunk -> restore.accept(chunk.array(), 0, chunk.length()));
        return restore.finish();
    }

    private static StoreType marks(CommandType command, int element) {
        return new StoreType(Marks::new, List.of(command), element, element,
                (reader, type) -> new Mark(reader.readLong()));
    }

    /** The command that marks a session, and the element that remembers it. */
    private record Mark(long session) implements StoreCommand, StoreElement {
        @Override
        public CommandType type() {
            return MARK_COMMAND;
        }

        @Override
        public void list(Fields fields) {
            fields.add(Field.SESSION, session);
        }

        @Override
        public Growth growth() {
            return Growth.CHECKED_BY_STORE;
        }

        @Override
        public Place place() {
            return new Place(MARK_ELEMENT, session, "", 0, "");
        }

        @Override
        public void write(ByteWriter writer) {
            writer.writeByte(MARK_ELEMENT);
            writer.writeLong(session);
        }
    }

    /** A set of marked sessions. */
    private static final class Marks implements Store {
        private static final int FORM_BYTES = 1 + Long.BYTES;

        private final StoreHost host;
        private final TreeSet<Long> sessions = new TreeSet<>();

        Marks(StoreHost host) {
            this.host = host;
        }

        @Override
        public Reply apply(StoreCommand command) {
            restore((Mark) command);
            return new Reply.Done(true);
        }

        @Override
        public void agreed() {}

        @Override
        public void end(long session) {
            if (sessions.remove(session)) {
                host.remove(new ByteReader(formOf(new Mark(session)).toArray()));
            }
        }

        @Override
        public void capture(SnapshotParts parts) {
            sessions.forEach(session -> parts.add(new Mark(session)));
        }

        @Override
        public void restore(StoreElement element) {
            sessions.add(((Mark) element).session());
            host.add(formOf(element));
        }

        private static ByteWriter formOf(StoreElement element) {
            var form = new ByteWriter(FORM_BYTES);
            element.write(form);
            return form;
        }

        @Override
        public void checkRestored() {}
    }
}
