package dev.synod.operator.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the attempts of a follower one by one. The mock answers any unexpected request with 404. */
@EnableKubernetesMockClient(https = false)
@Timeout(120)
@SuppressWarnings("NullAway.Init") // the extension sets the fields
final class FollowerTest {
    private static final String PATH = "/api/v1/namespaces/shop/configmaps";
    private static final String LIST = PATH + "?limit=500";
    private static final String DEEP = "[".repeat(2_000) + "]".repeat(2_000);

    /** The version of each readable object, and the problem of each other one. */
    private final Map<Key, String> objects = new HashMap<>();
    private KubernetesMockServer server;
    private KubernetesClient client;
    private Selection<ConfigMap> selection;
    private Follower<ConfigMap> follower;
    private long nowNanos;

    @BeforeEach
    void create() {
        selection = new Selection<>(ApiClients.withoutRetries(client), ConfigMap.class, "shop", "", "");
        follower = new Follower<>(selection, new Follower.Target<>() {
            @Override
            public void put(Received<ConfigMap> it) {
                objects.put(it.key(), it.object() == null ? it.problem() : it.version());
            }

            @Override
            public void remove(Key key) {
                objects.remove(key);
            }

            @Override
            public Set<Key> keys() {
                return objects.keySet();
            }

            @Override
            public long leftOut() {
                return 0;
            }
        }, () -> nowNanos);
    }

    private static Key key(String name) {
        return new Key("shop", name);
    }

    private static String object(String name, int version, String data) {
        return """
                {"data": %s, "metadata": {"namespace": "shop", "name": "%s", "resourceVersion": "%d"}}"""
                .formatted(data, name, version);
    }

    private static String watchFrom(int version) {
        return PATH + "?watch=true&allowWatchBookmarks=true&resourceVersion=" + version;
    }

    private void lists(int version, String... items) {
        server.expect().get().withPath(LIST).andReturn(200, """
                {"items": [%s], "metadata": {"resourceVersion": "%d"}}"""
                .formatted(String.join(",", items), version)).once();
    }

    private void sends(int from, String type, String object) {
        server.expect().get().withPath(watchFrom(from)).andUpgradeToWebSocket()
                .open("{\"type\": \"%s\", \"object\": %s}".formatted(type, object)).done().once();
    }

    @Test
    void anUnreadableObjectInAListOrAWatchLeavesTheOthersAlone() throws InterruptedException {
        lists(3, object("deep", 1, DEEP), object("wrong", 2, "7"), object("good", 3, "{}"));
        sends(3, "ADDED", object("later", 4, DEEP));
        follower.follow();
        assertThat(objects).isEqualTo(Map.of(key("deep"), "data is nested too deeply; allowed: 64 levels",
                key("later"), "data is nested too deeply; allowed: 64 levels",
                key("wrong"), "data is 7; allowed: an object", key("good"), "3"));
        assertThat(follower.problem()).isEmpty();
    }

    @Test
    void aRefusedWatchIsRepeatedFromItsVersionWhenTheApiServerAllowsIt() throws InterruptedException {
        lists(1, object("a", 1, "{}"));
        server.expect().get().withPath(watchFrom(1)).andReturn(429, "").withHeader("Retry-After", "20")
                .once();
        sends(1, "ERROR", "{\"code\": 429, \"details\": {\"retryAfterSeconds\": 30}}");
        sends(1, "MODIFIED", object("a", 2, "{}"));

        assertThat(follower.follow()).isGreaterThanOrEqualTo(Duration.ofSeconds(20));
        nowNanos += Follower.INTERRUPTION_MAX.toNanos();
        assertThat(follower.follow()).isGreaterThanOrEqualTo(Duration.ofSeconds(30));
        assertThat(follower.isCurrent()).as("a watch that ends at once has shown nothing").isFalse();
        follower.follow();
        assertThat(objects).containsEntry(key("a"), "2");
    }

    @Test
    void failingListsAreRepeatedAfterGrowingPauses() throws InterruptedException {
        server.expect().get().withPath(LIST).andReturn(503, "not JSON").always();
        Duration first = follower.follow();
        follower.follow();
        assertThat(follower.follow()).isGreaterThan(first.multipliedBy(2));
        assertThat(follower.problem()).contains("no current list of configmaps");
    }

    @Test
    void afterARefusalOrAnExpiredVersionItAsksForACurrentList() throws InterruptedException {
        lists(1, object("a", 1, "{}"), object("b", 1, "{}"));
        server.expect().get().withPath(watchFrom(1)).andReturn(403, "").once();
        assertThat(follower.follow()).isEqualTo(Follower.POLL);
        lists(2, object("a", 2, "{}"));
        sends(2, "ERROR", "{\"code\": 410}");
        follower.follow();
        assertThat(objects).isEqualTo(Map.of(key("a"), "2"));
        lists(3, object("a", 3, "{}"));
        sends(3, "BOOKMARK", "{\"metadata\": {\"resourceVersion\": \"4\"}}");
        follower.follow();
        assertThat(objects).isEqualTo(Map.of(key("a"), "3"));
    }

    private int readLarge() {
        lists(1, object("a", 1, "{\"text\": \"" + "x".repeat(3_000) + "\"}"));
        return selection.items().size();
    }

    @Test
    void theRunningPassesOfOneNamespaceShareTheMemoryForLists() {
        ListBudget budget = new ListBudget(10_000);
        var _ = budget.during("shop", () -> {
            assertThat(readLarge()).isOne();
            assertThatExceptionOfType(KubernetesClientException.class)
                    .isThrownBy(() -> budget.during("shop", this::readLarge))
                    .matches(ApiFailures::isUnreadable).withMessageContaining("configmaps in shop");
            return assertThat(budget.during("other", this::readLarge)).isOne();
        });
        assertThat(budget.during("shop", this::readLarge)).isOne();
    }

    @Test
    void objectsThatADecisionDoesNotNeedCannotFailItsList() {
        String large = object("large", 1, "{\"text\": \"" + "x".repeat(200_000) + "\"}");
        lists(1, large, object("small", 1, "{}"), object("deep", 1, DEEP), object("needed", 1, "{}"));
        assertThat(selection.items("needed"::equals)).extracting(it -> it.getMetadata().getName())
                .containsExactly("small", "needed");
    }
}
