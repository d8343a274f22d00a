package dev.synod.operator.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.operator.model.ClusterSecrets;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.tls.CertificateRole;
import dev.synod.operator.tls.Holder;
import dev.synod.operator.tls.MemberCertificates.Applicant;
import dev.synod.operator.tls.PlayedIssuer;
import dev.synod.operator.tls.PlayedIssuer.Form;
import dev.synod.operator.tls.Subject;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("whole")
@Timeout(300)
final class IssuedChainsTest {
    private static final Slot FIRST = Slot.voter(0);

    @Test
    void aMemberInstallsAndReportsEveryFormOfChainThatCertManagerProduces(@TempDir Path folder)
            throws Exception {
        Instant now = Instant.now().minusSeconds(60);
        List<PlayedIssuer> issuers = Stream.of(Form.values())
                .map(form -> new PlayedIssuer(form.name(), form, Duration.ofDays(90), now)).toList();
        try (RealMembers members = RealMembers.running(folder, 1)) {
            String trusted = members.authority.material().certificate()
                    + issuers.stream().map(PlayedIssuer::authority).collect(Collectors.joining());
            members.show(FIRST, Clusters.issue(Holder.MEMBERS, members.names, members.authority, now),
                    trusted);
            MemberAdmin.Target target = members.target().with(members.operator, trusted);
            Subject subject = new Subject("", Set.of(CertificateRole.MEMBER),
                    ClusterSecrets.dnsNames(members.names, FIRST),
                    List.of("urn:synod:member:" + members.initial.getFirst()));
            for (PlayedIssuer issuer : issuers) {
                String chain = issuer.sign(members.admin.requestCertificate(target, FIRST, subject),
                        name -> true, now);
                // The member refuses it until it has read its files again.
                await().atMost(RealMembers.PATIENCE).ignoreException(MemberException.class)
                        .untilAsserted(() -> members.admin.installCertificate(target, FIRST, chain));
                Applicant reported = await().atMost(RealMembers.PATIENCE)
                        .until(() -> members.admin.look(target).applicants().get(FIRST), Objects::nonNull);
                assertThat(reported.certificate()).isEqualToIgnoringWhitespace(chain);
            }
        }
    }
}
