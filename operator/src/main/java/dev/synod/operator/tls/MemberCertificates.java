package dev.synod.operator.tls;

import java.security.PublicKey;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Issues a certificate to each member that contains its identity, so that a removed member can be refused.
 * All members also share another certificate, from a Secret: new pods start with it, and members of release
 * 0.1.0 know only this one. The shared certificate loses its rights by these rules:
 *
 * <ol>
 *   <li>A member uses the shared certificate until it has its own. Both contain the role {@code member} and
 *   the member's host names, so members, agents and operators of every release accept either.
 *   <li>The operator signs the request of each running member, unless the member was removed from the
 *   cluster. This needs no quorum.
 *   <li>If a certificate contains the identity of a member, both ends of a connection check that it is the
 *   expected member.
 *   <li>When a quorum confirms level 2, release 0.1.0 cannot come back. When every member of the
 *   configuration also uses its own certificate, the operator replaces these certificates by ones that say so
 *   ({@link Subject#ALL_OWN}).
 *   <li>A member with such a certificate refuses the shared one on the port for members and agents. Members
 *   may get there in any order, because by then each of them uses a certificate that the others accept. A new
 *   member waits until the operator has issued its certificate.
 *   <li>If a member's own certificate has expired because no operator renewed it, the member uses the shared
 *   one again, and accepts it from others.
 * </ol>
 *
 * <p>The operator stores nothing about this: it compares the certificates that members use with the desired
 * ones.
 */
public final class MemberCertificates {
    private final SecureRandom random;

    /**
     * @param random creates serial numbers
     */
    public MemberCertificates(SecureRandom random) {
        this.random = random;
    }

    /**
     * What a member reports about its certificates.
     *
     * @param member its UUID
     * @param certificate PEM of its own certificate, from release 0.3.0 on with its intermediates; empty if
     *     it uses the shared one
     * @param request PEM of its request for the next one
     */
    public record Applicant(UUID member, String certificate, String request) {
        /** Whether it uses its own certificate. */
        public boolean hasOwn() {
            return !certificate.isEmpty();
        }
    }

    /**
     * Issues the next certificate of a member; empty if its current one is as desired.
     *
     * @param dnsNames host names of the member
     * @param allOwn whether every member has its own certificate. If a certificate says so, the following
     *     ones do too
     * @throws IllegalArgumentException if the request cannot be read, or is not signed with its own key
     */
    public Optional<String> next(Authorities authorities, Applicant applicant, List<String> dnsNames,
            boolean allOwn, Instant now) {
        return due(authorities, applicant, dnsNames, allOwn, now).map(
                subject -> new CertificateAuthority(Certificates.signer(authorities, now), random)
                        .issue(subject, key(applicant), now));
    }

    /** The subject of the next certificate of a member; empty as in {@link #next}. */
    public static Optional<Subject> due(Authorities authorities, Applicant applicant, List<String> dnsNames,
            boolean allOwn, Instant now) {
        Subject plain = Subject.member(applicant.member(), dnsNames, false);
        Subject full = Subject.member(applicant.member(), dnsNames, true);
        boolean said = false;
        if (applicant.hasOwn()) {
            KeyMaterial own = new KeyMaterial(applicant.certificate(), "");
            said = own.shows(full);
            if ((said || !allOwn && own.shows(plain)) && now.isBefore(own.end())
                    && Certificates.isInForce(own, authorities, now)) {
                return Optional.empty();
            }
        }
        return Optional.of(said || allOwn ? full : plain);
    }

    /** Whether a certificate is from the issuer of the one that all members share, so that they trust it. */
    public static boolean isOf(Authorities authorities, Issued answer) {
        return new KeyMaterial(answer.certificate(), "").isIssuedBy(authorities.issuing().parsed());
    }

    /**
     * The key in the request of a member.
     *
     * @throws IllegalArgumentException if the request cannot be read, or is not signed with its own key
     */
    public static PublicKey key(Applicant applicant) {
        try {
            return SigningRequest.read(applicant.request()).key();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("""
                    the certificate request of member %s is not a PKCS#10 request that is signed with its \
                    own key; restart the member, and it creates another one"""
                    .formatted(applicant.member()), e);
        }
    }
}
