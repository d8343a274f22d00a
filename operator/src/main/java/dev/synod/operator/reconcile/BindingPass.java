package dev.synod.operator.reconcile;

import dev.synod.crd.Agents;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingSpec;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationBindingStatus.Agent;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.crd.Sidecar;
import dev.synod.operator.act.AgentSecrets;
import dev.synod.operator.act.BindingKeeper;
import dev.synod.operator.act.Obstacle;
import dev.synod.operator.api.ApiFailures;
import dev.synod.operator.api.BoundedJson;
import dev.synod.operator.api.Key;
import dev.synod.operator.api.TolerantReading;
import dev.synod.operator.api.UnreadableObjects;
import dev.synod.operator.queue.Task.Outcome;
import dev.synod.operator.sources.AgentImage;
import dev.synod.operator.sources.ClusterOffer;
import dev.synod.operator.sources.Sources;
import dev.synod.operator.status.PassResult;
import dev.synod.operator.status.TeamReport;
import dev.synod.operator.tls.Credentials;
import dev.synod.operator.tls.StageProgress;
import dev.synod.spec.inject.Agent.Resources;
import dev.synod.spec.inject.InjectionException;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One pass over a binding: it writes the objects if the cluster allows the namespace, and returns the status.
 * Otherwise it writes and deletes nothing, so that running pods keep their volumes while a cluster is
 * restored. The members refuse the certificate of a removed namespace.
 */
final class BindingPass {
    /** A pass that waits for its cluster sends no request, and a change usually starts it earlier. */
    private static final Duration WAIT = Duration.ofSeconds(10);
    /** A ready binding shows a problem of the Secret that it copies only after this time. */
    private static final Duration LASTING = Duration.ofMinutes(1);
    /** A message may quote a value of the spec. */
    private static final int MESSAGE_LENGTH_MAX = 4_096;

    private final Tools tools;
    private final CoordinationBinding binding;
    private final Instant now;
    /** The cluster as NAMESPACE/NAME. */
    private final String named;

    /**
     * The parts that all passes use.
     *
     * @param hasWebhook whether the label gives a pod its agent
     */
    record Tools(BindingKeeper keeper, AgentSecrets secrets, Sources sources, boolean hasWebhook) {}

    /**
     * The result of a pass.
     *
     * @param status null if it stays as it is
     */
    record Result(@Nullable CoordinationBindingStatus status, Outcome next) {}

    BindingPass(Tools tools, CoordinationBinding binding, Instant now) {
        this.tools = tools;
        this.binding = binding;
        this.now = now;
        CoordinationBindingSpec.Cluster cluster = binding.getSpec().cluster();
        this.named = cluster.namespace() + "/" + cluster.name();
    }

    /** The result if the operator cannot read the namespace of the cluster. */
    Result unwatched() {
        return refused(Truth.Unknown, "NamespaceNotWatched", """
                the operator does not watch the namespace %s: correct spec.cluster, or add that namespace to \
                watch.namespaces of the operator""".formatted(binding.getSpec().cluster().namespace()));
    }

