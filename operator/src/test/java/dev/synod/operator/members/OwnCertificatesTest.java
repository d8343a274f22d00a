package dev.synod.operator.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import dev.synod.operator.model.Clusters;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.tls.CertificateAuthority;
import dev.synod.operator.tls.CertificateRole;
import dev.synod.operator.tls.Holder;
import dev.synod.operator.tls.MemberCertificates;
import dev.synod.operator.tls.MemberCertificates.Applicant;
import dev.synod.operator.tls.RequestedCertificates;
import dev.synod.operator.tls.Subject;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.asn1.x509.GeneralName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("whole")
@Timeout(300)
final class OwnCertificatesTest {
    private static final Slot FIRST = Slot.voter(0);
    private static final Slot OBSERVER = Slot.observer(0);

    @TempDir Path folder;

    private static Shown member(RealMembers members, UUID uuid) throws Exception {
        return Shown.of(new Shown(members.authority.material().parsed(), members.authorityKey()),
                List.of(new GeneralName(GeneralName.uniformResourceIdentifier, "urn:synod:role:member"),
                        new GeneralName(GeneralName.uniformResourceIdentifier, "urn:synod:member:" + uuid)));
    }

    /** Restarts a member, so that all its links are opened again, and waits until it has caught up. */
    private static void again(RealMembers members, Slot slot) throws Exception {
        members.crash(slot);
        members.start(slot);
        await().atMost(RealMembers.PATIENCE).until(() -> {
            var seen = members.admin.look(members.target());
            var there = seen.members().get(slot);
            return there != null && there.ready() && seen.confirmed() != null
                    && there.applied() >= seen.confirmed().decided();
        });
    }

