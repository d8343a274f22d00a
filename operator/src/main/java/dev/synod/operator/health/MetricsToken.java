package dev.synod.operator.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.net.HttpURLConnection;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bearer token for the metrics with names. The chart creates an empty Secret, and the active operator
 * fills it. So the token does not change when the chart is rendered again, and the operator needs no
 * permission to create Secrets in its own namespace. Thread-safe.
 */
public final class MetricsToken implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsToken.class);
    private static final String KEY = "token";
    private static final int TOKEN_BYTES = 32;
    private static final Duration PERIOD = Duration.ofSeconds(30);
    private static final Duration PERIOD_WITHOUT_TOKEN = Duration.ofSeconds(3);
    private static final ResourceDefinitionContext POD_MONITORS = new ResourceDefinitionContext.Builder()
            .withGroup("monitoring.coreos.com").withVersion("v1").withKind("PodMonitor")
            .withPlural("podmonitors").withNamespaced(true).build();

    private final KubernetesClient client;
    private final String namespace;
    private final String name;
    private final BooleanSupplier leads;
    private final Thread thread = Thread.ofVirtual().name("synod-metrics-token").unstarted(this::run);
    private volatile String token = "";
    private volatile boolean isClosed;
    /** The version of the Secret that the PodMonitor was told. */
    private String announced = "";
    private boolean hasFailed;

    /**
     * Creates a token that accepts nothing yet.
     *
     * @param name the name of the Secret and of the PodMonitor that uses it; empty if there is no Secret
     * @param leads whether this operator may act now
     */
    public MetricsToken(KubernetesClient client, String namespace, String name, BooleanSupplier leads) {
        this.client = client;
        this.namespace = namespace;
        this.name = name;
        this.leads = leads;
    }

    /** Starts to follow the Secret. */
    public void start() {
        if (!name.isEmpty()) {
            thread.start();
        }
    }

    /** Whether this is the token. Wrong and correct tokens take the same time. */
    public boolean accepts(String shown) {
        String current = token;
        return !current.isEmpty() && MessageDigest.isEqual(shown.getBytes(UTF_8), current.getBytes(UTF_8));
    }

    private void run() {
        try {
            while (!isClosed) {
                turn();
                Thread.sleep(token.isEmpty() && !hasFailed ? PERIOD_WITHOUT_TOKEN : PERIOD);
            }
        } catch (InterruptedException e) {
            LOG.debug("the token for metrics is no longer read");
        }
    }

    /** Reads the Secret, and fills it if necessary. If that fails, the previous token stays valid. */
    synchronized void turn() {
        try {
            Secret secret = client.secrets().inNamespace(namespace).withName(name).get();
            token = secret == null ? "" : tokenOf(secret);
            if (secret == null) {
                failed("it does not exist; the chart creates it");
                return;
            }
            if (leads.getAsBoolean()) {
                announce(token.isEmpty() ? fill(secret) : secret);
            }
            hasFailed = false;
        } catch (RuntimeException e) { // also when the client was closed meanwhile
            failed(String.valueOf(e.getMessage()));
        }
    }

    private void failed(String reason) {
        if (!hasFailed && !isClosed) {
            LOG.warn("the Secret {}/{} with the token for metrics cannot be used: {}", namespace, name,
                    reason);
        }
        hasFailed = true;
    }

    private static String tokenOf(Secret secret) {
        return new String(Base64.getDecoder().decode(secret.getData().getOrDefault(KEY, "")), UTF_8).strip();
    }

    private Secret fill(Secret empty) {
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        String value = Base64.getEncoder().encodeToString(HexFormat.of().formatHex(random).getBytes(UTF_8));
        // This fails unless the version of the Secret is still the same.
        Secret filled = client.resource(new SecretBuilder(empty).addToData(KEY, value).build()).update();
        token = tokenOf(filled);
        LOG.info("the Secret {}/{} has a new token for metrics", namespace, name);
        return filled;
    }

    /**
     * The Prometheus operator ignores a PodMonitor whose Secret has no token, and by default it does not
     * watch the Secrets of other namespaces. It reads the Secret again when the PodMonitor changes.
     */
    private void announce(Secret secret) {
        String version = secret.getMetadata().getResourceVersion();
        if (version.equals(announced)) {
            return;
        }
        try {
            client.genericKubernetesResources(POD_MONITORS).inNamespace(namespace)
                    .resource(new GenericKubernetesResourceBuilder().withNewMetadata().withName(name)
                            .endMetadata().build())
                    .patch(PatchContext.of(PatchType.JSON_MERGE), """
                            {"metadata": {"annotations": {"synod.dev/token-version": "%s"}}}"""
                            .formatted(version));
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
                LOG.warn("the operator may not patch the PodMonitor {}/{}, so Prometheus may miss the token",
                        namespace, name);
            } else if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
        }
        announced = version;
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
    }
}
