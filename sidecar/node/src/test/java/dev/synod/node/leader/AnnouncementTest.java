package dev.synod.node.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.node.Certificates;
import dev.synod.node.tls.PeerSecurity;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which values of an election a route follows. */
@Tag("slow")
final class AnnouncementTest {
    private static final String ELECTION = "default/web";
    private static final Announcement LEADER =
            new Announcement(7, new InetSocketAddress(InetAddress.ofLiteral("fd00::3"), 7_408), "0a");

    @TempDir static Path folder;
    private static Certificates authority;
    private static PeerSecurity own;

    @BeforeAll
    static void issue() throws Exception {
        authority = new Certificates(folder);
        own = PeerSecurity.of(authority.issueToAgent("billing"));
    }

    private static void assertRefused(String value, String election, long token, String reason) {
        assertThatThrownBy(() -> Announcement.verify(value, election, token, own))
                .isInstanceOf(GeneralSecurityException.class).hasMessageContaining(reason);
    }

    @Test
    void aPodOfTheTeamIsFollowedAlsoWithARenewedCertificate() throws Exception {
        String value = LEADER.sign(ELECTION, PeerSecurity.of(authority.issueToAgent("billing")));

        assertThat(Announcement.verify(value, ELECTION, 7, own)).isEqualTo(LEADER);
    }

    @Test
    void anotherTeamIsNotFollowed() throws Exception {
        assertRefused(LEADER.sign(ELECTION, PeerSecurity.of(authority.issueToAgent("shipping"))), ELECTION, 7,
                "another team");
    }

    @Test
    void theNameOfTheTeamFromAnotherAuthorityIsNotFollowed() throws Exception {
        var forger = new Certificates(Files.createDirectory(folder.resolve("forger")));

        assertRefused(LEADER.sign(ELECTION, PeerSecurity.of(forger.issueToAgent("billing"))), ELECTION, 7,
                "not trusted");
    }

    @Test
    void aCopyIsUselessForAnotherLeadershipElectionOrAddress() throws Exception {
        String value = LEADER.sign(ELECTION, own);

        assertRefused(value, ELECTION, 8, "another leadership");
        assertRefused(value, "default/db", 7, "another leadership");
        assertRefused(value.replace(":7408 ", ":22 "), ELECTION, 7, "was changed");
    }

    @Test
    void otherValuesAreRefused() {
        for (String value : List.of("web-0", "10.0.0.1:80", "10.0.0.1:80 0a ", "10.0.0.1:80 0a !",
                "10.0.0.1:80 0a AAEAAA==", "10.0.0.1:80 0a /////w==", "a b c d")) {
            assertRefused(value, ELECTION, 7, "");
        }
    }

    @Test
    void deeplyNestedBytesDoNotEndTheThread() throws Exception {
        byte[] nested = HexFormat.of().parseHex("000100" + "3080".repeat(12_000));
        var verifying = new FutureTask<>(() -> assertRefused(
                "10.0.0.1:80 0a " + Base64.getEncoder().encodeToString(nested), ELECTION, 7, ""), true);

        Thread.ofPlatform().stackSize(256 << 10).start(verifying);

        assertThat(verifying.get()).isTrue();
    }

    @Test
    void withoutTlsOnlyLoopbackIsFollowed() throws Exception {
        String value = LEADER.sign(ELECTION, PeerSecurity.NONE);

        assertThatThrownBy(() -> Announcement.verify(value, ELECTION, 7, PeerSecurity.NONE))
                .hasMessageContaining("only to loopback");
    }
}
