package dev.synod.operator;

import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.health.OperatorLease;
import dev.synod.operator.health.PassThreads;
import dev.synod.operator.health.ProbeServer;
import dev.synod.operator.inject.Webhook;
import dev.synod.operator.leader.LeaderLabels;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.reconcile.AgentSurvey;
import dev.synod.operator.reconcile.Bindings;
import dev.synod.operator.reconcile.CoordinationClusterReconciler;
import dev.synod.operator.reconcile.Events;
import dev.synod.operator.reconcile.TolerantReading;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.javaoperatorsdk.operator.Operator;
import io.javaoperatorsdk.operator.api.config.ConfigurationServiceOverrider;
import io.javaoperatorsdk.operator.api.config.ControllerConfigurationOverrider;
import io.javaoperatorsdk.operator.monitoring.micrometer.MicrometerMetrics;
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
import io.micrometer.core.instrument.distribution.DistributionStatisticConfig;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and connects all parts of the process, in the order in which they start. They stop in the reverse
 * order.
 */
final class Running {
    private static final Logger LOG = LoggerFactory.getLogger(Running.class);

    private static final int THREADS = 8;
    /**
     * Retries of one request, within three seconds. By default the client retries for two minutes, and by
     * then another operator may be active. The next pass tries again anyway.
     */
    private static final int RETRIES = 5;
    /**
     * A pass ends within this time: it observes the cluster, sends one command to a member, and makes a few
     * requests.
     */
    private static final Duration STOP = Duration.ofSeconds(20);
    /** A safety limit, which normal operation never reaches. */
    private static final LinearRateLimiter FUSE = new LinearRateLimiter(Duration.ofSeconds(10), 40);

    private final KubernetesClient client;
    private final MemberAdmin members;
    private final Operator operator;
    private final ProbeServer probes;
    private final PrometheusMeterRegistry registry;
    private final @Nullable OperatorLease lease;
    private final CoordinationClusterReconciler reconciler;
    private final Bindings bindings;
    private final LeaderLabels labels;
    private final AgentSurvey survey;
    private final Phase phase;
    private final @Nullable Webhook webhook;

    /**
     * The state of the process. The framework cannot be asked, because it does not respond until the start
     * has ended.
     */
    private static final class Phase {
        private volatile boolean started;
        private volatile boolean stopping;
    }

    private Running(KubernetesClient client, MemberAdmin members, Operator operator, ProbeServer probes,
            PrometheusMeterRegistry registry, @Nullable OperatorLease lease,
            CoordinationClusterReconciler reconciler, Bindings bindings, LeaderLabels labels, Phase phase,
            AgentSurvey survey, @Nullable Webhook webhook) {
        this.survey = survey;
        this.client = client;
        this.members = members;
        this.operator = operator;
        this.probes = probes;
        this.registry = registry;
        this.lease = lease;
        this.reconciler = reconciler;
        this.bindings = bindings;
        this.labels = labels;
        this.phase = phase;
        this.webhook = webhook;
    }

    /**
     * Starts all parts.
     *
     * @param end called when the process cannot continue, after the reason was logged: another operator has
     *     become active, or a watch has ended permanently. Does not return
     * @throws IOException if the address for probes or for the webhook is not available
     */
    static Running start(OperatorConfig config, Runnable end) throws IOException {
        return start(config, new ConfigBuilder().withRequestRetryBackoffLimit(RETRIES).build(), end);
    }

