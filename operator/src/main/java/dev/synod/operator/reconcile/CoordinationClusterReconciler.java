package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.operator.act.AgentSecretKeeper;
import dev.synod.operator.act.AgentSecrets;
import dev.synod.operator.act.Applier;
import dev.synod.operator.act.CertificateProblems;
import dev.synod.operator.act.CertificateRequests;
import dev.synod.operator.act.MemberIssuer;
import dev.synod.operator.act.MemberRequests;
import dev.synod.operator.act.ObjectKeeper;
import dev.synod.operator.act.SecretKeeper;
import dev.synod.operator.act.Steps;
import dev.synod.operator.api.ApiClients;
import dev.synod.operator.api.ApiFailures;
import dev.synod.operator.api.ListBudget;
import dev.synod.operator.api.Watched;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.AgentNamespace;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.model.PodNames;
import dev.synod.operator.observe.DesiredReader;
import dev.synod.operator.observe.IneffectiveSettings;
import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.observe.ObservedBackups;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.observe.PodReadiness;
import dev.synod.operator.observe.SpecCheck;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.queue.Turns;
import dev.synod.operator.status.FaultTolerance;
import dev.synod.operator.status.PassResult;
import dev.synod.operator.status.StatusBuilder;
import dev.synod.operator.status.TeamReport;
import dev.synod.operator.status.Waiting;
import dev.synod.operator.tls.MemberCertificates;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.javaoperatorsdk.operator.api.config.informer.Informer;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.ControllerConfiguration;
import io.javaoperatorsdk.operator.api.reconciler.ErrorStatusUpdateControl;
import io.javaoperatorsdk.operator.api.reconciler.EventSourceContext;
import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.javaoperatorsdk.operator.api.reconciler.RetryInfo;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import io.javaoperatorsdk.operator.processing.event.source.EventSource;
import java.net.HttpURLConnection;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The framework calls this class, for different clusters on several threads, but never twice at the same time
 * for one cluster. It runs a pass and reports the result: in the status, which is written only if it has
 * changed, in events, and in the log.
 */
@ControllerConfiguration(name = CoordinationClusterReconciler.NAME, fieldManager = Applier.FIELD_MANAGER,
        // Annotations contain requests too, and do not change the generation.
        generationAwareEventProcessing = false,
        // To release the resources of a deleted cluster without a finalizer, which a person might have to
        // remove.
        triggerReconcilerOnAllEvents = true,
        // The library holds a whole page in memory, and each cluster may have 1.5 MiB.
        informer = @Informer(onUpdateFilter = WakingChange.class, informerListLimit = 5))
public final class CoordinationClusterReconciler implements Reconciler<CoordinationCluster> {
    /** Name of the controller, in metrics and logs. */
    public static final String NAME = "coordinationcluster";

    private static final Logger LOG = LoggerFactory.getLogger(CoordinationClusterReconciler.class);

    /** A status that has not changed is written again after this time, to show that an operator runs. */
    private static final Duration STATUS_AGE_MAX = Duration.ofMinutes(10);

    /** After this number of attempts, a refusal of the API server is treated as final. */
    private static final int ATTEMPTS_MAX = 3;

    /**
     * Status codes of an overloaded API server, or of a proxy before one that is not available. A missing
     * response has no code.
     */
    private static final Set<Integer> AWAY = Set.of(429, HttpURLConnection.HTTP_BAD_GATEWAY,
            HttpURLConnection.HTTP_UNAVAILABLE, HttpURLConnection.HTTP_GATEWAY_TIMEOUT);

    /** Half of the threads, so that the clusters of one namespace cannot keep all others waiting. */
    static final int PASSES_IN_A_NAMESPACE_MAX = 8;

    private final Pass.Tools tools;
    private final AgentSecrets agentSecrets;
    private final Events events;
    private final InstantSource clock;
    private final NamedLeaders leaders = new NamedLeaders();
    private final OlderDefinition definition = new OlderDefinition();
    private final Successors successors;
    private final OwnedChanges owned;
    private final Pace pace;
    /** With the default memory, this is enough for 500 usual pods. */
    private final ListBudget lists = new ListBudget(Runtime.getRuntime().maxMemory() / 5);
    /** The number of running passes, for each namespace that has one. */
    private final Map<String, Integer> underWay = new ConcurrentHashMap<>();
    private final NodeReader nodes;
    private final Map<Names, CoordinationClusterStatus> statuses = new ConcurrentHashMap<>();
    private final Map<Names, Waiting> waits = new ConcurrentHashMap<>();

