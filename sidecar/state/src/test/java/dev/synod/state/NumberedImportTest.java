package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeLevel;
import dev.synod.state.tree.TreeNode;
import dev.synod.state.tree.TreeOperation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An import never undoes what others have done since its caller read the tree. */
final class NumberedImportTest {
    private static final Reply WRITTEN = new Reply.Done(true);
    private static final Reply OUTDATED = new Reply.Done(false);
    private static final List<Acl> READERS = List.of(new Acl(Acl.READ, "world", "anyone"));

    private final Machine machine = new Machine();
    private long session;
    private long writes;

    NumberedImportTest() {
        agree(TreeLevel.IMPORTS);
        session = machine.open();
    }

    private void agree(int level) {
        machine.state.apply(new Entry(machine.state.appliedIndex() + 1, Ballot.BOTTOM,
                new Payload.Agreement(level, Limits.STATE_BYTES_MAX)));
    }

    private static TreeElement node(String name, String data) {
        return new TreeElement.OfNode("/", name, Machine.text(data), Acls.OPEN, 0, 0, 1_000, 2_000, 0, 0,
                Lifetime.PERSISTENT, 0);
    }

    /** An import by a caller that reads the tree now, and changes the nodes that exist. */
    private Command read(List<String> deleted, TreeElement... elements) {
        List<String> paths = new ArrayList<>(deleted);
        for (TreeElement element : elements) {
            paths.add(((TreeElement.OfNode) element).path());
        }
        List<TreeImport.Known> known = new ArrayList<>();
        for (String path : paths) {
            TreeNode found = Tree.of(machine.state).find(path);
            if (found != null) {
                known.add(new TreeImport.Known(path, found.stat().aclVersion()));
            }
        }
        long revision = machine.state.revision();
        return new TreeCommand.ImportTree(
                new TreeImport(revision, Tree.of(machine.state).nextImport(revision),
                        known, deleted, List.of(elements)))
                .asCommand();
    }

    private void change(TreeOperation operation) {
        Reply reply = machine.apply(
                new TreeCommand.ChangeTree(session, 1, ++writes, List.of(), List.of(List.of(operation)))
                        .asCommand());
        assertThat(reply).isEqualTo(WRITTEN);
    }

    /** The command changes nothing, and its caller learns that it has to read the tree again. */
    private void assertOutdated(Command command) {
        Bytes before = Machine.contentOf(machine.state);
        assertThat(machine.apply(command)).isEqualTo(OUTDATED);
        assertThat(Machine.contentOf(machine.state)).isEqualTo(before);
    }

    @Test
    void aNodeWhoseAccessControlListHasChangedIsNeitherReplacedNorDeleted() {
        assertThat(machine.apply(read(List.of(), node("a", "1")))).isEqualTo(WRITTEN);
        Command replaces = read(List.of(), node("a", "2"));
        Command deletes = read(List.of("/a"));
        change(new TreeOperation.SetAcl("/a", READERS, -1));

        assertOutdated(replaces);
        assertOutdated(deletes);
        assertThat(machine.apply(read(List.of(), node("a", "2")))).as("read again").isEqualTo(WRITTEN);
    }

    @Test
    void anImportThatIsDecidedTwiceDoesNotBringBackADeletedNode() {
        Command creates = read(List.of(), node("a", "1"));
        assertThat(machine.apply(creates)).isEqualTo(WRITTEN);
        change(new TreeOperation.Delete("/a", -1));

        assertOutdated(creates);
        assertThat(machine.apply(read(List.of(), node("b", "1")))).isEqualTo(WRITTEN);
        assertOutdated(creates);
    }

    @Test
    void partsThatReferToOneRevisionTakeEffectInTheirOrder() {
        long revision = machine.state.revision();
        Command first = part(revision, 1, "a");
        Command second = part(revision, 2, "b");

        assertOutdated(second);
        assertThat(machine.apply(first)).isEqualTo(WRITTEN);
        assertThat(machine.apply(second)).isEqualTo(WRITTEN);
        assertOutdated(first);
        assertOutdated(second);

        Command ofAnother = read(List.of(), node("c", "1"));
        assertThat(machine.apply(ofAnother)).isEqualTo(WRITTEN);
        assertOutdated(part(revision, 3, "d"));
    }

    private static Command part(long revision, long number, String name) {
        return new TreeCommand.ImportTree(
                new TreeImport(revision, number, List.of(), List.of(), List.of(node(name, "1")))).asCommand();
    }

    @Test
    void aNodeThatSomebodyHasCreatedIsNotReplaced() {
        Command creates = read(List.of(), node("a", "1"));
        change(new TreeOperation.Create("/a", null, Acls.OPEN, 0, -1));
        assertOutdated(creates);
    }

    @Test
    void aRefusedImportCanBeRepeated() {
        long future = machine.state.revision() + 1;
        assertThat(Machine.refusal(machine.apply(part(future, 1, "a"))))
                .isEqualTo(Refusal.ARGUMENT_INVALID);
        change(new TreeOperation.Create("/b", null, Acls.OPEN, 0, -1));
        assertThat(machine.apply(part(future, 1, "a"))).isEqualTo(WRITTEN);
    }

    @Test
    void aSnapshotContainsTheLastImport() {
        Command creates = read(List.of(), node("a", "1"));
        machine.apply(creates);
        change(new TreeOperation.Delete("/a", -1));
        StateMachine restored = Machine.restored(Machine.streamOf(machine.state));
        assertThat(restored.apply(restored.appliedIndex() + 1, CommandCodec.encode(creates)).reply())
                .isEqualTo(OUTDATED);
        assertThat(restored.digest()).isNotEqualTo(machine.state.digest()); // one entry later
        machine.apply(creates);
        assertThat(restored.digest()).isEqualTo(machine.state.digest());
    }

    @Test
    void anEarlierLevelHasNoNumberedImports() {
        Machine earlier = new Machine();
        earlier.state.apply(new Entry(earlier.state.appliedIndex() + 1, Ballot.BOTTOM,
                new Payload.Agreement(TreeLevel.NODES, Limits.STATE_BYTES_MAX)));
        assertThat(Machine.refusal(earlier.apply(part(earlier.state.revision(), 1, "a"))))
                .isEqualTo(Refusal.MALFORMED);
        assertThat(Tree.of(earlier.state).find("/a")).isNull();
    }
}
