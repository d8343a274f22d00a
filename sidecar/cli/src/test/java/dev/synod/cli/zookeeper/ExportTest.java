package dev.synod.cli.zookeeper;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.Run;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Copies nodes to the port of another cluster; in {@code bench}, they go to ZooKeeper itself. */
@Tag("whole")
@Timeout(120)
final class ExportTest {
    private static Run export(TreeMember from, TreeMember to, String path, String... more) {
        Object[] arguments = new Object[5 + more.length];
        System.arraycopy(new Object[] {"zookeeper", "export", to.server() + path, "--admin", from.admin()}, 0,
                arguments, 0, 5);
        System.arraycopy(more, 0, arguments, 5, more.length);
        return Run.of(arguments);
    }

    @Test
    void differingNodesAreOnlyOverwrittenOnRequest() throws Exception {
        try (TreeMember from = new TreeMember();
                TreeMember to = new TreeMember()) {
            from.zk("create", "/app", "one");
            from.zk("create", "/app/a", "a");
            Run missing = export(from, to, "/none");
            assertThat(missing.status()).isEqualTo(ExitStatus.NO.status());
            assertThat(missing.err()).contains("the cluster has no node /none", "--from");

            Run run = export(from, to, "/new/copy", "--from", "/app");
            assertThat(run.status()).as(run.err()).isZero();
            assertThat(run.out()).startsWith("equal at ").endsWith(": 2 nodes\n");
            assertThat(to.zk("get", "/new/copy/a").out()).isEqualTo("a");

            from.zk("create", "/app/b", "b"); // as if the command had been interrupted before
            Run again = export(from, to, "/new/copy", "--from", "/app");
            assertThat(again.status()).as(again.err()).isZero();
            assertThat(again.out()).endsWith(": 3 nodes\n");

            to.zk("set", "/new/copy", "two");
            to.zk("create", "/new/copy/extra");
            from.zk("create", "/app/c");
            Run refused = export(from, to, "/new/copy", "--from", "/app");
            assertThat(refused.status()).isEqualTo(ExitStatus.NO.status());
            assertThat(refused.err()).contains("2 nodes on the ZooKeeper server differ", "/new/copy",
                    "--overwrite");
            assertThat(to.zk("ls", "/new/copy").out()).isEqualTo("a\nb\nextra\n");

            Run overwritten = export(from, to, "/new/copy", "--from", "/app", "--overwrite");
            assertThat(overwritten.status()).as(overwritten.err()).isZero();
            assertThat(to.zk("ls", "/new/copy").out()).isEqualTo("a\nb\nc\n");
            assertThat(to.zk("get", "/new/copy").out()).isEqualTo("one");
        }
    }

    @Test
    void followingEndsWhenApplicationsUseTheCopy() throws Exception {
        try (TreeMember from = new TreeMember();
                TreeMember to = new TreeMember()) {
            from.zk("create", "/app", "one");
            from.zk("create", "/app/gone");
            AtomicReference<Run> run = new AtomicReference<>();
            Thread following = Thread.ofVirtual().start(() -> run.set(export(from, to, "", "--follow",
                    "--overwrite")));
            await().atMost(60, SECONDS).until(() -> to.zk("get", "/app/gone").status() == 0);
            from.zk("set", "/app", "two");
            from.zk("delete", "/app/gone");
            await().atMost(60, SECONDS).untilAsserted(() -> {
                assertThat(to.zk("ls", "/", "-R").out()).isEqualTo(from.zk("ls", "/", "-R").out());
                assertThat(to.zk("get", "/app").out()).isEqualTo("two");
            });

            to.zk("set", "/app", "of an application");
            from.zk("set", "/app", "three");
            following.join();
            assertThat(run.get().status()).isEqualTo(ExitStatus.NO.status());
            assertThat(run.get().err()).contains("applications use the copy already");
            assertThat(to.zk("get", "/app").out()).isEqualTo("of an application");
        }
    }
}
