package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.CoordinationCluster;
import dev.synod.node.testing.PortBlock;
import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.model.Clusters;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookConfigurationBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The whole operator with an API server that refuses all requests for a while, including watches. */
@Tag("whole")
@Tag("long")
@Execution(ExecutionMode.CONCURRENT) // each test waits for most of its time
final class OutageTest {
    private static final Duration SOON = Duration.ofMinutes(3);
    /**
     * The number of refused requests for watches, the Lease and passes. With the pauses of the operator, this
     * takes more than a minute.
     */
    private static final int REFUSALS = 60;

    private final ScriptedApi api = new ScriptedApi();
    private final List<String> ends = new CopyOnWriteArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private PortBlock block;
    private int port;

    @BeforeEach
    void start() throws IOException {
        block = PortBlock.reserve();
        port = block.ports().getFirst();
        create("first");
    }

    @AfterEach
    void stop() throws IOException {
        http.close();
        api.close();
        block.close();
    }

    @Test
    void itStaysAliveDuringAnOutageAndContinuesAfterwards() throws Exception {
        Running operator = operator();
        try {
            awaitBegun("first");
            refuseForLong();
            create("second");
            api.isAway(false);
            awaitBegun("second");
            assertThat(ends).isEmpty();
        } finally {
            operator.stop();
        }
    }

    @Test
    void itWorksWithADefinitionThatIsOlderThanItself() throws Exception {
        api.hasNoStatusField("state");
        Running operator = operator();
        try {
            awaitBegun("first");
            await().atMost(SOON).until(() -> api.stored().toString().contains("ReconciliationPaused"));
            assertThat(api.stored().toString()).doesNotContain("provisioned\"");
        } finally {
            operator.stop();
        }
    }

    @Test
    void anOperatorThatStartsLaterWaits() throws Exception {
        api.isAway(true);
        FutureTask<Running> operator = new FutureTask<>(this::operator);
        Thread.ofPlatform().daemon().start(operator);
        await().atMost(SOON).ignoreExceptions().until(() -> probe("ready") == 503);
        refuseForLong();
        api.isAway(false);
        awaitBegun("first");
        operator.get().stop();
        assertThat(ends).isEmpty();
    }

    @Test
    void itStaysReadyWithoutWatchesForAsLongAsReadsWork() throws Exception {
        api.has("/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/synod",
                new MutatingWebhookConfigurationBuilder().withNewMetadata().withName("synod").endMetadata()
                        .addNewWebhook().withNewClientConfig().withNewService("webhook", "shop", "/", 443)
                        .endClientConfig().endWebhook().build());
        Running operator = operator(Map.of("SYNOD_WEBHOOK_CONFIGURATION", "synod",
                "SYNOD_WEBHOOK_LISTEN", "127.0.0.1:0"));
        try {
            await().atMost(SOON).until(() -> probe("ready") == 200);
            api.fillsItsCache(true);
            await().atMost(SOON).until(() -> staleCaches() == 5);
            assertThat(probe("ready")).isEqualTo(200);

            api.isAway(true);
            await().atMost(SOON).until(() -> probe("ready") == 503);
            api.isAway(false);
            await().atMost(SOON).until(() -> probe("ready") == 200);
            api.fillsItsCache(false);
            await().atMost(SOON).until(() -> staleCaches() == 0);
        } finally {
            operator.stop();
        }
    }

    private long staleCaches() throws IOException, InterruptedException {
        return get("/metrics").body().lines().filter(it -> it.matches("synod_operator_cache_stale.* 1.0"))
                .count();
    }

    private void refuseForLong() {
        int before = api.refused();
        api.isAway(true);
        await().atMost(SOON).until(() -> {
            assertThat(probe("live")).isEqualTo(200);
            return api.refused() > before + REFUSALS;
        });
    }

    private Running operator() throws IOException {
        return operator(Map.of());
    }

    private Running operator(Map<String, String> more) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of(
                OperatorConfig.IMAGE, "synod.example/none:1",
                OperatorConfig.NAMESPACE, "shop",
                OperatorConfig.WATCHED, "shop",
                OperatorConfig.LEASE, "operator",
                OperatorConfig.LISTEN, "127.0.0.1:" + port));
        settings.putAll(more);
        return Running.start(OperatorConfig.of(settings, "test"), api.config(), () -> ends.add("ended"));
    }

    private int probe(String kind) throws IOException, InterruptedException {
        return get("/healthz/" + kind).statusCode();
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return http.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private void awaitBegun(String cluster) {
        await().atMost(SOON).until(() -> api.stored()
                .containsKey("/api/v1/namespaces/shop/configmaps/" + cluster + "-bootstrap"));
    }

    private void create(String name) {
        CoordinationCluster cluster = new CoordinationCluster();
        cluster.setMetadata(new ObjectMetaBuilder().withName(name).withNamespace("shop").withUid(name)
                .withResourceVersion("1").withGeneration(1L).build());
        cluster.setSpec(Clusters.spec("voters: {replicas: 1}"));
        api.has("/apis/synod.dev/v1alpha1/namespaces/shop/coordinationclusters/" + name, cluster);
    }
}
