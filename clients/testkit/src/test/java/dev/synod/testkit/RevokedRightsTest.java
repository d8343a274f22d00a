package dev.synod.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Cache;
import dev.synod.client.Candidacy;
import dev.synod.client.Coordination;
import dev.synod.client.Leadership;
import dev.synod.client.LeadershipListener;
import dev.synod.client.LockHandle;
import dev.synod.client.Loss;
import dev.synod.client.Value;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The Java client loses its rights for {@code gone/}, and gets them back. */
@Tag("slow")
final class RevokedRightsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String KEPT = """
            container:admin * *
            container:web read,write,hold default/kept/
            """;
    private static final String ALL = KEPT + "container:web read,write,hold default/gone/\n";

    private final TestCluster cluster = TestCluster.start(1, ALL.lines().toList());
    private final Coordination admin = cluster.member(0).client("container:admin").connect();
    private final Coordination web = cluster.member(0).client("container:web").ttl(PATIENCE).connect();

    @AfterEach
    void stop() {
        web.forceClose();
        admin.forceClose();
        cluster.close();
    }

    private void allow(String rules) throws IOException {
        Path file = cluster.tokenFile("application").resolveSibling("rules");
        Files.move(Files.writeString(file.resolveSibling("next"), rules), file,
                StandardCopyOption.ATOMIC_MOVE);
    }

    @Test
    void holdsReportTheCauseAndALockStaysUntilItIsReleased() throws Exception {
        LockHandle kept = web.lock("kept/a").acquire();
        var lost = new CompletableFuture<Loss>();
        LockHandle gone = web.lock("gone/a").acquire().onLost(lost::complete);
        var deposed = new CompletableFuture<Loss>();
        Candidacy candidacy = web.election("gone/a").candidate("web").start(new LeadershipListener() {
            @Override
            public void onElected(Leadership leadership) {}

            @Override
            public void onDeposed(Leadership leadership, Loss why) {
                deposed.complete(why);
            }
        });
        assertThat(candidacy.await(PATIENCE)).isPresent();

        allow(KEPT);

        assertThat(lost).succeedsWithin(PATIENCE).extracting(Loss::kind)
                .isEqualTo(Loss.Kind.PERMISSION_DENIED);
        assertThat(deposed).succeedsWithin(PATIENCE).extracting(Loss::kind)
                .isEqualTo(Loss.Kind.PERMISSION_DENIED);
        assertThat(admin.election("gone/a").candidate("admin").start().await(PATIENCE)).isPresent();
        assertThat(gone.isHeld()).isFalse();
        assertThat(admin.lock("gone/a").tryAcquire()).isEmpty();
        gone.close();
        assertThat(admin.lock("gone/a").acquire(PATIENCE).isHeld()).isTrue();
        assertThat(kept.isHeld()).isTrue();
    }

    @Test
    void aCacheIsNotCurrentUntilItsRightReturns() throws Exception {
        try (Cache cache = web.values().cache("gone/")) {
            allow(KEPT);
            await().atMost(PATIENCE).until(() -> !cache.isCurrent());
            admin.values().put("gone/a", Value.of("secret"));
            assertThat(cache.values()).isEmpty();

            allow(ALL);
            await().atMost(PATIENCE).until(() -> cache.isCurrent() && cache.get("gone/a").isPresent());
        }
    }
}
