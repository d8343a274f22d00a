package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.ErrorReason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BearerTest {
    private final ScriptedSidecar sidecar = new ScriptedSidecar();
    private final SkippingTime time = new SkippingTime();
    private Path file = Path.of("token");

    @BeforeEach
    void writeTheFirstToken(@TempDir Path folder) throws IOException {
        file = Files.writeString(folder.resolve("token"), "first\n");
    }

    @AfterEach
    void stop() {
        sidecar.close();
    }

    private Coordination.Builder client() {
        return sidecar.client().time(time).tokenFile(file);
    }

    @Test
    void readsTheFileAgainAfterASecond() throws Exception {
        try (Coordination coordination = client().withoutSession().connect()) {
            coordination.values().get("k");
            Files.writeString(file, "\uFEFFsecond\r\n", StandardCharsets.UTF_16LE);
            time.pauseProcess(Bearer.FRESH_NANOS);

            coordination.values().get("k");

            assertThat(sidecar.authorizations).containsExactly("Bearer first", "Bearer second");
        }
    }

    @Test
    void doesNotReadTheFileForEachCall() throws Exception {
        try (Coordination coordination = client().withoutSession().connect()) {
            for (int call = 0; call < 100; call++) {
                Files.writeString(file, "token-" + call);
                coordination.values().get("k");
            }

            assertThat(sidecar.authorizations).hasSize(100);
            assertThat(sidecar.authorizations.stream().distinct()).hasSizeLessThan(100);
        }
    }

    @Test
    void callsSucceedWhileTheTokenIsReplaced() throws Exception {
        try (Coordination coordination = client().withoutSession().connect()) {
            coordination.values().get("k");
            for (int replaced = 0; replaced < 5; replaced++) {
                Files.writeString(file, "token-" + replaced);
                sidecar.acceptOnly("Bearer token-" + replaced);

                // Without a session, the client repeats this only if the sidecar has not looked at it.
                coordination.values().put("k", Value.of("v"));
            }
        }
        assertThat(sidecar.put.requests()).hasSize(5);
    }

    @Test
    void aWatchOpensWhileTheTokenIsReplaced() throws Exception {
        try (Coordination coordination = client().withoutSession().connect()) {
            coordination.values().get("k");
            Files.writeString(file, "second");
            sidecar.acceptOnly("Bearer second");

            Watch watch = coordination.election("e").observe(view -> {});

            await().until(() -> !sidecar.observe.requests().isEmpty());
            watch.close();
        }
    }

    @Test
    void aWrongTokenFailsTheCallAtOnce() {
        sidecar.acceptOnly("Bearer other");

        try (Coordination coordination = client().withoutSession().connect()) {
            assertThatThrownBy(() -> coordination.values().get("k")).isInstanceOfSatisfying(
                    CoordinationException.class, failure -> assertThat(failure.reason())
                            .isEqualTo(ErrorReason.ERROR_REASON_UNAUTHENTICATED));
        }
        assertThat(sidecar.authorizations).containsExactly("Bearer first");
    }

    @Test
    void reportsAFileThatCannotBeRead() throws Exception {
        Files.delete(file);

        assertThatThrownBy(() -> client().connect())
                .isInstanceOfSatisfying(CoordinationException.class, failure -> {
                    assertThat(failure.reason()).isEqualTo(ErrorReason.ERROR_REASON_UNAUTHENTICATED);
                    assertThat(failure).hasMessageContaining("SYNOD_TOKEN_FILE");
                });
    }
}
