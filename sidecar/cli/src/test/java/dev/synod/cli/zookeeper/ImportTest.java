package dev.synod.cli.zookeeper;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.port.AdminPort;
import dev.synod.cli.Run;
import dev.synod.cli.cluster.ReceivedBackup;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.TreeElement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Copies nodes from one cluster into another; in {@code bench}, they come from ZooKeeper itself. */
@Tag("whole")
@Timeout(120)
final class ImportTest {
    private static String versions(TreeMember member, String path) {
        return member.zk("stat", path).out().replaceAll("(?m)^[cmp]Zxid.*\n", "");
    }

    @Test
    void nodesKeepTheirVersionsAndTheNextNumber() throws Exception {
        try (TreeMember from = new TreeMember();
                TreeMember to = new TreeMember()) {
            from.zk("create", "/app", "one");
            from.zk("set", "/app", "two");
            from.zk("create", "/app/queue");
            from.zk("create", "/app/queue/job-", "a", "-s");
            from.zk("create", "/app/queue/job-", "b", "-s");
            from.zk("delete", "/app/queue/job-0000000001");

            Run run = Run.of("zookeeper", "import", from.server() + "/app", "--admin", to.admin());
            assertThat(run.status()).as(run.err()).isZero();
            assertThat(run.out()).startsWith("equal at ").endsWith(": 3 nodes\n");
            for (String path : new String[] {"/app", "/app/queue", "/app/queue/job-0000000000"}) {
                assertThat(to.zk("get", path).out()).isEqualTo(from.zk("get", path).out());
                assertThat(versions(to, path)).isEqualTo(versions(from, path));
            }
            assertThat(to.zk("create", "/app/queue/job-", "-s").out())
                    .isEqualTo("/app/queue/job-0000000002\n");

            Run again = Run.of("zookeeper", "import", from.server() + "/app", "--admin", to.admin());
            assertThat(again.status()).isEqualTo(ExitStatus.NO.status());
            assertThat(again.err()).contains("the node /app exists already", "--into");
            Run elsewhere = Run.of("zookeeper", "import", from.server() + "/app", "--into", "/old/copy",
                    "--admin", to.admin());
            assertThat(elsewhere.status()).as(elsewhere.err()).isZero();
            assertThat(to.zk("get", "/old/copy").out()).isEqualTo("two");
        }
    }

    @Test
    void changesAreFollowedUntilTheCommandIsInterrupted() throws Exception {
        try (TreeMember from = new TreeMember();
                TreeMember to = new TreeMember()) {
            from.zk("create", "/app", "one");
            from.zk("create", "/app/gone");
            AtomicReference<Run> run = new AtomicReference<>();
            Thread following = Thread.ofVirtual().start(() -> run.set(Run.of("zookeeper", "import",
                    from.server(), "--follow", "--admin", to.admin())));
            await().atMost(60, SECONDS).until(() -> to.zk("get", "/app/gone").status() == 0);

            from.zk("set", "/app", "two");
            from.zk("create", "/app/new", "three");
            from.zk("delete", "/app/gone");

            await().atMost(60, SECONDS).untilAsserted(() -> {
                assertThat(to.zk("ls", "/", "-R").out()).isEqualTo(from.zk("ls", "/", "-R").out());
                assertThat(to.zk("get", "/app").out()).isEqualTo("two");
            });
            following.interrupt();
            following.join();
            assertThat(run.get().status()).as(run.get().err()).isZero();
            assertThat(run.get().out()).contains("equal at ");
        }
    }

    @Test
    void containersAreNamedByPatternsAndApplicationsAreNotOverwritten() throws Exception {
        try (TreeMember from = new TreeMember();
                TreeMember to = new TreeMember()) {
            from.zk("create", "/locks");
            from.zk("create", "/locks/a", "-c");
            from.zk("create", "/locks/a/child");
            from.zk("delete", "/locks/a/child");
            from.zk("create", "/locks/a/b");
            AtomicReference<Run> run = new AtomicReference<>();
            Thread following = Thread.ofVirtual().start(() -> run.set(Run.of("zookeeper", "import",
                    from.server() + "/locks", "--containers", "/locks/*", "--follow", "--admin",
                    to.admin())));
            await().atMost(60, SECONDS).until(() -> to.zk("get", "/locks/a/b").status() == 0);
            List<String> containers = new ArrayList<>();
            try (AdminPort admin = new AdminPort(to.admin())) {
                ReceivedBackup.of(admin.backup()).tree().forEach(element -> {
                    if (element instanceof TreeElement.OfNode node
                            && node.lifetime() == Lifetime.CONTAINER) {
                        containers.add(node.path());
                    }
                });
            }
            assertThat(containers).containsExactly("/locks/a");

            to.zk("set", "/locks", "of an application");
            from.zk("set", "/locks", "late");
            following.join();
            assertThat(run.get().status()).isEqualTo(ExitStatus.NO.status());
            assertThat(run.get().err()).contains("applications use the copy already");
            assertThat(to.zk("get", "/locks").out()).isEqualTo("of an application");
        }
    }
}
