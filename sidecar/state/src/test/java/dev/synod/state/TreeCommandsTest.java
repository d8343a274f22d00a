package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeAnswered;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeEvent;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeLevel;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOperation.Create;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The tree of nodes within the state; see {@code dev.synod.state.tree} for what it does by itself. */
final class TreeCommandsTest {
    private final Machine machine = new Machine();

    private void agree(int level) {
        machine.state.apply(new Entry(machine.state.appliedIndex() + 1, Ballot.BOTTOM,
                new Payload.Agreement(level, Limits.STATE_BYTES_MAX)));
    }

    private Reply change(long session, long generation, long number, TreeOperation... operations) {
        return machine.apply(command(session, generation, number, operations));
    }

    private static Command command(long session, long generation, long number,
            TreeOperation... operations) {
        return new TreeCommand.ChangeTree(session, generation, number, List.of(new AuthId("digest", "a:b")),
                List.of(List.of(operations))).asCommand();
    }

    private static Create create(String path, int flags) {
        return new Create(path, Machine.text("data"), Acls.OPEN, flags, -1);
    }

    @Test
    void theTreeDoesNotExistAtEarlierLevels() {
        long session = machine.open();
        Bytes before = Machine.contentOf(machine.state);
        assertThat(Machine.refusal(change(session, 1, 1, create("/a", 0)))).isEqualTo(Refusal.MALFORMED);
        assertThat(Machine.refusal(machine.apply(new TreeCommand.SetTreeClock(5).asCommand())))
                .isEqualTo(Refusal.MALFORMED);
        assertThat(Machine.refusal(machine.apply(new TreeCommand.PruneTree("/a", 5).asCommand())))
                .isEqualTo(Refusal.MALFORMED);
        assertThat(Machine.refusal(machine.apply(
                new TreeCommand.PlantTree(new TreeImport(1, List.of(), List.of())).asCommand())))
                .isEqualTo(Refusal.MALFORMED);
        assertThat(Machine.contentOf(machine.state)).isEqualTo(before);
        assertThat(Tree.of(machine.state).find("/")).isNull();

        agree(TreeLevel.NODES);
        assertThat(Tree.of(machine.state).find("/zookeeper/config")).isNotNull();
        assertThat(change(session, 1, 1, create("/a", 0))).isEqualTo(new Reply.Done(true));
    }

    /** Creates nodes of 300 bytes until the state is full, and returns the number of the next write. */
    private long fill(long session, long firstWrite) {
        var create = new Create("/orders/order-", Bytes.of(new byte[300]), Acls.OPEN, 2, -1);
        long number = firstWrite;
        int before;
        do {
            before = Tree.of(machine.state).size();
            change(session, 1, number++, Collections.nCopies(100, create).toArray(Create[]::new));
        } while (Tree.of(machine.state).size() > before);
        assertThat(machine.state.memoryBytes()).isLessThan(Limits.memoryMax(Limits.STATE_BYTES_MAX));
        return number;
    }

    @Test
    void theDefaultStateHoldsMoreNodesFromTheLevelOfLightNodesOn() {
        agree(TreeLevel.LIGHT_NODES - 1);
        long session = machine.open();
        change(session, 1, 1, create("/orders", 0));
        long next = fill(session, 2);
        assertThat(Tree.of(machine.state).size()).isEqualTo(26_205);

        agree(TreeLevel.LIGHT_NODES);
        fill(session, next);
        assertThat(Tree.of(machine.state).size()).isEqualTo(37_505);
    }

    @Test
    void aCaptureKeepsTheNodesOfItsTime() {
        agree(Level.KNOWN);
        long session = machine.open();
        change(session, 1, 1, create("/a", 0), create("/a/mine", 1));
        List<Bytes> expected = new ArrayList<>();
        machine.state.capture().writeTo(expected::add);
        StateSnapshot snapshot = machine.state.capture();
        change(session, 1, 2, create("/a/b", 0), new TreeOperation.SetData("/a", null, -1));
        machine.apply(new Command.CloseSession(session));
        List<Bytes> written = new ArrayList<>();
        snapshot.writeTo(written::add);
        assertThat(written).isEqualTo(expected);
    }

    @Test
    void aWriteOutOfItsTurnOrOfAnEarlierAttachmentIsVoid() {
        agree(TreeLevel.NODES);
        long session = machine.open();
        assertThat(change(session, 1, 2, create("/b", 0))).isEqualTo(new Reply.Done(false));
        assertThat(change(session, 1, 1, create("/a", 0))).isEqualTo(new Reply.Done(true));
        assertThat(change(session, 1, 1, create("/a", 0))).isEqualTo(new Reply.Done(false));
        machine.apply(new Command.AttachSession(session, Machine.SECRET));
        assertThat(change(session, 1, 2, create("/b", 0))).isEqualTo(new Reply.Done(false));
        assertThat(machine.events()).isEmpty();
        assertThat(change(session, 2, 1, create("/c", 0))).isEqualTo(new Reply.Done(true));
        assertThat(Tree.of(machine.state).find("/b")).isNull();
    }

