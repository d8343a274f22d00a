package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.State;
import dev.synod.crd.CoordinationClusterStatus.Upgrade;
import dev.synod.operator.act.Keepers;
import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.api.Watched;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.OperatorSettings;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.retry.GenericRetry;
import io.javaoperatorsdk.operator.processing.retry.GenericRetryExecution;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When passes run, and what happens if the API server refuses their status. */
final class CoordinationClusterReconcilerTest {
    private static final String PATH =
            "/apis/synod.dev/v1alpha1/namespaces/shop/coordinationclusters/orders";

    private ScriptedApi api;
    private MemberAdmin members;
    private CoordinationClusterReconciler reconciler;
    private boolean leads = true;
    private Runnable whenAsked = () -> {};
    private Instant now = Instant.now();

    @BeforeEach
    void start() throws IOException {
        api = new ScriptedApi();
        members = new MemberAdmin();
        reconciler = new CoordinationClusterReconciler(
                new Watched.Scope(api.client, Set.of(), new SimpleMeterRegistry()), members,
                Keepers.turns(InstantSource.system()),
                new OperatorSettings("synod/sidecar:1", "synod-system", Map.of("app", "operator")), "test",
                this::leads, () -> now, new SecureRandom());
    }

    private boolean leads() {
        whenAsked.run();
        return leads;
    }

    @AfterEach
    void stop() {
        members.close();
        api.close();
    }

    @Test
    void theStatusIsWrittenOnlyToTheObservedObject() {
        api.has(PATH, cluster("first"));
        assertThat(reconciler.reconcile(cluster("first"), context(0)).getResource()).hasValueSatisfying(
                sent -> assertThat(sent.getMetadata().getResourceVersion()).isEqualTo("first-17"));
    }

    @Test
    void aChangeThatTheWatchMissedIsFoundByTheNextPeriodicPass() {
        CoordinationCluster watched = cluster("first");
        CoordinationCluster latest = cluster("first");
        latest.getMetadata().setGeneration(2L);
        latest.getMetadata().setAnnotations(Map.of(Annotations.PAUSED, "true"));
        api.has(PATH, latest);
        assertThat(reconciler.reconcile(watched, context(0)).getResource()).hasValueSatisfying(
                sent -> assertThat(sent.getStatus().observedGeneration()).isEqualTo(2));
        assertThat(api.stored()).as("nothing is made for a paused cluster").hasSize(1);
        api.has(PATH, null);
        assertThat(reconciler.reconcile(watched, context(0)).getResource()).isEmpty();
        assertThat(api.requests).isEmpty();
    }

    @Test
    void onlyTheActiveOperatorHasTheStatusOfAnExistingClusterForMetrics() {
        Names names = new Names("orders", "shop");
        api.has(PATH, cluster("first"));
        reconciler.reconcile(cluster("first"), context(0));
        assertThat(reconciler.statuses()).containsOnlyKeys(names);
        leads = false;
        reconciler.reconcile(cluster("first"), context(0));
        assertThat(reconciler.statuses()).isEmpty();
        leads = true;
        reconciler.reconcile(cluster("first"), context(0));
        assertThat(reconciler.statuses()).containsOnlyKeys(names);
        api.has(PATH, null);
        reconciler.reconcile(cluster("first"), context(0));
        assertThat(reconciler.statuses()).isEmpty();
    }

    @Test
    void aStatusThatHasNotChangedIsWrittenOnlyWhenItIsOld() {
        CoordinationCluster cluster = cluster("first");
        cluster.getMetadata().setAnnotations(Map.of(Annotations.PAUSED, "true"));
        api.has(PATH, cluster);
        CoordinationClusterStatus status = sent(cluster);
        cluster.setStatus(status);
        api.has(PATH, cluster);
        assertThat(reconciler.reconcile(cluster, context(0)).getResource()).isEmpty();
        cluster.setStatus(status.withCheckedAt("2001-01-01T00:00:00Z"));
        api.has(PATH, cluster);
        assertThat(sent(cluster).checkedAt()).isGreaterThanOrEqualTo(status.checkedAt());
    }

    @Test
    void aClusterThatNeverStartsGetsAGrowingPauseUntilOneOfItsPodsChanges() {
        api.has(PATH, cluster("first"));
        List<Duration> pauses = Stream.generate(this::passAndWait).limit(35).toList();
        assertThat(pauses).isSorted().contains(Duration.ofSeconds(1)).endsWith(Pace.STUCK_MAX,
                Pace.STUCK_MAX);

        api.has("/api/v1/namespaces/shop/pods/other", new PodBuilder().withNewMetadata().withName("other")
                .withUid("pod").withResourceVersion("2").endMetadata().withNewSpec().endSpec().build());
        assertThat(Stream.generate(this::passAndWait).limit(2)).containsOnly(Duration.ofSeconds(1));
    }

