package dev.synod.cli.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.port.AdminPort;
import dev.synod.bytes.Bytes;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.TreeOperation;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Applications that use a copy between two rounds of {@code --follow} keep what they have done. */
@Tag("whole")
@Timeout(120)
final class CopyInUseTest {
    private static final String IN_USE = "applications use the copy already";

    private final TreeMember from = new TreeMember();
    private final TreeMember to = new TreeMember();

    @BeforeEach
    void create() {
        from.zk("create", "/app", "one");
        from.zk("create", "/app/a");
        from.zk("create", "/app/b");
    }

    @AfterEach
    void close() {
        from.close();
        to.close();
    }

    private static TreeClient connect(TreeMember member) {
        return TreeClient.open(ServerAddress.parse(member.server()), List.of(), Duration.ofSeconds(30), "");
    }

    private static void setAcl(TreeMember member, String path, List<Acl> acl) {
        change(member, new TreeOperation.SetAcl(path, acl, -1));
    }

    private static void change(TreeMember member, TreeOperation operation) {
        try (TreeClient client = connect(member)) {
            assertThat(client.ask(new TreeRequest.Change(List.of(operation))).error())
                    .isEqualTo(ErrorCode.OK);
        }
    }

    /** Changes two nodes of the server that are too large to be written together. */
    private void changeLargeNodes(int value) {
        byte[] data = new byte[300 << 10];
        data[0] = (byte) value;
        for (String path : List.of("/app/a", "/app/b")) {
            change(from, new TreeOperation.SetData(path, Bytes.of(data), -1));
        }
    }

    private static int round(TreeMember server, CopyRounds.Copy copy) {
        return round(server, "/app", copy);
    }

    private static int round(TreeMember server, String top, CopyRounds.Copy copy) {
        ServerAddress address = ServerAddress.parse(server.server() + top);
        try (TreeClient client = connect(server)) {
            return copy.round(ServerTree.list(client, address, top));
        }
    }

    @Test
    void anImportDoesNotCreateAgainWhatAnApplicationHasDeleted() {
        try (AdminPort admin = new AdminPort(to.admin())) {
            ClusterCopy copy = new ClusterCopy(admin, List.of(), true, line -> {});
            assertThat(round(from, copy)).isPositive();
            to.zk("delete", "/app/a");
            assertThatThrownBy(() -> round(from, copy)).isInstanceOf(CommandException.class)
                    .hasMessageContainingAll("/app/a", IN_USE);
            assertThat(to.zk("ls", "/app").out()).isEqualTo("b\n");
        }
    }

    @Test
    void anImportDoesNotUndoTheAccessControlListOfAnApplication() {
        List<Acl> readers = List.of(new Acl(Acl.READ | Acl.ADMIN, "world", "anyone"));
        try (AdminPort admin = new AdminPort(to.admin())) {
            ClusterCopy copy = new ClusterCopy(admin, List.of(), true, line -> {});
            assertThat(round(from, copy)).isPositive();
            setAcl(from, "/app/a", readers);
            assertThat(round(from, copy)).isOne();
            assertThat(round(from, copy)).isZero();
            setAcl(from, "/app/a", Acls.OPEN);
            assertThat(round(from, copy)).isOne();
            setAcl(to, "/app/a", readers); // as it was before
            assertThatThrownBy(() -> round(from, copy)).isInstanceOf(CommandException.class)
                    .hasMessageContainingAll("/app/a", IN_USE);
        }
    }

    @Test
    void anImportKeepsAnAccessControlListThatChangesWhileItWrites() {
        List<Acl> readers = List.of(new Acl(Acl.READ | Acl.ADMIN, "world", "anyone"));
        Deque<Runnable> afterWriting = new ArrayDeque<>();
        try (AdminPort admin = new AdminPort(to.admin())) {
            ClusterCopy copy = new ClusterCopy(admin, List.of(), true,
                    line -> Optional.ofNullable(afterWriting.poll()).ifPresent(Runnable::run));
            assertThat(round(from, copy)).isPositive();
            changeLargeNodes(1);
            afterWriting.add(() -> setAcl(to, "/app/b", readers)); // /app/a is written, /app/b is not
            assertThatThrownBy(() -> round(from, copy)).isInstanceOf(CommandException.class)
                    .hasMessageContainingAll("/app/b", IN_USE);
            assertThat(afterWriting).isEmpty();
            try (TreeClient client = connect(to)) {
                assertThat(client.ask(new TreeRequest.GetAcl("/app/b")).content())
                        .isInstanceOfSatisfying(TreeAnswer.OfAcl.class,
                                answer -> assertThat(answer.acl()).isEqualTo(readers));
            }
        }
    }

    @Test
    void twoImportsCanWriteAtTheSameTime() {
        from.zk("create", "/other");
        Deque<Runnable> afterWriting = new ArrayDeque<>();
        try (AdminPort admin = new AdminPort(to.admin())) {
            ClusterCopy other = new ClusterCopy(admin, List.of(), true, line -> {});
            ClusterCopy copy = new ClusterCopy(admin, List.of(), true,
                    line -> Optional.ofNullable(afterWriting.poll()).ifPresent(Runnable::run));
            changeLargeNodes(1);
            afterWriting.add(() -> assertThat(round(from, "/other", other)).isOne());
            assertThat(round(from, copy)).isPositive();
            assertThat(afterWriting).isEmpty();
            assertThat(round(from, copy)).isZero();
            assertThat(to.zk("ls", "/", "-R").out()).isEqualTo(from.zk("ls", "/", "-R").out());
        }
    }

    @Test
    void anImportDoesNotDeleteWhatAnApplicationHasCreatedAgain() {
        try (AdminPort admin = new AdminPort(to.admin())) {
            ClusterCopy copy = new ClusterCopy(admin, List.of(), true, line -> {});
            assertThat(round(from, copy)).isPositive();
            from.zk("delete", "/app/a");
            assertThat(round(from, copy)).isOne();
            to.zk("create", "/app/a");
            assertThat(round(from, copy)).isZero();
            assertThat(to.zk("ls", "/app").out()).isEqualTo("a\nb\n");
        }
    }

    @Test
    void nodesThatAreDeletedWhileTheyAreReadAreDeletedInTheCopyToo() {
        from.zk("create", "/app/a/child");
        ServerAddress address = ServerAddress.parse(from.server() + "/app");
        try (AdminPort admin = new AdminPort(to.admin()); TreeClient client = connect(from)) {
            ClusterCopy copy = new ClusterCopy(admin, List.of(), true, line -> {});
            assertThat(copy.round(ServerTree.list(client, address, "/app"))).isPositive();
            from.zk("set", "/app/a", "two"); // so that it is read again, but not its child
            ServerTree listed = ServerTree.list(client, address, "/app");
            from.zk("delete", "/app/a", "--recursive");
            assertThat(copy.round(listed)).isEqualTo(2);
            assertThat(copy.round(ServerTree.list(client, address, "/app"))).isZero();
            assertThat(to.zk("ls", "/app").out()).isEqualTo("b\n");
        }
    }

    @Test
    void anExportDoesNotCreateAgainWhatAnApplicationHasDeleted() {
        try (AdminPort admin = new AdminPort(from.admin())) {
            ServerCopy copy = new ServerCopy(admin, false, line -> {});
            assertThat(round(to, copy)).isPositive();
            to.zk("delete", "/app/a");
            assertThatThrownBy(() -> round(to, copy)).isInstanceOf(CommandException.class)
                    .hasMessageContainingAll("/app/a", IN_USE);
            assertThat(to.zk("ls", "/app").out()).isEqualTo("b\n");
        }
    }
}
