package dev.synod.operator.tls;

import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The certificate with which one process of the operator serves the webhook. Each process has its own
 * authority, whose key never leaves its memory. So there is no Secret, the processes need not agree on
 * anything, and a renewal does not change what the API server trusts. Thread-safe.
 */
public final class WebhookCertificate {
    /** The others belong to processes that have ended, whose keys no longer exist. */
    private static final int TRUSTED_MAX = 16;

    private final CertificateAuthority authority;
    private final KeyPair keys;
    private @Nullable KeyMaterial issued;

    /** Creates the authority of the process with this name. */
    public WebhookCertificate(String process, Instant now, SecureRandom random) {
        authority = CertificateAuthority.create(process, now, random);
        keys = CertificateAuthority.newKeys(random);
    }

    /** The key of all certificates of this process. */
    public PrivateKey key() {
        return keys.getPrivate();
    }

    /** The certificate for a host name. It is renewed if it is due. */
    public synchronized X509Certificate current(String host, Instant now) {
        Subject subject = new Subject("webhook", Set.of(CertificateRole.OPERATOR), List.of(host));
        if (issued == null || issued.isDueForRenewal(now) || !issued.shows(subject)) {
            issued = new KeyMaterial(authority.issue(subject, keys.getPublic(), now), "");
        }
        return issued.parsed();
    }

    /**
     * The authorities that the API server must trust, as PEM. A process moves its authority to the front
     * before it reaches the end, so only authorities of ended processes are dropped.
     *
     * @param trusted those that it trusts now; returned if no change is needed
     */
    public String among(String trusted) {
        String own = authority.material().certificate();
        List<String> all = new ArrayList<>(KeyMaterial.split(trusted));
        int place = all.indexOf(own);
        if (place >= 0 && place < TRUSTED_MAX / 2) {
            return trusted;
        }
        all.remove(own);
        all.addFirst(own);
        return String.join("", all.subList(0, Math.min(all.size(), TRUSTED_MAX)));
    }
}
