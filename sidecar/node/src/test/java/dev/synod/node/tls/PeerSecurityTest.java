package dev.synod.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.node.Certificates;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class PeerSecurityTest {
    @TempDir Path folder;

    private Certificates authority;

    @BeforeEach
    void makeAuthority() throws Exception {
        authority = new Certificates(folder);
    }

    @Test
    void aCertificateShowsTheRolesInItsNames() throws Exception {
        CertificateFiles files = authority.issue(PeerRole.MEMBER, PeerRole.OPERATOR);
        assertThat(PeerRole.of(files.load().chain()[0]))
                .isEqualTo(Set.of(PeerRole.MEMBER, PeerRole.OPERATOR));
    }

    @Test
    void aCertificateWithoutARoleIsRefusedWithWhatToDo() throws Exception {
        CertificateFiles files = authority.issue();
        assertThatThrownBy(() -> PeerSecurity.of(files)).isInstanceOf(StartException.class)
                .hasMessageContainingAll(files.certificate().toString(), "no role", "urn:synod:role:member")
                .extracting(thrown -> ((StartException) thrown).code()).isEqualTo(ExitCode.CONFIGURATION);
    }

    @Test
    void aKeyOfAnotherCertificateIsRefused() throws Exception {
        CertificateFiles one = authority.issue(PeerRole.MEMBER);
        CertificateFiles other = authority.issue(PeerRole.MEMBER);
        var mixed = new CertificateFiles(one.certificate(), other.key(), one.authorities());
        PeerSecurity security = PeerSecurity.of(mixed);
        assertThatThrownBy(security::ensureSound).isInstanceOf(StartException.class)
                .hasMessageContainingAll(other.key().toString(), "does not match",
                        one.certificate().toString());
    }

    /** PowerShell's {@code >} writes UTF-16. */
    @Test
    void filesMayBeUtf16() throws Exception {
        CertificateFiles files = authority.issue(PeerRole.MEMBER);
        for (Path file : List.of(files.certificate(), files.key(), files.authorities())) {
            Files.writeString(file, '\uFEFF' + Files.readString(file), StandardCharsets.UTF_16LE);
        }
        PeerSecurity.of(files).ensureSound();
    }

    /** {@code cat ca.pem own.pem}, with files that end without a line break or begin with a mark. */
    @Test
    void certificatesMayBeJoinedInAnyOrder() throws Exception {
        CertificateFiles files = authority.issue(PeerRole.MEMBER);
        String own = Files.readString(files.certificate());
        own = own.substring(0, own.indexOf("-----BEGIN", 1)).strip();
        String issuer = Files.readString(files.authorities()).strip();
        for (String joined : List.of(issuer + "\n" + own, issuer + own, issuer + "\n\uFEFF" + own + "  \n")) {
            Files.writeString(files.certificate(), joined);
            assertThat(files.load().chain()).hasSize(2);
            PeerSecurity.of(files).ensureSound();
        }
    }

    @Test
    void aKeyMayHaveSpacesAroundItsLines() throws Exception {
        CertificateFiles files = authority.issue(PeerRole.MEMBER);
        Files.writeString(files.key(), Files.readString(files.key()).indent(2).replace("\n", " \r\n"));
        PeerSecurity.of(files).ensureSound();
    }

    @Test
    void aFileThatIsMissingOrNotPemIsNamed() throws Exception {
        CertificateFiles files = authority.issue(PeerRole.MEMBER);
        Files.writeString(files.key(), "nonsense");
        assertThatThrownBy(() -> PeerSecurity.of(files)).hasMessageContainingAll(files.key().toString(),
                "PKCS#8", "openssl pkcs8 -topk8 -nocrypt -in " + files.key());
        Files.delete(files.key());
        assertThatThrownBy(() -> PeerSecurity.of(files)).hasMessageContainingAll(files.key().toString(),
                "cannot be read");
    }

    @Test
    void newFilesAreUsedOnlyWhenTheyMatch() throws Exception {
        CertificateFiles files = authority.issue(PeerRole.MEMBER);
        PeerSecurity security = PeerSecurity.of(files);
        assertThat(security.refresh()).isFalse();
        Files.writeString(files.key(), Files.readString(authority.issue(PeerRole.MEMBER).key()));
        assertThat(security.refresh()).isFalse();
        authority.issue(files, PeerRole.MEMBER);
        assertThat(security.refresh()).isTrue();
        assertThat(security.refresh()).isFalse();
    }
}