    @Test
    void membersWithAndWithoutCertificatesOfTheirOwnWorkTogether() throws Exception {
        try (RealMembers members = RealMembers.running(folder, 3)) {
            for (int ordinal = 0; ordinal < 3; ordinal++) {
                Slot slot = Slot.voter(ordinal);
                await().atMost(RealMembers.PATIENCE).until(() -> members.issue(slot).hasOwn());
                again(members, slot);
                again(members, Slot.voter((ordinal + 1) % 3));
            }
            for (int ordinal = 0; ordinal < 3; ordinal++) {
                Slot slot = Slot.voter(ordinal);
                await().atMost(RealMembers.PATIENCE)
                        .until(() -> RealMembers.saysAllOwn(members.issue(slot)));
                again(members, slot);
                again(members, Slot.voter((ordinal + 1) % 3));
            }
            Path file = folder.resolve(members.names.pod(FIRST)).resolve("volume/.member-certificate.pem");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void aMemberThatWasRemovedIsRefusedAndItsConnectionsEnd() throws Exception {
        try (RealMembers members = RealMembers.running(folder, 1)) {
            UUID observer = UUID.randomUUID();
            members.start(OBSERVER);
            members.admin.format(members.target(), OBSERVER, members.cluster, observer, List.of(), null);
            members.admin.addObserver(members.target(), observer, OBSERVER);
            members.issueAll();
            members.crash(OBSERVER);

            X509Certificate trusted = members.authority.material().parsed();
            SslContext shown = Caller.showing(trusted, "TLSv1.3", member(members, observer));
            var target = members.target();
            String host = Objects.requireNonNull(members.hosts.get(FIRST));
            String name = members.names.address(FIRST, 1);
            try (Caller before = new Caller(host, target.peerPort(), name, shown);
                    Caller admin = new Caller(host, target.adminPort(), name, shown)) {
                CompletableFuture<String> end = new CompletableFuture<>();
                assertThat(before.link(members.cluster, observer, end)).isEqualTo("OK");
                assertThat(admin.status()).isEqualTo("OK");
                members.admin.removeObserver(target, observer);
                assertThat(end.get(60, TimeUnit.SECONDS)).isNotEqualTo("OK");
                // The client resumes its TLS session, and is still refused.
                assertThat(before.link(members.cluster, observer))
                        .contains("PERMISSION_DENIED", "does not belong to the cluster");
                assertThat(admin.status()).contains("PERMISSION_DENIED", "does not belong to the cluster");
            }
        }
    }

    @Test
    void aNewcomerJoinsOnceItHasACertificateOfItsOwn() throws Exception {
        try (RealMembers members = RealMembers.running(folder, 1)) {
            members.issueAll();
            UUID newcomer = UUID.randomUUID();
            members.start(OBSERVER);
            members.admin.format(members.target(), OBSERVER, members.cluster, newcomer, List.of(), null);
            members.admin.addObserver(members.target(), newcomer, OBSERVER);
            var waiting = Objects.requireNonNull(
                    members.admin.look(members.target()).members().get(OBSERVER));
            assertThat(waiting.ready()).as("ready with the shared certificate").isFalse();
            members.issueAll();
            await().atMost(RealMembers.PATIENCE).until(() -> {
                var there = members.admin.look(members.target()).members().get(OBSERVER);
                return there != null && there.ready();
            });
        }
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT) // the others run while it waits for the end of the certificate
    void aConnectionEndsWithTheCertificateThatTheMemberHasShown() throws Exception {
        try (RealMembers members = RealMembers.running(folder, 1)) {
            Shown authority = new Shown(members.authority.material().parsed(), members.authorityKey());
            GeneralName role =
                    new GeneralName(GeneralName.uniformResourceIdentifier, "urn:synod:role:member");
            GeneralName name = new GeneralName(GeneralName.dNSName, "member");
            Shown ending = Shown.of(authority, List.of(role, name), false,
                    Instant.now().minus(Duration.ofDays(2)).plusSeconds(30));
            members.show(FIRST, ending.material(), members.authority.material().certificate());
            SslContext client =
                    Caller.showing(authority.certificate(), "TLSv1.3", Shown.of(authority, List.of(role)));
            String host = Objects.requireNonNull(members.hosts.get(FIRST));
            int port = members.target().peerPort();
            // Only the new certificate has this name.
            await().atMost(RealMembers.PATIENCE).until(() -> {
                try (Caller caller = new Caller(host, port, "member", client)) {
                    return caller.link(members.cluster, UUID.randomUUID()).equals("OK");
                }
            });
            try (Caller caller = new Caller(host, port, "member", client)) {
                CompletableFuture<String> end = new CompletableFuture<>();
                assertThat(caller.link(members.cluster, UUID.randomUUID(), end)).isEqualTo("OK");
                assertThat(end.get(60, TimeUnit.SECONDS)).isNotEqualTo("OK");
            }
        }
    }

    /**
     * Connects as an agent. Returns when the TLS session was created; for a resumed one, this is the time of
     * the first connection.
     */
    private static long session(SSLContext client, String host, int port) throws IOException {
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory()
                .createSocket(new Socket(host, port), "member", port, true)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(30_000);
            if (socket.getInputStream().read() < 0) { // the ticket arrives after the handshake
                throw new IOException("the member closed the connection");
            }
            return socket.getSession().getCreationTime();
        }
    }

    @Test
    void aResumedSessionDoesNotOutliveTheAuthorityOfItsCertificate() throws Exception {
        try (RealMembers members = RealMembers.running(folder, 1)) {
            var agent = Clusters.issue(Holder.CLIENTS, members.names, members.authority, Instant.now());
            AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
            Path key = Files.writeString(folder.resolve("agent.key"), agent.key());
            Path certificate = Files.writeString(folder.resolve("agent.crt"), agent.certificate());
            keys.updateIdentityCredentials(certificate.toFile(), key.toFile());
            SSLContext client = SSLContext.getInstance("TLSv1.3");
            client.init(new KeyManager[] {keys}, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(),
                    null);
            String host = Objects.requireNonNull(members.hosts.get(FIRST));
            int port = members.target().peerPort();
            long first = session(client, host, port);
            assertThat(session(client, host, port)).as("the client resumes").isEqualTo(first);

            CertificateAuthority next =
                    CertificateAuthority.create("orders", Instant.now(), new SecureRandom());
            members.show(FIRST, Clusters.issue(Holder.MEMBERS, members.names, next, Instant.now()),
                    next.material().certificate());
            await().atMost(RealMembers.PATIENCE).untilAsserted(
                    () -> assertThatIOException()
                            .isThrownBy(() -> session(client, host, port)));
        }
    }

    @Test
    void openSslAcceptsTheCertificateRequest() throws Exception {
        try (RealMembers members = RealMembers.running(folder, 1)) {
            Applicant applicant = await().atMost(RealMembers.PATIENCE)
                    .until(() -> members.admin.look(members.target()).applicants().get(FIRST),
                            Objects::nonNull);
            assertThat(read(applicant.request())).contains("verify OK");
            Subject subject = new Subject("", Set.of(CertificateRole.MEMBER),
                    List.of("orders-0.orders-peers"), List.of("urn:synod:member:" + applicant.member()));
            String named = members.admin.requestCertificate(members.target(), FIRST, subject);
            assertThat(read(named)).contains("verify OK", "Subject Alternative Name: critical",
                    "DNS:orders-0.orders-peers, URI:urn:synod:role:member, URI:urn:synod:member:"
                            + applicant.member());
            assertThat(RequestedCertificates.asksFor(named, MemberCertificates.key(applicant), subject))
                    .as("the same key").isTrue();
            Subject wrong = new Subject("", Set.of(), List.of("a b"));
            assertThatExceptionOfType(MemberException.class)
                    .isThrownBy(() -> members.admin.requestCertificate(members.target(), FIRST, wrong))
                    .withMessageContaining("a name is 'a b'; allowed: 1 to 255 printable ASCII");
        }
    }

    private String read(String request) throws IOException, InterruptedException {
        Path file = Files.writeString(folder.resolve("request.pem"), request);
        Process openssl = new ProcessBuilder("openssl", "req", "-verify", "-noout", "-text", "-in",
                file.toString()).redirectErrorStream(true).start();
        String text = new String(openssl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(openssl.waitFor()).isZero();
        return text;
    }
}