    /**
     * @param api how to reach the API server
     */
    static Running start(OperatorConfig config, Config api, Runnable end) throws IOException {
        PrometheusMeterRegistry registry = registry();
        KubernetesClient client = new KubernetesClientBuilder().withConfig(api)
                .withKubernetesSerialization(TolerantReading.serialization())
                .withHttpClientBuilderConsumer(builder -> builder.addOrReplaceInterceptor("requests",
                        new ApiRequests(registry)))
                .build();
        MemberAdmin members = new MemberAdmin();
        Phase phase = new Phase();
        OperatorLease lease = config.lease().isEmpty()
                ? null
                : new OperatorLease(client, config.namespace(), config.lease(), config.pod(), () -> {
                    if (!phase.stopping) {
                        end.run();
                    }
                });
        PassThreads passes = new PassThreads(THREADS);
        Operator operator = new Operator(overrider -> {
            configure(overrider, client, registry);
            overrider.withExecutorService(passes);
            overrider.withInformerStoppedHandler((informer, why) -> ended(informer, why, phase, end));
        });
        BooleanSupplier leads = lease == null ? () -> true : lease::holds;
        CoordinationClusterReconciler reconciler = new CoordinationClusterReconciler(client, members,
                config.settings(), config.pod(), leads, InstantSource.system(), new SecureRandom());
        operator.register(reconciler, overrider -> watch(overrider, config));
        Webhook.Settings injection = config.webhook();
        Webhook webhook =
                injection == null
                        ? null
                        : Webhook.start(client, injection, config.pulling(), config.pod(),
                                InstantSource.system());
        ProbeServer probes = ProbeServer.start(config.listen(), () -> notLive(passes, lease),
                () -> phase.started ? notReady(passes, lease, webhook) : "the operator is starting",
                new ClusterMetrics(registry, reconciler::statuses, leads,
                        webhook == null ? Map::of : webhook.refused()::durations,
                        InstantSource.system())::scrape);
        LOG.info("probes and metrics are served on {}:{}", probes.address().getHostString(),
                probes.address().getPort());
        operator.start();
        phase.started = true;
        if (lease != null) {
            lease.start();
        }
        Bindings bindings = new Bindings(client, config.settings(), webhook != null, config.watched(),
                reconciler::secretsChecked, InstantSource.system());
        bindings.start(leads);
        LeaderLabels labels = LeaderLabels.start(client, config.watched(), config.pod(), leads);
        var survey = new AgentSurvey(client, config.watched(),
                new Events(client, InstantSource.system(), config.pod()), registry,
                webhook == null ? pod -> {} : webhook.refused()::exists);
        survey.start(leads);
        return new Running(client, members, operator, probes, registry, lease, reconciler, bindings, labels,
                phase, survey, webhook);
    }

    private static PrometheusMeterRegistry registry() {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        // This tag would have a value for each number of retries, without a limit.
        registry.config().meterFilter(MeterFilter.ignoreTags("reconciliations.retries.number"));
        registry.config().meterFilter(new MeterFilter() {
            // The framework enables histograms, which would add seventy lines to the metrics that nobody
            // uses.
            @Override
            public DistributionStatisticConfig configure(Meter.Id id, DistributionStatisticConfig config) {
                return DistributionStatisticConfig.builder().percentilesHistogram(false).build()
                        .merge(config);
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
                .withMetrics(MicrometerMetrics.withoutPerResourceMetrics(registry));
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
    private static void ended(SharedIndexInformer<?> informer, @Nullable Throwable why, Phase phase,
            Runnable end) {
        if (why == null || phase.stopping) {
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
    private static String notLive(PassThreads passes, @Nullable OperatorLease lease) {
        String stuck = passes.problem();
        return lease == null || !stuck.isEmpty() ? stuck : lease.problem();
    }

    /** The Service of the webhook must not choose a pod that the API server does not trust yet. */
    private static String notReady(PassThreads passes, @Nullable OperatorLease lease,
            @Nullable Webhook webhook) {
        String problem = notLive(passes, lease);
        return webhook == null || !problem.isEmpty() ? problem : webhook.problem();
    }

    /** The number of passes so far, over all clusters. */
    double passes() {
        return registry.find("operator.sdk.reconciliations.success").counters().stream()
                .mapToDouble(Counter::count).sum();
    }

    /** Waits for running passes to end, then closes what they use. */
    void stop() {
        LOG.info("the operator is stopping");
        phase.stopping = true;
        bindings.close();
        survey.close();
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
        members.close();
        probes.close();
        client.close();
    }
}
