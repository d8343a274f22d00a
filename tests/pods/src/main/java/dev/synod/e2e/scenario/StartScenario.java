package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.ReadmeManifests;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Waiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** How an agent delays the start and the readiness of its pod, in the cluster of the README. */
@Tag(Scenario.LONG)
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class StartScenario extends InstalledScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final int ROUNDS = 11;
    private static final String KUBECTL = "kubectl -n " + PLATFORM + " ";
    private static final String INJECT = "labels: {synod.dev/inject: shared}";
    private static final String WAIT = INJECT + ", annotations: {synod.dev/wait: %s}";
    private static final String IDLE = """
            image: 'synod.e2e/shell:1', imagePullPolicy: Never, \
            command: [dash, -c, 'trap exit TERM; echo started; sleep 9999 & wait']""";
    private static final String SLEEPER =
            "{name: sleeper, restartPolicy: Always, resources: {requests: {cpu: 20m}}, " + IDLE + "}";

    /** The pods that are compared. */
    private enum Kind {
        ALONE("no sidecar", ""),
        SLEEPING("a sidecar that sleeps", ""),
        READINESS("wait: readiness", WAIT.formatted("readiness")),
        NONE("wait: none", WAIT.formatted("none")),
        MEMBER("wait: member", WAIT.formatted("member"));

        private final String title;
        private final String metadata;

        Kind(String title, String metadata) {
            this.title = title;
            this.metadata = metadata;
        }
    }

    /** The times after the request for the pod. */
    private record Times(Duration started, Duration ready) {}

    @BeforeAll
    void install() {
        type(INSTALL + " && kubectl create namespace " + PLATFORM);
        type(withInput(KUBECTL + "apply -f -", new ReadmeManifests().cluster()));
        type(KUBECTL + "wait --for=condition=Ready coordinationcluster/shared --timeout=5m");
    }

    private PodResource pod(String name) {
        return client().pods().inNamespace(PLATFORM).withName(name);
    }

    private static Pod manifest(String name, String metadata, String sidecars, String app) {
        return Serialization.unmarshal("""
                metadata: {name: %s, namespace: %s, %s}
                spec:
                  restartPolicy: Never
                  initContainers: [%s]
                  containers: [{name: app, resources: {requests: {cpu: 100m}}, %s}]
                """.formatted(name, PLATFORM, metadata, sidecars, app), Pod.class);
    }

    private void createWithSynodctl(String name, String arguments, String variables) {
        client().resource(manifest(name, INJECT, "", "image: '%s', command: [synodctl, %s], env: [%s]"
                .formatted(Stage.sidecarImage(), arguments, variables))).create();
    }

    private ContainerStatus app(String name) {
        return pod(name).require().getStatus().getContainerStatuses().getFirst();
    }

    private void awaitLog(String name, String text) {
        String logs = KUBECTL + "logs -c app " + name;
        Waiting.until("'" + text + "' in the log of " + name, PATIENCE, () -> run(logs).out().contains(text),
                () -> run(logs + "; " + KUBECTL + "describe pod " + name).toString());
    }

    /** The log has the time of the start with more digits than the status of the pod. */
    private Times measure(Kind kind, String name) {
        Pod manifest = manifest(name, kind.metadata, kind == Kind.SLEEPING ? SLEEPER : "", IDLE);
        Instant asked = Instant.now();
        client().resource(manifest).create();
        pod(name).waitUntilCondition(it -> it != null && Readiness.isPodReady(it), PATIENCE.toSeconds(),
                TimeUnit.SECONDS);
        Instant ready = Instant.now();
        awaitLog(name, "started");
        String line = pod(name).inContainer("app").usingTimestamps().getLog();
        type(KUBECTL + "delete pod " + name);
        return new Times(Duration.between(asked, Instant.parse(line.substring(0, line.indexOf(' ')))),
                Duration.between(asked, ready));
    }

    private static Duration median(List<Times> all, Function<Times, Duration> part) {
        return all.stream().map(part).sorted().toList().get(all.size() / 2);
    }

    private static String seconds(Duration time) {
        return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1_000.0);
    }

    /** The kinds take turns, so that a change of the load affects all of them. */
    @Test
    @Order(1)
    void anApplicationStartsSoonerIfOnlyTheReadinessWaits() {
        Map<Kind, List<Times>> times = new EnumMap<>(Kind.class);
        var load = new DoubleSummaryStatistics();
        for (int round = 0; round < ROUNDS; round++) {
            for (Kind kind : Kind.values()) {
                times.computeIfAbsent(kind, _ -> new ArrayList<>())
                        .add(measure(kind, "start-" + round + "-" + kind.ordinal()));
                load.accept(ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
            }
        }

        times.forEach((kind, all) -> figure(kind.title, "started after %s, ready after %s"
                .formatted(seconds(median(all, Times::started)), seconds(median(all, Times::ready)))));
        Function<Kind, Duration> started =
                kind -> median(times.getOrDefault(kind, List.of()), Times::started);
        figure("wait: readiness, later than a sidecar that sleeps",
                seconds(started.apply(Kind.READINESS).minus(started.apply(Kind.SLEEPING))));
        figure("load", String.format(Locale.ROOT, "%.1f to %.1f on %d processors", load.getMin(),
                load.getMax(), Runtime.getRuntime().availableProcessors()));
        assertThat(started.apply(Kind.READINESS)).isLessThan(started.apply(Kind.MEMBER));
    }

    @Test
    @Order(2)
    void withoutMembersANewPodRunsButIsNotReadyAndAnOldOneStaysReady() {
        client().resource(manifest("old", INJECT, "", IDLE)).create();
        type(KUBECTL + "wait --for=condition=Ready pod/old --timeout=4m");
        List.of("shared-0", "shared-1", "shared-2").forEach(shared()::announceDeletion);
        hibernate(true);
        type(KUBECTL + "wait --for=delete --timeout=4m pod shared-0 shared-1 shared-2");

        createWithSynodctl("new", "lock, run, a, --timeout, 1m, --, synodctl, kv, watch, a", "");
        createWithSynodctl("impatient", "kv, get, a", "{name: SYNOD_STARTUP_SECONDS, value: '15'}");

        awaitLog("impatient", "has not connected within 15 s");
        Waiting.until("the start of the application", PATIENCE,
                () -> app("new").getState().getRunning() != null, () -> app("new").toString());
        assertThat(pod("new").isReady()).isFalse();
        assertThat(pod("old").isReady()).isTrue();

        hibernate(false);

        type(KUBECTL + "wait --for=condition=Ready pod/new --timeout=4m");
        String show = KUBECTL + "exec shared-0 -c synod -- synodctl lock show a";
        Waiting.until("the new pod to hold its lock", PATIENCE, () -> run(show).out().contains("new"),
                () -> run(show + "; " + KUBECTL + "logs -c app new").toString());
    }

    private void hibernate(boolean wanted) {
        type(KUBECTL + "patch coordinationcluster shared --type=merge -p '{\"spec\": {\"hibernate\": %s}}'"
                .formatted(wanted));
    }
}
