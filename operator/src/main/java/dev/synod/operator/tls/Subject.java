package dev.synod.operator.tls;

import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The subject of a certificate.
 *
 * @param text a readable description of the holder
 * @param roles what the holder may do; none if it is among the URIs
 * @param dnsNames host names of the holder; none if it is only a client
 * @param uris additional names of the holder
 */
public record Subject(String text, Set<CertificateRole> roles, List<String> dnsNames, List<String> uris) {
    /** Prefix of the name of a client, as members read it (docs/operate/access.md). */
    private static final String CLIENT = "urn:synod:client:";

    /**
     * In a member's certificate: every member has its own certificate, so the shared one no longer identifies
     * a member.
     */
    public static final String ALL_OWN = "urn:synod:members:own-certificates";

    /** Prefix of the UUID of a member, as members read it. */
    private static final String MEMBER = "urn:synod:member:";

    public Subject {
        roles = Set.copyOf(roles);
        dnsNames = List.copyOf(dnsNames);
        uris = List.copyOf(uris);
    }

    /** All URIs: the roles, then the additional names. */
    public List<String> allUris() {
        return Stream.concat(roles.stream().sorted().map(CertificateRole::uri), uris.stream()).toList();
    }

    /** All subject alternative names. */
    Set<String> names() {
        return Stream.concat(dnsNames.stream(), allUris().stream()).collect(Collectors.toSet());
    }

    /** Without additional names. */
    public Subject(String text, Set<CertificateRole> roles, List<String> dnsNames) {
        this(text, roles, dnsNames, List.of());
    }

    /** Returns the subject for the client {@code agent:NAME}. */
    public static Subject client(String text, String name) {
        return new Subject(text, Set.of(CertificateRole.AGENT), List.of(), List.of(CLIENT + name));
    }

    /**
     * Returns the subject for the client {@code agent:NAME} in another namespace. Members accept its role
     * only while the cluster allows the namespace.
     */
    public static Subject clientIn(String namespace, String name) {
        return new Subject("agent " + name, Set.of(), List.of(),
                List.of(CertificateRole.AGENT.uri() + ":" + namespace, CLIENT + name));
    }

    /** Whether it has any role. */
    boolean hasRole() {
        return !roles.isEmpty() || uris.stream().anyMatch(uri -> uri.startsWith(CertificateRole.AGENT.uri()));
    }

    /**
     * For one member.
     *
     * @param allOwn whether every member has its own certificate
     */
    static Subject member(UUID member, List<String> dnsNames, boolean allOwn) {
        String own = MEMBER + member;
        return new Subject("member " + member, Set.of(CertificateRole.MEMBER), dnsNames,
                allOwn ? List.of(own, ALL_OWN) : List.of(own));
    }
}