    /**
     * Runs the pass.
     *
     * @param cluster null if it does not exist
     */
    Result run(@Nullable ClusterOffer cluster) {
        String namespace = binding.getMetadata().getNamespace();
        Agents.Allowed entry = cluster == null ? null : cluster.allowed().allowed(namespace).orElse(null);
        if (cluster == null || entry == null) {
            // One sentence for both, so that a binding cannot be used to find the clusters of others.
            return refused(Truth.False, "NotAllowed", """
                    the cluster %s does not exist or does not allow this namespace: correct spec.cluster, or \
                    ask the owners of the cluster to add %s to its spec.agents.allow"""
                    .formatted(named, namespace));
        }
        Condition allowed = condition(CoordinationBindingStatus.ALLOWED, Truth.True, "Allowed",
                "the cluster %s allows this namespace as agent:%s".formatted(named, entry.agent()));
        String unreadable = TolerantReading.problem(binding);
        if (!unreadable.isEmpty()) { // a default in its place could move new pods to other locks
            tools.secrets().skip(cluster.names(), Key.of(binding));
            return new Result(status(allowed, Truth.False, UnreadableObjects.REASON,
                    UnreadableObjects.message(binding.getKind(), unreadable), null), new Outcome.Again(WAIT));
        }
        String likely = tools.secrets().undecided(cluster.names(), cluster.uid(), namespace).orElse(null);
        if (likely != null) {
            return waiting(allowed, TeamReport.UNDECIDED, """
                    ask the owners of the cluster %s to set spec.agents.allow[].synodNamespace for this \
                    team, because %s""".formatted(named, likely));
        }
        AgentSecrets.Found found =
                tools.secrets().find(cluster.names(), cluster.uid(), entry, served() == null);
        if (!found.isRead() && served() != null) { // this operator has just become active
            return new Result(null, new Outcome.Again(WAIT));
        }
        Credentials issued = found.credentials();
        Agents.Allowed line =
                tools.secrets().accepted(cluster.names(), cluster.uid(), namespace).orElse(null);
        String shared = cluster.agentNamespace();
        if (issued == null || line == null || shared == null || cluster.image() == null) {
            if (found.isRead()) {
                tools.secrets().skip(cluster.names(), Key.of(binding));
            }
            return waiting(allowed, "ClusterPending",
                    "the operator has not prepared the cluster %s for this namespace yet: %s".formatted(named,
                            found.problem().isEmpty()
                                    ? "if this stays, the conditions of the cluster say why"
                                    : found.problem()));
        }
        String own = line.synodNamespace();
        AgentImage image = tools.sources().image(cluster);
        Agent agent = agent(cluster, entry, image, own == null ? shared : own);
        return copy(allowed, agent, new BindingSettings(tools.keeper(), binding, cluster, entry, own), issued,
                found);
    }

    private Result copy(Condition allowed, Agent agent, BindingSettings settings, Credentials issued,
            AgentSecrets.Found found) {
        // A binding that is being deleted counts as served: the garbage collector deletes its objects.
        boolean isDeleted = binding.isMarkedForDeletion();
        StageProgress stage = found.stage();
        BindingSettings.Refusal refusal;
        try {
            refusal = isDeleted ? null : settings.keep(agent);
            // Also after a refusal, because running pods still need their certificate renewed. But
            // agents of another cluster would load this one, and could no longer connect to their members.
            boolean stays = isDeleted || (refusal != null && settings.hasOtherCluster(agent));
            Instant written = stays ? Instant.MIN : tools.keeper().keepSecret(binding, issued, now);
            if (stage != null) {
                stage.has(new StageProgress.Target(agent.name(), BindingKeeper.copyOf(Key.of(binding))),
                        written);
            }
        } catch (Obstacle | KubernetesClientException e) {
            if (e instanceof KubernetesClientException answer && !ApiFailures.concernsTheObject(answer)) {
                throw e;
            }
            if (stage != null) {
                stage.failed(agent.name());
            }
            return failed(allowed, settings, e);
        }
        if (isDeleted) {
            return new Result(null, new Outcome.Done());
        }
        if (refusal != null) {
            return new Result(status(allowed, Truth.False, refusal.reason(), refusal.message(), null),
                    new Outcome.Again(refusal.endsByItself() ? WAIT : AgentSecrets.CHECK_TEAM));
        }
        Instant failingSince = found.failingSince();
        Outcome next = new Outcome.Again(failingSince == null ? AgentSecrets.CHECK_TEAM : LASTING);
        try {
            checkResources(); // last, because running pods still need their certificate renewed
        } catch (InjectionException e) {
            return new Result(status(allowed, Truth.False, "InvalidSpec",
                    "spec.agent.resources: " + e.getMessage(), null), next);
        }
        CoordinationBindingStatus ready = ready(allowed, settings, agent);
        boolean lasts = failingSince != null && !now.isBefore(failingSince.plus(LASTING));
        return new Result(lasts ? degraded(ready, "ClusterPending", found.problem()) : ready, next);
    }

    private CoordinationBindingStatus ready(Condition allowed, BindingSettings settings, Agent agent) {
        CoordinationBindingStatus ready = status(allowed, Truth.True, "Ready", usage(), agent);
        return settings.isSeparate() ? ready : with(ready, sharing(agent));
    }

