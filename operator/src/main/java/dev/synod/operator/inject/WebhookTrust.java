package dev.synod.operator.inject;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.synod.operator.tls.WebhookCertificate;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhook;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ServiceReference;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfig;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.security.MessageDigest;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the API server trust this process, and presents a certificate for the name that it calls. The API
 * server has no credential for webhooks by default, so it is recognized by a secret path.
 */
final class WebhookTrust extends X509ExtendedKeyManager {
    private static final Logger LOG = LoggerFactory.getLogger(WebhookTrust.class);
    private static final String ALIAS = "webhook";
    /** The prefix of a second configuration that sorts before those of meshes. Others work without it. */
    private static final String EARLY = "0-";
    /** Three rounds, and the time for the retries of one. */
    private static final Duration READ_AGE_MAX = Duration.ofSeconds(20);

    private final KubernetesClient client;
    private final String name;
    private final WebhookCertificate certificate;
    private final InstantSource clock;
    /** The name of the Service; empty until the API server trusts this process. */
    private volatile String host = "";
    /** When the API server last answered a read; null if it never has. */
    private volatile @Nullable Long readNanos;
    private final Map<String, String> problems = new ConcurrentHashMap<>();
    /** The secret path of each configuration. */
    private final Map<String, String> paths = new ConcurrentHashMap<>();

    WebhookTrust(KubernetesClient client, String name, WebhookCertificate certificate, InstantSource clock) {
        this.client = client;
        this.name = name;
        this.certificate = certificate;
        this.clock = clock;
    }

    /** Why the API server has never trusted this process; empty once it has. */
    String problem() {
        return host.isEmpty()
                ? "the API server does not trust the webhook yet. " + problems.getOrDefault(name, "")
                : "";
    }

    /** Whether the regular reads of the configurations show that reads of single objects work. */
    boolean readsWork() {
        Long read = readNanos;
        return read != null && System.nanoTime() - read < READ_AGE_MAX.toNanos();
    }

    /** Whether only a reader of the configurations can know this path. */
    boolean isSecret(String path) {
        return paths.values().stream()
                .anyMatch(
                        secret -> MessageDigest.isEqual(path.getBytes(US_ASCII), secret.getBytes(US_ASCII)));
    }

    /** Adds the authority and a path to the configurations if they are missing, as after a replacement. */
    void publish() {
        publish(EARLY + name);
        publish(name);
    }

    private void publish(String configuration) {
        String found = "";
        try {
            found = update(configuration);
        } catch (RuntimeException e) { // also when the client was closed meanwhile
            if (e instanceof KubernetesClientException answer
                    && answer.getCode() == HttpURLConnection.HTTP_CONFLICT) {
                return; // another pod wrote first, and the next round reads its change
            }
            found = "MutatingWebhookConfiguration %s cannot be updated: %s".formatted(configuration,
                    e.getMessage());
        }
        if (!found.isEmpty() && problems.getOrDefault(configuration, "").isEmpty()) {
            LOG.warn("{}", found);
        }
        problems.put(configuration, found);
    }

    private String update(String which) {
        var configurations = client.admissionRegistration().v1().mutatingWebhookConfigurations();
        var configuration = configurations.withName(which).get();
        readNanos = System.nanoTime();
        if (configuration == null) {
            return "MutatingWebhookConfiguration %s does not exist; the chart creates it".formatted(which);
        }
        boolean changed = false;
        String called = "";
        // A process is called only after it has added its authority, so it knows the path by then.
        String path = configuration.getWebhooks().stream().map(it -> it.getClientConfig().getService())
                .filter(service -> service != null && service.getPath() != null).findFirst()
                .map(ServiceReference::getPath).orElseGet(() -> "/" + UUID.randomUUID());
        paths.put(which, path);
        for (MutatingWebhook webhook : configuration.getWebhooks()) {
            WebhookClientConfig target = webhook.getClientConfig();
            if (target.getService() != null) {
                called = target.getService().getName() + "." + target.getService().getNamespace() + ".svc";
                String trusted = new String(
                        Base64.getDecoder().decode(Objects.toString(target.getCaBundle(), "")), US_ASCII);
                String wanted = certificate.among(trusted);
                changed |= !wanted.equals(trusted) || !path.equals(target.getService().getPath());
                target.getService().setPath(path);
                target.setCaBundle(Base64.getEncoder().encodeToString(wanted.getBytes(US_ASCII)));
            }
        }
        if (called.isEmpty()) {
            return "MutatingWebhookConfiguration %s names no Service".formatted(which);
        }
        if (changed) {
            configurations.resource(configuration).update(); // only if its version is still the same
            LOG.info("the API server trusts this pod for the webhook {}", which);
        }
        if (which.equals(name)) {
            host = called;
        }
        return "";
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
        return type.equals("EC") && !host.isEmpty() ? ALIAS : null;
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return new X509Certificate[] {certificate.current(host, clock.instant())};
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return certificate.key();
    }

    // The server uses only engines, and is never a client.

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
        return new String[] {ALIAS};
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
        return new String[0];
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return null;
    }
}