    /**
     * Creates the parts that a pass uses.
     *
     * @param teams the queue for the Secrets of teams
     * @param instance name of this operator's pod
     * @param leads whether this operator may act now
     */
    public CoordinationClusterReconciler(Watched.Scope scope, MemberAdmin members, Turns teams,
            OperatorSettings settings, String instance, BooleanSupplier leads, InstantSource clock,
            SecureRandom random) {
        KubernetesClient client = scope.client();
        ApiReader reader = new ApiReader(client, clock);
        CertificateProblems problems = new CertificateProblems(clock);
        CertificateRequests requests = new CertificateRequests(client, problems, clock);
        var keeper = new AgentSecretKeeper(ApiClients.withoutRetries(client), requests, clock, random);
        this.agentSecrets = new AgentSecrets(keeper, problems, teams, clock);
        this.tools = new Pass.Tools(reader, new Recheck(reader),
                new SecretKeeper(client, requests, problems, agentSecrets, clock, random), problems,
                new MemberIssuer(members, new MemberCertificates(random), problems, clock),
                new MemberRequests(members, requests, problems, clock),
                new ObjectKeeper(client, random),
                new Steps(client, members, UUID::randomUUID), members, settings, leads, System::nanoTime);
        this.nodes = new NodeReader(client);
        this.successors = new Successors(reader);
        this.owned = new OwnedChanges(scope);
        this.pace = new Pace(clock);
        this.events = new Events(client, clock, instance);
        this.clock = clock;
    }

    @Override
    public List<EventSource<?, CoordinationCluster>> prepareEventSources(
            EventSourceContext<CoordinationCluster> context) {
        return List.of(successors, owned);
    }

    /** What the framework keeps of a cluster. It lacks the spec and the status, so no pass may use it. */
    public static CoordinationCluster cached(CoordinationCluster cluster) {
        return WakingChange.bare(cluster);
    }

    @Override
    public UpdateControl<CoordinationCluster> reconcile(CoordinationCluster watched,
            Context<CoordinationCluster> context) {
        Names names = Names.of(watched);
        int passes = underWay.merge(names.namespace(), 1, Integer::sum);
        try {
            if (context.isPrimaryResourceDeleted()) {
                forget(names);
                successors.lookFor(names);
                return UpdateControl.noUpdate();
            }
            return passes > PASSES_IN_A_NAMESPACE_MAX
                    ? later(Pace.CROWDED)
                    : lists.during(names.namespace(), () -> pass(names));
        } catch (StackOverflowError e) { // an error would end the process for all teams
            throw new IllegalStateException("a value of the cluster is too complex", e);
        } finally {
            underWay.computeIfPresent(names.namespace(), (_, count) -> count == 1 ? null : count - 1);
        }
    }

    private static UpdateControl<CoordinationCluster> later(Duration pause) {
        return UpdateControl.<CoordinationCluster>noUpdate().rescheduleAfter(pause);
    }

    /** The Secrets of teams, which the passes leave to the turns of the queue. */
    public AgentSecrets agentSecrets() {
        return agentSecrets;
    }

    /** Whether no pass is running. */
    public boolean isIdle() {
        return underWay.isEmpty();
    }

    private UpdateControl<CoordinationCluster> pass(Names names) {
        if (!tools.leads().getAsBoolean()) {
            statuses.remove(names); // the active operator reports it
            waits.remove(names);
            return later(Pace.STANDING_BY);
        }
        CoordinationCluster cluster;
        try {
            cluster = tools.reader().cluster(names);
        } catch (KubernetesClientException e) {
            LOG.warn("{}/{}: the cluster could not be read, and the operator tries again: {}",
                    names.namespace(), names.cluster(), ApiFailures.message(e));
            return later(Pace.WAITING);
        }
        if (cluster == null || cluster.getMetadata().getDeletionTimestamp() != null) {
            // The garbage collector deletes all owned objects. Nothing must be created again meanwhile.
            forget(names);
            return later(Pace.SETTLED);
        }
        Pass.Result result = new Pass(tools, cluster).run();
        CoordinationClusterStatus status = status(cluster, result);
        statuses.put(names, status);
        report(cluster, result.outcome(), status);
        warn(cluster, result, status);
        logSilentMembers(cluster, result, status);
        UpdateControl<CoordinationCluster> control = status.equals(cluster.getStatus())
                ? UpdateControl.noUpdate()
                : UpdateControl.patchStatus(withStatus(cluster, status));
        return control.rescheduleAfter(pace.after(cluster, result, status));
    }

    /** The last status of each existing cluster; empty unless this operator is active. Any thread. */
    public Map<Names, CoordinationClusterStatus> statuses() {
        return Map.copyOf(statuses);
    }

    private void forget(Names names) {
        tools.members().forget(names);
        tools.secrets().forget(names);
        leaders.forget(names);
        pace.forget(names);
        waits.remove(names);
        statuses.remove(names);
    }

