package dev.synod.operator.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class WebhookCertificateTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String HOST = "webhook.synod-system.svc";

    private static WebhookCertificate process() {
        return new WebhookCertificate("operator", NOW, new SecureRandom());
    }

    @Test
    void aCertificateIsRenewedLongBeforeItExpires() {
        WebhookCertificate own = process();
        var first = own.current(HOST, NOW);
        assertThat(own.current(HOST, NOW.plus(Duration.ofDays(59)))).isEqualTo(first);
        assertThat(own.current(HOST, NOW.plus(Duration.ofDays(61))).getNotAfter())
                .isAfter(first.getNotAfter());
    }

    @Test
    void aRunningProcessStaysTrustedWhileAnotherOneRestartsAgainAndAgain() {
        WebhookCertificate running = process();
        String own = running.among("");
        String trusted = own;
        for (int restart = 0; restart < 40; restart++) {
            WebhookCertificate other = process();
            trusted = other.among(trusted);
            assertThat(trusted).contains(own);
            trusted = running.among(trusted);
            assertThat(running.among(other.among(trusted))).as("both stop writing").isEqualTo(trusted);
        }
        assertThat(KeyMaterial.split(trusted)).hasSize(16);
    }
}