    @Test
    void aClusterThatHasRunKeepsItsPace() {
        CoordinationCluster cluster = cluster("first");
        cluster.getMetadata().setAnnotations(Map.of(Annotations.PAUSED, "true"));
        cluster.setStatus(Serialization.unmarshal("epoch: 1", CoordinationClusterStatus.class));
        api.has(PATH, cluster);
        assertThat(Stream.generate(this::passAndWait).limit(8)).containsOnly(Pace.SETTLED);
    }

    private Duration passAndWait() {
        Duration pause = Duration
                .ofMillis(
                        reconciler.reconcile(cluster("first"), context(0)).getScheduleDelay().orElseThrow());
        now = now.plus(pause);
        return pause;
    }

    @Test
    void aSetThatAUserHasScaledToTwoBillionPodsIsOnlyPartlyExamined() {
        api.has(PATH, cluster("first"));
        Stream.generate(this::passAndWait).limit(4).forEach(_ -> {});
        StatefulSet set = api.client.apps().statefulSets().withName("orders").require();
        set.getSpec().setReplicas(Integer.MAX_VALUE);
        api.has("/apis/apps/v1/namespaces/shop/statefulsets/orders", set);
        assertThat(sent(cluster("first")).members()).hasSizeLessThan(200);
    }

    @Test
    void aMemberThatCannotBeReadStopsOnlyThePassOfItsClusterAndIsNamed() {
        api.has(PATH, cluster("first"));
        hasUnreadablePod("orders-0");
        assertThat(sent(cluster("first")).conditions()).filteredOn(it -> it.isTrue("Stalled")).singleElement()
                .satisfies(
                        it -> assertThat(it.message())
                                .startsWith("the operator cannot read the Pod orders-0"));
        assertThat(api.requests).allMatch(it -> it.path().endsWith("/events"));
    }

    @Test
    void anotherPodWithTheLabelThatCannotBeReadStopsNothing() {
        api.has(PATH, cluster("first"));
        hasUnreadablePod("stray");
        assertThat(sent(cluster("first")).conditions()).noneMatch(it -> it.isTrue("Stalled"));
        assertThat(api.requests).anyMatch(it -> it.path().contains("/secrets"));
    }

    private void hasUnreadablePod(String name) {
        api.has("/api/v1/namespaces/shop/pods/" + name, new PodBuilder().withNewMetadata().withName(name)
                .withFinalizers(Collections.nCopies(40_000, "a")).endMetadata().build());
    }

    @Test
    void noPassUsesTheClusterInTheCacheOfTheFramework() {
        api.has(PATH, cluster("first"));
        api.answers("GET", 403);
        assertThat(passAndWait()).isEqualTo(Pace.WAITING);
        assertThat(api.requests).isEmpty();
    }

    @Test
    void oneNamespaceGetsOnlyItsShareOfTheThreads() {
        List<Optional<Long>> pauses = new ArrayList<>();
        // Each pass starts the next one while it runs.
        whenAsked = () -> pauses.add(reconciler.reconcile(cluster("first"), context(0)).getScheduleDelay());
        leads = false;
        whenAsked.run();
        assertThat(pauses).hasSize(CoordinationClusterReconciler.PASSES_IN_A_NAMESPACE_MAX + 1)
                .startsWith(Optional.of(Pace.CROWDED.toMillis()));
        assertThat(reconciler.isIdle()).isTrue();
    }

    @Test
    void anInactiveOperatorSendsNoRequests() {
        leads = false;
        UpdateControl<CoordinationCluster> control = reconciler.reconcile(cluster("first"), context(0));
        assertThat(control.getResource()).isEmpty();
        assertThat(control.getScheduleDelay()).isPresent();
        assertThat(api.requests).isEmpty();
    }

    @Test
    void aMemoryLimitThatDoesNotHoldAFullStateIsAnEvent() {
        CoordinationCluster cluster = cluster("first");
        api.has(PATH, cluster);
        reconciler.reconcile(cluster, context(0));
        assertThat(api.requests).noneMatch(sent -> sent.body().contains("TooLittleMemory"));
        cluster.setSpec(Clusters.spec("sidecar: {resources: {limits: {memory: 200Mi}}}"));
        api.has(PATH, cluster);
        reconciler.reconcile(cluster, context(0));
        assertThat(api.requests).anyMatch(sent -> sent.path().endsWith("/events")
                && sent.body().contains("TooLittleMemory") && sent.body().contains("needs 256Mi"));
    }