    /**
     * Handles a status that could not be written, and bugs. Expected failures of a pass are part of its
     * result.
     */
    @Override
    public ErrorStatusUpdateControl<CoordinationCluster> updateErrorStatus(CoordinationCluster watched,
            Context<CoordinationCluster> context, Exception e) {
        Names names = Names.of(watched);
        if (e instanceof KubernetesClientException answer && definition.isCauseOf(answer, clock.instant())) {
            return ErrorStatusUpdateControl.noStatusUpdate(); // the next pass writes a status that fits
        }
        if (e instanceof KubernetesClientException answer && mayPass(answer, context)) {
            LOG.atLevel(ExpectedFailures.isConflict(answer) ? Level.INFO : Level.WARN).log(
                    "{}/{}: the status could not be written, and the operator tries again: {}",
                    names.namespace(),
                    names.cluster(), ApiFailures.message(answer));
            return ErrorStatusUpdateControl.noStatusUpdate();
        }
        LOG.error("{}/{}: a pass failed unexpectedly, and the operator tries again", names.namespace(),
                names.cluster(), e);
        CoordinationCluster cluster =
                context.isPrimaryResourceDeleted() ? null : tools.reader().cluster(names);
        if (cluster == null) {
            return ErrorStatusUpdateControl.noStatusUpdate();
        }
        DesiredObjects desired =
                DesiredObjects.of(cluster, before(cluster).map(CoordinationClusterStatus::image),
                        tools.settings());
        CoordinationClusterStatus status = status(cluster, new Pass.Result(desired, null, Optional.empty(),
                new PassResult.Failed(e.getClass().getSimpleName(),
                        "an error in the operator, which tries again: " + e + "; its log has the details"),
                new TreeMap<>(), null, before(cluster).map(CoordinationClusterStatus::backup)
                        .map(it -> ObservedBackups.unknown(DesiredReader.backupRequest(cluster), ""))
                        .orElse(null),
                null));
        return status.equals(cluster.getStatus())
                ? ErrorStatusUpdateControl.noStatusUpdate()
                : ErrorStatusUpdateControl.patchStatus(withStatus(cluster, status));
    }

    /**
     * Whether the next attempt may succeed: the API server is not available, the cluster was deleted or
     * changed, the operator lacks a right, or this is one of the first attempts. The API server may refuse an
     * invalid status with any code, for example two members with the same name with 500.
     */
    private static boolean mayPass(KubernetesClientException answer, Context<CoordinationCluster> context) {
        int code = answer.getCode();
        return code <= 0 || AWAY.contains(code) || code == HttpURLConnection.HTTP_NOT_FOUND
                || code == HttpURLConnection.HTTP_CONFLICT || ExpectedFailures.isMissingRight(answer)
                || context.getRetryInfo().map(RetryInfo::getAttemptCount).orElse(0) < ATTEMPTS_MAX;
    }

    private static Optional<CoordinationClusterStatus> before(CoordinationCluster cluster) {
        return Optional.ofNullable(cluster.getStatus());
    }

    private CoordinationClusterStatus status(CoordinationCluster cluster, Pass.Result result) {
        ObservedObjects objects = result.objects();
        PodReadiness pods = objects == null ? null : PodReadiness.of(Names.of(cluster), objects);
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        Duration waited = waits.computeIfAbsent(Names.of(cluster), it -> new Waiting(before(cluster), now))
                .after(result.outcome(), cluster.getMetadata().getGeneration(), now);
        CoordinationClusterStatus status = definition.fitting(
                new StatusBuilder(result.desiredObjects(), cluster.getMetadata().getGeneration(),
                        before(cluster), DesiredReader.paused(cluster), now)
                        .with(result.backups()).accepting(result.teams()).waited(waited)
                        .located(objects == null ? Map.of() : nodes.locations(objects.pods(), now))
                        .build(result.observed(), pods, result.outcome(), result.agentNamespace()),
                now);
        boolean isRecent = ObjectReader.time(status.checkedAt())
                .filter(at -> Duration.between(at, now).abs().compareTo(STATUS_AGE_MAX) < 0).isPresent();
        return isRecent && status.equals(cluster.getStatus())
                ? status
                : definition.fitting(status.withCheckedAt(now.toString()), now);
    }

    /**
     * Contains only the name, the version and the status, because the API server would treat other fields as
     * a change of the object. The version makes the API server refuse the status if the object has changed:
     * the spec may be different now, or the object may belong to another cluster with the same name.
     */
    private static CoordinationCluster withStatus(CoordinationCluster cluster,
            CoordinationClusterStatus status) {
        CoordinationCluster fresh = new CoordinationCluster();
        fresh.setMetadata(new ObjectMetaBuilder().withName(cluster.getMetadata().getName())
                .withNamespace(cluster.getMetadata().getNamespace())
                .withResourceVersion(cluster.getMetadata().getResourceVersion()).build());
        fresh.setSpec(null);
        fresh.setStatus(status);
        return fresh;
    }

