package dev.synod.node.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.Certificates;
import dev.synod.node.tls.PeerRole;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class CallerTest {
    @Test
    void anAgentHasTheNameInItsCertificate(@TempDir Path folder) throws Exception {
        Certificates certificates = new Certificates(folder);

        Caller reports = Caller.agent(certificates.issueToClient("reports"));
        assertThat(reports.name()).isEqualTo("agent:reports");
        assertThat(Rules.parse("rules", "agent:reports read default/").of(reports)
                .allow(Verb.READ, "default", "x")).isTrue();

        try (InputStream plain = Files.newInputStream(certificates.issue(PeerRole.AGENT).certificate())) {
            assertThat(Caller.agent((X509Certificate) CertificateFactory.getInstance("X.509")
                    .generateCertificate(plain)).name()).isEqualTo("agent:default");
        }
    }
}