    private Condition sharing(Agent agent) {
        return condition(CoordinationBindingStatus.NAMES_SHARED, Truth.True, TeamReport.REASON, """
                the Synod namespace %s is not reserved for this team, so its locks, jobs and values can be \
                those of other teams: ask the owners of the cluster %s to set synodNamespace for this team, \
                to %1$s to keep its values, as docs/operate/upgrade.md describes"""
                .formatted(agent.synodNamespace(), named));
    }

    /**
     * After a refusal, new pods would lack an object or get an outdated one. After any other failure, a
     * binding that is ready stays so, because its objects are most likely still there.
     */
    private Result failed(Condition allowed, BindingSettings settings, RuntimeException failure) {
        PassResult.Failed failed = ExpectedFailures.of(failure).orElseThrow();
        boolean isRefusal = !(failure instanceof KubernetesClientException answer)
                || (ExpectedFailures.isRefusal(answer) && !ExpectedFailures.isMissingRight(answer));
        Agent served = served();
        return new Result(isRefusal || served == null
                ? status(allowed, Truth.False, failed.reason(), failed.message(), null)
                : degraded(ready(allowed, settings, served), failed.reason(), failed.message()),
                new Outcome.Failed(failed.message()));
    }

    /** What new pods get so far; null if the binding is not ready. */
    private @Nullable Agent served() {
        return binding.getStatus() == null ? null : binding.getStatus().agent();
    }

    private void checkResources() throws InjectionException {
        CoordinationBindingSpec.Resources asked = binding.getSpec().agent().resources();
        new Resources(asked.requests(), asked.limits()).check();
    }

    private String usage() {
        String name = binding.getMetadata().getName();
        return tools.hasWebhook() ? "pods get an agent with the label synod.dev/inject: " + name : """
                the operator has no webhook, so the label synod.dev/inject has no effect: use synodctl \
                inject --binding %s, or set webhook.enabled=true in its chart""".formatted(name);
    }

    private Agent agent(ClusterOffer cluster, Agents.Allowed entry, AgentImage image, String ofTeam) {
        Sidecar.Ports ports = cluster.ports();
        return new Agent(entry.agent(), image.image(), cluster.names().members(ports.peers()),
                Objects.requireNonNullElse(binding.getSpec().agent().synodNamespace(), ofTeam),
                new CoordinationBindingStatus.Ports(ports.api(), ports.http(), ports.probes(),
                        ports.zookeeper()),
                cluster.allowed().podWait());
    }

    private Result waiting(Condition allowed, String reason, String message) {
        return new Result(status(allowed, Truth.False, reason, message, null), new Outcome.Again(WAIT));
    }

    private Result refused(Truth allowed, String reason, String message) {
        return new Result(status(condition(CoordinationBindingStatus.ALLOWED, allowed, reason, message),
                Truth.False, reason, message, null), new Outcome.Done());
    }

    private CoordinationBindingStatus degraded(CoordinationBindingStatus ready, String reason, String cause) {
        return with(ready, condition(CoordinationBindingStatus.DEGRADED, Truth.True, reason,
                "the certificate of the agents cannot be kept current, and the operator tries again: "
                        + cause));
    }

    private static CoordinationBindingStatus with(CoordinationBindingStatus ready, Condition added) {
        return new CoordinationBindingStatus(ready.observedGeneration(),
                Stream.concat(ready.conditions().stream(), Stream.of(added)).toList(), ready.agent());
    }

    private CoordinationBindingStatus status(Condition allowed, Truth ready, String reason, String message,
            @Nullable Agent agent) {
        return new CoordinationBindingStatus(binding.getMetadata().getGeneration(),
                List.of(allowed, condition(CoordinationBindingStatus.READY, ready, reason, message)), agent);
    }

    /** The time changes only with the status, so a pass that finds no change writes nothing. */
    private Condition condition(String type, Truth status, String reason, String message) {
        CoordinationBindingStatus before = binding.getStatus();
        String since = (before == null ? List.<Condition>of() : before.conditions()).stream()
                .filter(old -> old.type().equals(type) && old.status() == status)
                .map(Condition::lastTransitionTime).findFirst()
                .orElse(now.truncatedTo(ChronoUnit.SECONDS).toString());
        return new Condition(type, status, reason, BoundedJson.shortened(message, MESSAGE_LENGTH_MAX), since,
                binding.getMetadata().getGeneration());
    }
}