    private void report(CoordinationCluster cluster, PassResult outcome, CoordinationClusterStatus status) {
        String said = degraded(cluster.getStatus());
        switch (outcome) {
            case PassResult.Failed failed -> {
                Names names = Names.of(cluster);
                String message = PodNames.in(failed.message(), names);
                if (!message.equals(said)) {
                    LOG.warn("{}/{}: {}: {}", names.namespace(), names.cluster(), failed.reason(), message);
                }
                events.warning(cluster, failed.reason(), "Reconcile", failed.message());
            }
            case PassResult.Decided(Decision.Act act) -> events.normal(cluster, act.reason().name(),
                    act.action().getClass().getSimpleName(), act.message());
            case PassResult.Decided(Decision.Blocked blocked) -> events.warning(cluster,
                    blocked.reason().name(), "Wait", blocked.message());
            case PassResult.Paused paused -> {}
            case PassResult.Decided(Decision.Await await) -> {}
            case PassResult.Decided(Decision.Settled settled) -> {}
        }
        CoordinationClusterStatus old = cluster.getStatus();
        String leader = status.leader();
        if (leader != null
                && leaders.isAnother(Names.of(cluster), old == null ? null : old.leader(), leader)) {
            events.normal(cluster, "LeaderChanged", "Observe",
                    leader + " is the leader in epoch " + status.epoch());
        }
    }

    /** Sends events about settings that are valid, but may not do what the user expects. */
    private void warn(CoordinationCluster cluster, Pass.Result result, CoordinationClusterStatus status) {
        SpecCheck.warnings(cluster)
                .forEach(warning -> events.warning(cluster, "TooLittleMemory", "Check", warning));
        SpecCheck.smallCpuLimit(cluster.getSpec())
                .ifPresent(warning -> events.warning(cluster, "TooLittleCpu", "Check", warning));
        AgentNamespace.warning(cluster.getSpec().sidecar(), status.agentNamespace())
                .ifPresent(warning -> events.warning(cluster, "NamespacesDiffer", "Check", warning));
        events.warnIfNew(cluster, CoordinationBindingStatus.NAMES_SHARED,
                before(cluster).map(CoordinationClusterStatus::conditions).orElse(List.of()),
                status.conditions());
        Optional.ofNullable(result.teams()).flatMap(TeamReport::undecided)
                .ifPresent(warning -> events.warning(cluster, TeamReport.UNDECIDED, "Check", warning));
        Optional.ofNullable(result.teams()).flatMap(TeamReport::notInSpec)
                .ifPresent(warning -> events.warning(cluster, "NamespaceNotInSpec", "Check", warning));
        Names names = Names.of(cluster);
        tools.reader().priority().warning(names)
                .ifPresent(warning -> events.warning(cluster, "PriorityClassRefused", "Check", warning));
        if (cluster.getSpec().storage().replaceLostAfter() != null) {
            tools.reader().lostNodes().warning(names)
                    .ifPresent(warning -> events.warning(cluster, "NodesUnreadable", "Check", warning));
            FaultTolerance.sharedNode(status.members())
                    .ifPresent(warning -> events.warning(cluster, "VotersShareNode", "Check", warning));
        }
        IneffectiveSettings.spreadWithoutSelector(names, cluster.getSpec())
                .ifPresent(warning -> events.warning(cluster, "SpreadSelectsNoPod", "Check", warning));
        IneffectiveSettings.bypassedRules(cluster.getSpec())
                .ifPresent(warning -> events.warning(cluster, "RulesBypassed", "Check", warning));
        Optional.ofNullable(result.objects()).flatMap(it -> IneffectiveSettings.rolloutRestart(names, it))
                .ifPresent(warning -> events.warning(cluster, "RestartIgnored", "Check", warning));
    }

    /**
     * Logs why members did not respond, if the condition is new. Otherwise a network policy and a dead
     * process look alike.
     */
    private static void logSilentMembers(CoordinationCluster cluster, Pass.Result result,
            CoordinationClusterStatus status) {
        if (!result.silent().isEmpty() && !degraded(status).equals(degraded(cluster.getStatus()))) {
            Names names = Names.of(cluster);
            result.silent()
                    .forEach((slot, why) -> LOG.warn("{}/{}: {}", names.namespace(), names.cluster(),
                            PodNames.in(why, names)));
        }
    }

    private static String degraded(@Nullable CoordinationClusterStatus status) {
        return status == null
                ? ""
                : status.conditions().stream().filter(condition -> condition.type().equals("Degraded"))
                        .map(CoordinationClusterStatus.Condition::message).findAny().orElse("");
    }
}
