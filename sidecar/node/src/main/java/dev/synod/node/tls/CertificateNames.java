package dev.synod.node.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Reads the URIs in the subject alternative names of a certificate, which contain the role and name of its
 * owner.
 */
public final class CertificateNames {
    private static final int URI = 6;

    private CertificateNames() {}

    /**
     * Returns the rest of each URI that starts with {@code prefix}, such as the name in
     * {@code urn:synod:client:NAME}. The list is empty if there is no such URI, or if the names cannot be
     * read.
     */
    public static List<String> after(String prefix, X509Certificate certificate) {
        List<String> found = new ArrayList<>();
        try {
            Collection<List<?>> names = certificate.getSubjectAlternativeNames();
            for (List<?> name : names == null ? List.<List<?>>of() : names) {
                if (name.get(0).equals(URI) && name.get(1) instanceof String uri && uri.startsWith(prefix)) {
                    found.add(uri.substring(prefix.length()));
                }
            }
        } catch (CertificateParsingException e) {
            return List.of();
        }
        return List.copyOf(found);
    }
}
