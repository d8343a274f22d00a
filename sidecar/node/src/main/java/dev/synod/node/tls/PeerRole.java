package dev.synod.node.tls;

import java.security.cert.X509Certificate;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The role of the owner of a certificate. The subject alternative names contain it as a URI, for example
 * {@code urn:synod:role:member}. A certificate can have several roles.
 */
public enum PeerRole {
    /** Takes part in the protocol between members. */
    MEMBER,
    /** Forwards calls of applications. */
    AGENT,
    /** Administers members. */
    OPERATOR;

    private static final String PREFIX = "urn:synod:role:";

    /**
     * Prefix of the role of agents in another Kubernetes namespace. Members of releases without
     * {@link AllowedAgents} do not know this role, so they never accept a namespace that was removed.
     */
    public static final String AGENT_OF_NAMESPACE = PREFIX + "agent:";

    /** The URI in a certificate. */
    public String uri() {
        return PREFIX + word();
    }

    /** The roles in a certificate. */
    public static Set<PeerRole> of(X509Certificate certificate) {
        Set<PeerRole> roles = EnumSet.noneOf(PeerRole.class);
        List<String> shown = CertificateNames.after(PREFIX, certificate);
        for (PeerRole role : values()) {
            if (shown.contains(role.word())) {
                roles.add(role);
            }
        }
        if (shown.stream().anyMatch(word -> (PREFIX + word).startsWith(AGENT_OF_NAMESPACE))) {
            roles.add(AGENT);
        }
        return roles;
    }

    /** The name in messages and in the log. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
