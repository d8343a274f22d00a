package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import dev.synod.node.access.Access;
import dev.synod.node.access.AuditLines;
import dev.synod.node.access.Caller;
import dev.synod.state.tree.TreeOperation;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The audit log of ZooKeeper's port. {@code ZooKeeperRightsTest} checks the answers. */
final class PathCheckTest {
    private static final TreeRequest DELETION = new TreeRequest.Change(
            List.of(new TreeOperation.Delete("/own/a", -1), new TreeOperation.Delete("/other", -1)));

    private final AuditLines lines = new AuditLines();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    @TempDir private Path folder;

    private PathCheck check(String mode) throws Exception {
        Path rules = Files.writeString(folder.resolve("rules"),
                "mode paths " + mode + "\nanonymous * path:/own");
        channel.freezeTime();
        return new PathCheck(Access.of(null, null, rules), lines.log(channel.eventLoop()), Caller.ANONYMOUS);
    }

    @Test
    void aRefusalIsLoggedWithItsPath() throws Exception {
        assertThat(check("enforce").check(DELETION).request()).isInstanceOf(TreeRequest.Settled.class);

        assertThat(lines.all()).containsExactly("""
                WARN refused client=anonymous method=ZooKeeper/delete names=/other \
                outcome=PERMISSION_DENIED""");
    }

    @Test
    void anAuditRefusesNothingAndLogsFewLines() throws Exception {
        PathCheck check = check("audit");
        for (int i = 0; i < 1_000; i++) {
            assertThat(check.check(DELETION).request()).isSameAs(DELETION);
        }
        channel.advanceTimeBy(1, TimeUnit.SECONDS);
        channel.runScheduledPendingTasks();

        assertThat(lines.all()).containsExactly("""
                WARN would be refused client=anonymous method=ZooKeeper/delete names=/other \
                outcome=PERMISSION_DENIED""", """
                WARN more that would be refused within a second client=anonymous method=ZooKeeper/delete \
                count=999""");
        assertThat(check.accepts(new TreeOutput.Notified(1, 1, TreeOutput.Change.DATA, "/other"))).isTrue();
        assertThat(check.accepts("dump")).isTrue();
        assertThat(check.identify("wrong")).isTrue();
        assertThat(lines.all()).hasSize(5);
    }
}
