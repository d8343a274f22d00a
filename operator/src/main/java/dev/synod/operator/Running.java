package dev.synod.operator;

import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.api.ApiClients;
import dev.synod.operator.api.TolerantReading;
import dev.synod.operator.api.Watched;
import dev.synod.operator.api.WriteGate;
import dev.synod.operator.health.MetricsToken;
import dev.synod.operator.health.OperatorLease;
import dev.synod.operator.health.PassThreads;
import dev.synod.operator.health.ProbeServer;
import dev.synod.operator.health.Readiness;
import dev.synod.operator.inject.Webhook;
import dev.synod.operator.leader.LeaderLabels;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.queue.Turns;
import dev.synod.operator.reconcile.AgentSurvey;
import dev.synod.operator.reconcile.Bindings;
import dev.synod.operator.reconcile.CoordinationClusterReconciler;
import dev.synod.operator.reconcile.Events;
import dev.synod.operator.reconcile.TroubleSurvey;
import dev.synod.operator.sources.Sources;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.ConfigurationServiceOverrider;
import io.javaoperatorsdk.operator.api.config.ControllerConfigurationOverrider;
import io.javaoperatorsdk.operator.monitoring.micrometer.MicrometerMetricsV2;
import io.javaoperatorsdk.operator.processing.event.rate.LinearRateLimiter;
import io.javaoperatorsdk.operator.processing.retry.GenericRetry;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.config.MeterFilter;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and connects all parts of the process, in the order in which they start. They stop in the reverse
 * order.
 */
final class Running {
    private static final Logger LOG = LoggerFactory.getLogger(Running.class);

    /** A pass over a cluster that does not respond waits for 6 s, and a lost zone can have many of them. */
    private static final int THREADS = 16;
    /**
     * A pass ends within this time: it observes the cluster, sends one command to a member, and makes a few
     * requests.
     */
    private static final Duration STOP = Duration.ofSeconds(20);
    /** A safety limit, which normal operation never reaches. */
    private static final LinearRateLimiter FUSE = new LinearRateLimiter(Duration.ofSeconds(10), 40);

    private final KubernetesClient client;
    private final PrometheusMeterRegistry registry = registry();
    private final MemberAdmin members = new MemberAdmin();
    private final PassThreads passes = new PassThreads(THREADS);
    private final Turns teams = new Turns("teams", registry, System::nanoTime);
    private final Sources sources;
    private final Operator operator;
    private final @Nullable OperatorLease lease;
    private final CoordinationClusterReconciler reconciler;
    private final TroubleSurvey troubles;
    private final Bindings bindings;
    private final LeaderLabels labels;
    private final AgentSurvey survey;
    private final @Nullable Webhook webhook;
    private final Readiness readiness;
    private final MetricsToken token;
    private final ProbeServer probes;
    /** The framework cannot be asked for this, because it does not respond until the start has ended. */
    private volatile boolean isStarted;
    private volatile boolean isStopping;

    private Running(OperatorConfig config, Config api, Runnable end) throws IOException {
        InstantSource clock = InstantSource.system();
        ApiRequests requests = new ApiRequests(registry);
        client = ApiClients.create(api, TolerantReading.serialization(CoordinationClusterReconciler::cached),
                requests, new WriteGate(this::leads, requests::count, System::nanoTime));
        Watched.Scope scope = new Watched.Scope(client, config.watched(), registry);
        sources = new Sources(scope);
        lease = config.lease().isEmpty()
                ? null
                : new OperatorLease(client, config.namespace(), config.lease(), config.pod(),
                        this::canMoveLabels, () -> {
                            if (!isStopping) {
                                end.run();
                            }
                        });
        operator = new Operator(overrider -> {
            configure(overrider, client, registry);
            overrider.withExecutorService(passes);
            overrider.withInformerStoppedHandler((informer, why) -> ended(informer, why, end));
        });
        reconciler =
                new CoordinationClusterReconciler(scope, members, teams, config.settings(), config.pod(),
                        this::leads, clock, new SecureRandom());
        operator.register(reconciler, overrider -> watch(overrider, config));
        Webhook.Settings injection = config.webhook();
        webhook = injection == null
                ? null
                : Webhook.start(scope, sources, injection, config.pulling(), config.pod(), clock);
        var ofTeams = new Events(client, clock, config.pod());
        troubles = new TroubleSurvey(client, sources, members, ofTeams, clock);
        bindings = new Bindings(scope, sources, reconciler.agentSecrets(), teams, ofTeams, troubles,
                webhook != null, clock);
        bindings.start();
        sources.start();
        labels = LeaderLabels.start(scope, config.pod(), this::leads);
        survey = new AgentSurvey(scope, sources, new Events(client, clock, config.pod()), this::podChanged);
        readiness = webhook == null
                ? new Readiness(labels::problem, () -> "", () -> true)
                : new Readiness(labels::problem, sources::problem, webhook::readsWork);
        var metrics = new ClusterMetrics(registry, reconciler::statuses, this::leads,
                webhook == null ? Map::of : webhook.refused()::durations, clock);
        token = new MetricsToken(client, config.namespace(), config.metricsSecret(), this::leads);
        probes = ProbeServer.start(config.listen(), this::notLive, this::notReady, metrics::scrape,
                token::accepts, out -> {
                    out.write(metrics.scrapeNames());
                    if (leads()) { // otherwise the series of members would appear twice
                        members.writeMetrics(out);
                    }
                });
    }

