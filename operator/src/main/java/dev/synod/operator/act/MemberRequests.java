package dev.synod.operator.act;

import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.members.MemberAdmin.ObservedMembers;
import dev.synod.operator.members.MemberAdmin.Target;
import dev.synod.operator.members.MemberException;
import dev.synod.operator.model.ClusterSecrets;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.tls.Authorities;
import dev.synod.operator.tls.Issued;
import dev.synod.operator.tls.MemberCertificates;
import dev.synod.operator.tls.MemberCertificates.Applicant;
import dev.synod.operator.tls.Subject;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.InstantSource;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives members the certificates that name them where an issuer of cert-manager signs. The rule is that of
 * {@link MemberCertificates}. An issuer signs the names that a request has, so the member signs one with the
 * names that the operator decides on; its key never leaves its volume.
 */
public final class MemberRequests {
    private static final Logger LOG = LoggerFactory.getLogger(MemberRequests.class);

    private final MemberAdmin members;
    private final CertificateRequests requests;
    private final CertificateProblems problems;
    private final InstantSource clock;

    /** Uses the connections of the process. */
    public MemberRequests(MemberAdmin members, CertificateRequests requests, CertificateProblems problems,
            InstantSource clock) {
        this.members = members;
        this.requests = requests;
        this.problems = problems;
        this.clock = clock;
    }

    /**
     * Requests the certificates that are due, and installs those that were issued. A failure of one member
     * does not delay the others.
     */
    public void keep(DesiredObjects desired, Authorities authorities, Target target, ObservedMembers seen) {
        Names names = target.names();
        boolean allOwn = MemberIssuer.allOwn(seen);
        seen.applicants().forEach((slot, applicant) -> {
            try {
                MemberCertificates.due(authorities, applicant, ClusterSecrets.dnsNames(names, slot),
                        allOwn, clock.instant())
                        .ifPresent(subject -> keep(desired, authorities, target, slot, applicant, subject));
                problems.reportMember(names, names.pod(slot), null);
            } catch (MemberException | KubernetesClientException | Obstacle | IllegalArgumentException e) {
                problems.reportMember(names, names.pod(slot), e);
                LOG.warn("{}/{}: {}", names.namespace(), names.cluster(), e.getMessage());
            }
        });
    }

    private void keep(DesiredObjects desired, Authorities authorities, Target target, Slot slot,
            Applicant applicant, Subject subject) {
        Names names = target.names();
        String name = names.request(applicant.member());
        Optional<Issued> answer = requests.answer(desired, name, MemberCertificates.key(applicant), subject,
                () -> members.requestCertificate(target, slot, subject));
        if (answer.isEmpty()) {
            return;
        }
        if (!MemberCertificates.isOf(authorities, answer.get())) {
            // The issuer has another authority or intermediate. The shared certificates change first.
            requests.meet(names, name, answer.get());
            return;
        }
        members.installCertificate(target, slot, answer.get().certificate());
        requests.discard(names, name);
        LOG.info("{}/{}: member {} in pod {} has received a certificate", names.namespace(), names.cluster(),
                applicant.member(), names.pod(slot));
    }
}