    @Test
    void theChangesOfATransactionAreReportedBeforeItsAnswer() {
        agree(TreeLevel.NODES);
        long session = machine.open();
        change(session, 1, 1, create("/a", 0));
        long revision = machine.state.revision();
        assertThat(machine.events()).hasSize(2);
        assertThat(machine.events().getFirst())
                .isEqualTo(new TreeEvent(TreeEvent.Kind.CREATED, "/a", revision, Acls.OPEN, Acls.OPEN));
        assertThat(machine.events().getLast())
                .isInstanceOfSatisfying(TreeAnswered.class, answered -> {
                    assertThat(answered.revision()).isEqualTo(revision);
                    assertThat(answered.outcome()).isInstanceOf(TreeOutcome.Done.class);
                });
    }

    @Test
    void theEndOfASessionDeletesItsNodes() {
        agree(TreeLevel.NODES);
        long session = machine.open();
        change(session, 1, 1, create("/lock-", 3), create("/stays", 0));
        machine.apply(new Command.CloseSession(session));
        assertThat(Tree.of(machine.state).find("/lock-0000000000")).isNull();
        assertThat(Tree.of(machine.state).find("/stays")).isNotNull();
    }

    @Test
    void aNodeHasARevisionThatComparesWithFencingTokens() {
        agree(TreeLevel.NODES);
        long session = machine.open();
        long before = Machine.token(machine.lock(session, "one", "me"));
        change(session, 1, 1, create("/lock", 1));
        long czxid = Objects.requireNonNull(Tree.of(machine.state).find("/lock")).stat().czxid();
        assertThat(czxid).isGreaterThan(before);
        assertThat(Machine.token(machine.lock(session, "two", "me"))).isGreaterThan(czxid);
    }

    @Test
    void aSnapshotHoldsTheTree() {
        agree(TreeLevel.NODES);
        long session = machine.open();
        machine.apply(new TreeCommand.SetTreeClock(1_000).asCommand());
        change(session, 1, 1, create("/a", 0), create("/a/b", 1), create("/a-b", 4), create("/a/c", 0),
                create("/a/c/d", 2),
                new Create("/s", null, List.of(new Acl(Acl.ALL, "auth", "")), 5, 60_000));
        machine.put("key", "value");
        byte[] stream = Machine.streamOf(machine.state);
        assertThat(stream).hasSize((int) machine.state.capture().lengthBytes());
        StateMachine restored = Machine.restored(stream);
        assertThat(restored.digest()).isEqualTo(machine.state.digest());
        assertThat(restored.memoryBytes()).isEqualTo(machine.state.memoryBytes());
        assertThat(Machine.streamOf(restored)).isEqualTo(stream);
        assertThat(Tree.of(restored).ephemerals(session)).containsExactly("/a/b");
    }

    @Test
    void aSnapshotWithANodeOfAnEndedSessionIsRefused() {
        agree(TreeLevel.NODES);
        long session = machine.open();
        change(session, 1, 1, create("/a", 1));
        StateMachine state = machine.state;
        var other = new Machine();
        other.open();
        other.apply(new Command.CloseSession(session));
        Tree.of(state).forEach(element -> other.state.restore(new Element.OfStore(element)));
        assertThatThrownBy(other.state::checkRestored).isInstanceOf(MalformedException.class);
    }

    @Test
    void manySmallNodesAreRefusedBeforeTheyTakeMoreMemoryThanTheStateMay() {
        agree(TreeLevel.NODES);
        long session = machine.open();
        machine.state.apply(new Entry(machine.state.appliedIndex() + 1, Ballot.BOTTOM,
                new Payload.Agreement(TreeLevel.NODES, 1 << 20)));
        long number = 0;
        TreeOutcome outcome;
        do {
            change(session, 1, ++number, new Create("/" + number, null, Acls.OPEN, 1, -1));
            outcome = Machine.only(TreeAnswered.class, machine.events()).getFirst().outcome();
        } while (outcome instanceof TreeOutcome.Done);
        assertThat(outcome).isEqualTo(new TreeOutcome.Failed(0, ErrorCode.SYSTEM_ERROR));
        assertThat(number).isGreaterThan(1_000);
        assertThat(machine.state.memoryBytes()).isLessThan(Limits.memoryMax(machine.state.bytesMax()));
    }
}