    @Test
    void aFailedStatusUpdateIsRetriedWithoutAnError() {
        assertThat(List.of(0, 403, 404, 409, 422, 429, 500, 503))
                .allSatisfy(code -> assertThat(told(code, 0)).isEmpty());
        assertThat(List.of(0, 404, 409, 429, 502, 503, 504))
                .allSatisfy(code -> assertThat(told(code, 99)).isEmpty());
    }

    /** If another user applies the definition, it may be older than the operator. */
    @Test
    void aFieldThatTheDefinitionDoesNotHaveIsLeftOutOfTheStatus() {
        CoordinationCluster cluster = cluster("first");
        cluster.setStatus(new CoordinationClusterStatus(1L, null, "synod/sidecar:1", null, null, null, 0,
                null,
                new State("64Mi", "40Mi", "64Mi"), new Upgrade(1, 1, null, "every release"), List.of(),
                List.of(), null, null, null, null));
        api.has(PATH, cluster);
        assertThat(sent(cluster).state()).isNotNull();
        assertThat(told(new KubernetesClientException("""
                failed to create typed patch object (shop/orders; synod.dev/v1alpha1): errors:
                  .status.state: field not declared in schema
                  .status.upgrade: field not declared in schema""", 500, null), 99)).isEmpty();
        CoordinationClusterStatus fitting = sent(cluster);
        assertThat(fitting.state()).isNull();
        assertThat(fitting.upgrade()).isNull();
        assertThat(fitting.conditions()).isNotEmpty();
    }

    private CoordinationClusterStatus sent(CoordinationCluster cluster) {
        return reconciler.reconcile(cluster, context(0)).getResource().orElseThrow().getStatus();
    }

    @Test
    void aLongOutageOfTheApiServerIsNotLoggedAsADefect() {
        assertThat(told(new KubernetesClientException("no answer", new IOException()), 99)).isEmpty();
    }

    /** An API server that has just started answers so until it has read the roles. */
    @Test
    void aMissingRightIsNotLoggedAsADefect() {
        var answer = new KubernetesClientException("coordinationclusters.synod.dev \"orders\" is forbidden:"
                + " User \"operator\" cannot patch resource \"coordinationclusters/status\"", 403, null);
        assertThat(told(answer, 99)).isEmpty();
    }

    @Test
    void aStatusThatIsRefusedRepeatedlyIsShortened() {
        api.has(PATH, cluster("first"));
        assertThat(List.of(403, 422, 500)).allSatisfy(code -> assertThat(told(code, 3)).hasValueSatisfying(
                sent -> assertThat(sent.getStatus().conditions())
                        .anySatisfy(each -> assertThat(each.message()).contains("a duplicate entry"))));
    }

    /** The status that is written after the API server has answered a status with an error. */
    private Optional<CoordinationCluster> told(int code, int attempts) {
        return told(new KubernetesClientException("a duplicate entry", code, null), attempts);
    }

    private Optional<CoordinationCluster> told(KubernetesClientException answer, int attempts) {
        ErrorStatusUpdateControl<CoordinationCluster> control =
                reconciler.updateErrorStatus(cluster("first"), context(attempts), answer);
        assertThat(control.isNoRetry()).isFalse();
        return control.getResource();
    }

    private static CoordinationCluster cluster(String uid) {
        CoordinationCluster cluster = new CoordinationCluster();
        cluster.setMetadata(new ObjectMetaBuilder().withName("orders").withNamespace("shop").withUid(uid)
                .withResourceVersion(uid + "-17").withGeneration(1L).build());
        cluster.setSpec(Clusters.spec("voters: {replicas: 3}"));
        return cluster;
    }

    /** A cluster that existed when the pass began. */
    @SuppressWarnings("unchecked")
    private static Context<CoordinationCluster> context(int attempts) {
        return (Context<CoordinationCluster>) Proxy.newProxyInstance(Context.class.getClassLoader(),
                new Class<?>[] {Context.class}, (proxy, method, arguments) -> switch (method.getName()) {
                    case "isPrimaryResourceDeleted" -> false;
                    case "getRetryInfo" -> Optional.of(new GenericRetryExecution(new GenericRetry()) {
                        @Override
                        public int getAttemptCount() {
                            return attempts;
                        }
                    });
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