    /**
     * Starts all parts.
     *
     * @param end called when the process cannot continue, after the reason was logged: another operator has
     *     become active, or a watch has ended permanently. Does not return
     * @throws IOException if the address for probes or for the webhook is not available
     */
    static Running start(OperatorConfig config, Runnable end) throws IOException {
        return start(config, ApiClients.config(), end);
    }

    /**
     * @param api how to reach the API server
     */
    static Running start(OperatorConfig config, Config api, Runnable end) throws IOException {
        Running running = new Running(config, api, end);
        running.begin();
        return running;
    }

    private void begin() {
        LOG.info("probes and metrics are served on {}:{}", probes.address().getHostString(),
                probes.address().getPort());
        operator.start();
        isStarted = true;
        if (lease != null) {
            lease.start();
        }
        troubles.start(this::leads, survey, bindings::troublesChanged);
        teams.start(() -> leads() && sources.problem().isEmpty());
        survey.start(this::leads);
        token.start();
    }

    private boolean leads() {
        return lease == null || lease.holds();
    }

    private boolean canMoveLabels() {
        return labels.problem().isEmpty();
    }

    private void podChanged(Pod pod) {
        bindings.podChanged(pod);
        if (webhook != null) {
            webhook.refused().exists(pod.getMetadata());
        }
    }

    private static PrometheusMeterRegistry registry() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        // This gauge of the framework would count a cluster again for each event of Successors.
        registry.config().meterFilter(MeterFilter.denyNameStartsWith("operator.sdk.custom_resources"));
        registry.config().meterFilter(new MeterFilter() {
            // The metrics of the framework all have this tag, but no prefix.
            @Override
            public Meter.Id map(Meter.Id id) {
                boolean isOfFramework = id.getTag("controller.name") != null;
                return isOfFramework ? id.withName("operator.sdk." + id.getName()) : id;
            }
        });
        new JvmMemoryMetrics().bindTo(registry);
        new JvmGcMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        return registry;
    }

    private static void configure(ConfigurationServiceOverrider overrider, KubernetesClient client,
            PrometheusMeterRegistry registry) {
        overrider.withKubernetesClient(client)
                .withCloseClientOnStop(false)
                .withReconciliationTerminationTimeout(STOP)
                .withStopOnInformerErrorDuringStartup(false)
                .withMetrics(MicrometerMetricsV2.newBuilder(registry).build());
    }

    private static void watch(ControllerConfigurationOverrider<CoordinationCluster> overrider,
            OperatorConfig config) {
        overrider.withRateLimiter(FUSE)
                .withRetry(new GenericRetry().withoutMaxAttempts()
                        .setInitialInterval(Duration.ofSeconds(1)).setIntervalMultiplier(1.5)
                        .setMaxInterval(Duration.ofSeconds(30).toMillis()));
        if (config.watched().isEmpty()) {
            overrider.watchingAllNamespaces();
        } else {
            overrider.settingNamespaces(config.watched());
        }
    }

    /**
     * Replaces what the framework does when a watch ends: it calls System.exit with a short message, or does
     * nothing before the first list.
     */
    private void ended(SharedIndexInformer<?> informer, @Nullable Throwable why, Runnable end) {
        if (why == null || isStopping) {
            return;
        }
        LOG.error("""
                the watch of every {} has ended permanently, so the operator restarts. If this happens \
                again, the operator cannot read one of these objects, and the cause names it. Correct or \
                delete that object, and report the problem""",
                informer.getApiTypeClass().getSimpleName(), why);
        end.run();
    }

    /**
     * Why the process is not live; empty if it is. Watches are not checked, because they reconnect by
     * themselves, and a watch that ended permanently ends the process ({@link #ended}). A restart does not
     * help if the API server is not available.
     */
    private String notLive() {
        String stuck = passes.problem();
        return lease == null || !stuck.isEmpty() ? stuck : lease.problem();
    }

    /** The Service of the webhook must not choose a pod that cannot admit pods. */
    private String notReady() {
        return Stream.of(isStarted ? "" : "the operator is starting", notLive(),
                webhook == null ? "" : webhook.problem()).filter(it -> !it.isEmpty()).findFirst()
                .orElseGet(readiness::problem);
    }

    /** The number of passes so far, over all clusters. */
    double passes() {
        return registry.find("operator.sdk.reconciliations.success.total").counters().stream()
                .mapToDouble(Counter::count).sum();
    }

    /** Waits for running passes to end, then closes what they use. */
    void stop() {
        LOG.info("the operator is stopping");
        isStopping = true;
        troubles.close();
        teams.close();
        survey.close();
        token.close();
        operator.stop();
        labels.close();
        if (lease != null) {
            if (reconciler.isIdle()) { // another operator may become active from now on
                lease.release();
            }
            lease.close();
        }
        if (webhook != null) { // late, because the Service may still choose this pod
            webhook.close();
        }
        sources.close();
        members.close();
        probes.close();
        client.close();
    }
}
