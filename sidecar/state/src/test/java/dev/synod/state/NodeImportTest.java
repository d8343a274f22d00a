package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeEvent;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeLevel;
import dev.synod.state.tree.TreeNode;
import dev.synod.state.tree.TreeOperation.Create;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Nodes of another tree keep their versions, times and counters. */
final class NodeImportTest {
    private static final List<Acl> DIGEST = List.of(new Acl(Acl.READ, "digest", "anna:x"));

    private final Machine machine = new Machine();

    NodeImportTest() {
        agree(TreeLevel.NODES);
    }

    private void agree(int level) {
        machine.state.apply(new Entry(machine.state.appliedIndex() + 1, Ballot.BOTTOM,
                new Payload.Agreement(level, Limits.STATE_BYTES_MAX)));
    }

    private static TreeElement node(String parent, String name, String data, int version) {
        return new TreeElement.OfNode(parent, name, Machine.text(data), DIGEST, 900, 901, 1_000, 2_000,
                version, 3, Lifetime.PERSISTENT, 0);
    }

    private Reply plant(boolean replaces, List<String> deleted, TreeElement... elements) {
        return plant(replaces ? machine.state.revision() : 0, deleted, elements);
    }

    private Reply plant(long revision, List<String> deleted, TreeElement... elements) {
        return machine.apply(
                new TreeCommand.PlantTree(new TreeImport(revision, deleted, Arrays.asList(elements)))
                        .asCommand());
    }

    private TreeNode find(String path) {
        return Objects.requireNonNull(Tree.of(machine.state).find(path), path);
    }

    @Test
    void aNodeKeepsEverythingButItsRevisions() {
        assertThat(plant(false, List.of(), node("/", "a", "x", 7), node("/a", "b", "y", 0),
                new TreeElement.OfFamily("/a", 40, 5))).isEqualTo(new Reply.Done(true));
        long revision = machine.state.revision();
        assertThat(find("/a").stat()).isEqualTo(
                new Stat(revision, revision, 1_000, 2_000, 7, 79, 3, 0, 1, 1, revision));
        assertThat(find("/a").acl()).isEqualTo(DIGEST);
        assertThat(machine.events())
                .filteredOn(event -> event instanceof TreeEvent changed
                        && changed.kind() == TreeEvent.Kind.CREATED)
                .hasSize(2);
    }

    @Test
    void sequentialNodesAreNumberedFromWhereTheyWere() {
        plant(false, List.of(), node("/", "queue", "", 0), new TreeElement.OfFamily("/queue", 40, 5));
        plant(true, List.of(), new TreeElement.OfFamily("/queue", 3, 5));
        plant(true, List.of(), new TreeElement.OfNode("/", "queue", null, Acls.OPEN, 0, 0, 0, 0, 0, 0,
                Lifetime.PERSISTENT, 0));
        machine.apply(new TreeCommand.ChangeTree(machine.open(), 1, 1, List.of(), List.of(List.of(
                new Create("/queue/job-", null, Acls.OPEN, 2, -1)))).asCommand());
        assertThat(find("/queue").children()).containsExactly("job-0000000040");
    }

    @Test
    void aRepeatedImportChangesNothing() {
        plant(false, List.of("/none"), node("/", "a", "x", 7), new TreeElement.OfFamily("/a", 2, 5));
        Bytes before = Machine.contentOf(machine.state);
        assertThat(plant(false, List.of("/none"), node("/", "a", "x", 7),
                new TreeElement.OfFamily("/a", 2, 5))).isEqualTo(new Reply.Done(true));
        assertThat(Machine.contentOf(machine.state)).isEqualTo(before);
    }

    @Test
    void aNodeThatExistsIsReplacedOnlyOnDemand() {
        plant(false, List.of(), node("/", "a", "x", 7));
        assertThat(plant(false, List.of(), node("/", "b", "x", 7), node("/", "a", "y", 8)))
                .isEqualTo(new Reply.Refused(Refusal.ARGUMENT_INVALID, "the node /a exists already"));
        assertThat(Tree.of(machine.state).find("/b")).as("written together with /a").isNull();
        assertThat(plant(true, List.of(), node("/", "a", "y", 8))).isEqualTo(new Reply.Done(true));
        assertThat(find("/a").data()).isEqualTo(Machine.text("y"));
        assertThat(plant(true, List.of("/a"))).isEqualTo(new Reply.Done(true));
        assertThat(Tree.of(machine.state).find("/a")).isNull();
    }

    @Test
    void anImportThatIsDecidedAgainDoesNotUndoLaterChanges() {
        plant(false, List.of(), node("/", "a", "1", 1), node("/", "b", "1", 1));
        long read = machine.state.revision();
        assertThat(plant(read, List.of("/b"), node("/", "a", "2", 2))).isEqualTo(new Reply.Done(true));
        assertThat(plant(read, List.of("/b"), node("/", "a", "2", 2))).isEqualTo(new Reply.Done(true));

        plant(true, List.of(), node("/", "a", "3", 3), node("/", "b", "3", 3));
        Bytes later = Machine.contentOf(machine.state);
        assertThat(plant(read, List.of(), node("/", "a", "2", 2))).isEqualTo(new Reply.Refused(
                Refusal.ARGUMENT_INVALID, "the node /a was changed after revision " + read));
        assertThat(plant(read, List.of("/b"))).isEqualTo(new Reply.Refused(
                Refusal.ARGUMENT_INVALID, "the node /b was changed after revision " + read));
        assertThat(Machine.refusal(plant(-1, List.of(), node("/", "a", "2", 2))))
                .isEqualTo(Refusal.ARGUMENT_INVALID);
        assertThat(Machine.contentOf(machine.state)).isEqualTo(later);
    }

    @Test
    void impossibleNodesAreRefused() {
        Bytes before = Machine.contentOf(machine.state);
        TreeElement ephemeral = new TreeElement.OfNode("/", "a", null, Acls.OPEN, 0, 0, 0, 0, 0, 0,
                Lifetime.EPHEMERAL, 5);
        for (TreeElement element : List.of(node("/none", "a", "", 0), node("/", "a/b", "", 0),
                node("/", "..", "", 0), node("/zookeeper", "config", "", 0), node("x", "a", "", 0), ephemeral,
                new TreeElement.OfFamily("/none", 1, 1), new TreeElement.OfClock(5),
                new TreeElement.OfStream(1, 1, 1))) {
            assertThat(Machine.refusal(plant(true, List.of(), element))).as("%s", element)
                    .isEqualTo(Refusal.ARGUMENT_INVALID);
        }
        assertThat(Machine.refusal(plant(true, List.of("/zookeeper/quota"))))
                .isEqualTo(Refusal.ARGUMENT_INVALID);
        assertThat(Machine.contentOf(machine.state)).isEqualTo(before);
    }
}
