package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.member.tree.TreeOutput;
import dev.synod.node.InMemoryCoordinator;
import dev.synod.node.access.Access;
import dev.synod.node.access.AuditLines;
import dev.synod.node.access.Caller;
import dev.synod.node.access.RuleLag;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a notification that is refused ends a session. */
final class SessionCheckTest {
    private static final long SESSION = 7;
    private static final long LAG_NANOS = RuleLag.MAX.toNanos();

    private final AuditLines lines = new AuditLines();
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final InMemoryCoordinator coordinator = new InMemoryCoordinator(channel.eventLoop());
    @TempDir private Path folder;
    private long nanos;
    private Access access;
    private EndingSessions ending;

    @BeforeEach
    void start() throws Exception {
        access = Access.of(null, null, Files.writeString(folder.resolve("rules"), ""), () -> nanos);
        ending = new EndingSessions(coordinator, access.lag(), channel.eventLoop());
    }

    private void allow(String rules) throws Exception {
        Files.writeString(folder.resolve("rules"), rules);
        access.refresh();
    }

    private PathCheck checkOf(Caller caller) {
        return new PathCheck(access, lines.log(channel.eventLoop()), caller);
    }

    private static TreeOutput.Notified changeOf(String path) {
        return new TreeOutput.Notified(1, 1, TreeOutput.Change.DATA, path);
    }

    /** Whether the session survives a refused notification on another connection. */
    private boolean survives(boolean isResumed, String path) {
        PathCheck check = checkOf(Caller.ANONYMOUS);
        var session = new SessionCheck(coordinator, ending, check);
        session.begin(SESSION, isResumed);
        assertThat(session.survivesRequest(false)).isTrue();
        assertThat(check.accepts(changeOf(path))).isFalse();
        return session.survives(check.lack(changeOf(path)));
    }

    @Test
    void aResumedSessionWaitsOnceHoweverOftenItIsAttached() {
        assertThat(survives(true, "/a")).isTrue();
        nanos += LAG_NANOS - 1;
        assertThat(survives(true, "/b")).isTrue();
        assertThat(ending.contains(SESSION)).isFalse();

        nanos++;
        assertThat(survives(true, "/a")).isFalse();
        assertThat(ending.contains(SESSION)).isTrue();
    }

    @Test
    void aSessionWaitsAgainAfterItHasGotTheRight() throws Exception {
        assertThat(survives(true, "/a")).isTrue();
        allow("anonymous read path:/a");
        nanos += LAG_NANOS;

        assertThat(survives(true, "/b")).isTrue();
    }

    @Test
    void aRightThatThisMemberHasTakenAwayEndsASessionAtOnce() throws Exception {
        allow("anonymous read path:/a");
        allow("");

        assertThat(survives(true, "/a")).isFalse();
    }

    @Test
    void aRightThatHasBeenGoneForLongMayBeNewAgain() throws Exception {
        allow("anonymous read path:/a");
        allow("");
        nanos += LAG_NANOS;

        assertThat(survives(true, "/a")).isTrue();
    }

    @Test
    void aNewSessionDoesNotWait() {
        assertThat(survives(false, "/a")).isFalse();
    }
}
