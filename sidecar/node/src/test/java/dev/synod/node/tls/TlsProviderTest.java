package dev.synod.node.tls;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.node.Certificates;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class TlsProviderTest {
    @TempDir Path folder;

    /** Makes a handshake in memory, and returns the session of the server. */
    private static SSLSession handshake(PeerSecurity client, String host, PeerSecurity server) {
        return handshake(requireNonNull(client.client()), host, server);
    }

    private static SSLSession handshake(SslContext client, String host, PeerSecurity server) {
        var accepting = new SslHandler(requireNonNull(server.server()).newEngine(ByteBufAllocator.DEFAULT));
        var calling = new SslHandler(client.newEngine(ByteBufAllocator.DEFAULT, host, 7401));
        var serverEnd = new EmbeddedChannel(accepting);
        var clientEnd = new EmbeddedChannel(calling);
        while (!clientEnd.outboundMessages().isEmpty()) {
            deliver(clientEnd, serverEnd);
            deliver(serverEnd, clientEnd);
        }
        assertThat(accepting.handshakeFuture().isSuccess()).isTrue();
        assertThat(calling.handshakeFuture().isSuccess()).isTrue();
        return accepting.engine().getSession();
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        while (!from.outboundMessages().isEmpty()) {
            to.writeInbound(from.outboundMessages().remove());
        }
    }

    @ParameterizedTest
    @CsvSource({"RSA, RSA, OPENSSL", "secp384r1, secp384r1, OPENSSL", "secp256r1, secp521r1, JDK",
        "Ed25519, secp256r1, JDK"})
    void everyKindOfKeyIsUsedWithAnImplementationThatSupportsIt(String authorityKey, String key,
            SslProvider expected) throws Exception {
        CertificateFiles files = new Certificates(folder, authorityKey, key).issue(PeerRole.MEMBER);
        assertThat(TlsProvider.of(files.load())).isEqualTo(expected);
        PeerSecurity security = PeerSecurity.of(files);
        assertThat(RoleCheck.certificateOf(handshake(security, "localhost", security)))
                .isEqualTo(files.load().chain()[0]);
    }

    @Test
    void bothImplementationsConnectWithEachOtherAndCheckTheHostName() throws Exception {
        CertificateFiles files = new Certificates(folder).issue(PeerRole.MEMBER);
        Path other = Files.createDirectory(folder.resolve("other"));
        Path unusual = new Certificates(other, "Ed25519", "secp256r1").issue(PeerRole.MEMBER).authorities();
        Files.writeString(unusual, Files.readString(unusual) + Files.readString(files.authorities()));
        var withUnusual = new CertificateFiles(files.certificate(), files.key(), unusual);
        assertThat(TlsProvider.of(files.load())).isEqualTo(SslProvider.OPENSSL);
        assertThat(TlsProvider.of(withUnusual.load())).isEqualTo(SslProvider.JDK);
        PeerSecurity boring = PeerSecurity.of(files);
        PeerSecurity jdk = PeerSecurity.of(withUnusual);

        assertThat(handshake(jdk, "localhost", boring).getCipherSuite()).contains("CHACHA20");
        assertThat(handshake(boring, "localhost", jdk).getCipherSuite()).contains("CHACHA20");
        assertThatThrownBy(() -> handshake(boring, "other.test", jdk))
                .rootCause().hasMessageContaining("other.test");
        assertThatThrownBy(() -> handshake(jdk, "other.test", boring))
                .rootCause().hasMessageContaining("other.test");
    }

    @Test
    void aChannelThatIsOlderThanTheAuthorityConnectsWithTheCurrentCertificates() throws Exception {
        CertificateFiles files = new Certificates(folder).issue(PeerRole.AGENT);
        PeerSecurity agent = PeerSecurity.of(files);
        SslContext ofChannel = requireNonNull(agent.client());

        var next = new Certificates(Files.createDirectory(folder.resolve("next")));
        CertificateFiles ofMember = next.issue(PeerRole.MEMBER);
        next.issue(files, PeerRole.AGENT);
        Files.writeString(files.authorities(), Files.readString(ofMember.authorities()));
        agent.refresh();

        assertThat(RoleCheck.certificateOf(handshake(ofChannel, "localhost", PeerSecurity.of(ofMember))))
                .isEqualTo(files.load().chain()[0]);
    }

    @Test
    void aSecondConnectionOfAClientAlsoShowsBothCertificates() throws Exception {
        CertificateFiles files = new Certificates(folder).issue(PeerRole.MEMBER);
        PeerSecurity security = PeerSecurity.of(files);
        handshake(security, "localhost", security);
        SSLSession second = handshake(security, "localhost", security); // it may resume the first session
        assertThat(RoleCheck.certificateOf(second)).isEqualTo(files.load().chain()[0]);
        assertThat(second.getLocalCertificates()).startsWith(files.load().chain()[0]);
    }
}
