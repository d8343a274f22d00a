package dev.synod.operator.act;

import static dev.synod.spec.inject.AgentPod.BOUND_TO;

import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.Labels;
import dev.synod.operator.api.Key;
import dev.synod.operator.api.Selection;
import dev.synod.operator.model.BindingObjects;
import dev.synod.operator.model.CertificateSecrets;
import dev.synod.operator.model.SidecarContainer;
import dev.synod.operator.tls.Credentials;
import dev.synod.spec.inject.AgentPod;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the objects beside a binding. {@link AgentSecrets} issues and renews the certificate of each allowed
 * namespace, and this class copies it.
 */
public final class BindingKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(BindingKeeper.class);

    private final KubernetesClient client;

    /** Reads and writes with this client. */
    public BindingKeeper(KubernetesClient client) {
        this.client = client;
    }

    /** The Secret of a binding, for messages and for the progress of a stage. */
    public static String copyOf(Key binding) {
        return new Key(binding.namespace(), CoordinationBinding.objectName(binding.name())).toString();
    }

    /**
     * The Synod namespace that a container gets if it starts now; null if there is none.
     *
     * @param settings the desired ones
     * @throws Obstacle if an object with the name belongs to something else
     */
    public @Nullable String storedNamespace(CoordinationBinding binding, ConfigMap settings) {
        ConfigMap stored = own(binding, settings);
        return stored == null ? null : BindingObjects.synodNamespace(stored);
    }

    /** Whether the settings exist, and name another cluster than the desired ones. */
    public boolean hasOtherCluster(CoordinationBinding binding, ConfigMap settings) {
        ConfigMap stored = own(binding, settings);
        return stored != null
                && !BindingObjects.membersHost(stored).equals(BindingObjects.membersHost(settings));
    }

    /** Whether the settings exist, and let requests that name no Synod namespace reach {@code default}. */
    public boolean lacksDefaultNamespace(CoordinationBinding binding, ConfigMap settings) {
        ConfigMap stored = own(binding, settings);
        return stored != null && !BindingObjects.hasDefaultNamespace(stored);
    }

    /**
     * Whether a pod that has not ended was admitted for another cluster or Synod namespace. One that has not
     * started counts too: it would get the new settings, and its annotation would then be wrong.
     */
    public boolean hasPodsElsewhere(CoordinationBinding binding, String synodNamespace) {
        String target = BindingObjects.target(binding, synodNamespace);
        return hasPods(binding,
                pod -> !target.equals(pod.getMetadata().getAnnotations().getOrDefault(BOUND_TO, target)));
    }

    /** Whether a pod that has not ended was admitted for another cluster. */
    public boolean hasPodsOfOtherCluster(CoordinationBinding binding) {
        String prefix = BindingObjects.target(binding, "");
        return hasPods(binding,
                pod -> !pod.getMetadata().getAnnotations().getOrDefault(BOUND_TO, prefix).startsWith(prefix));
    }

    /**
     * Whether a pod has started, and so has read settings. Without the ConfigMap, a restored pod or the
     * replacement of a deleted one cannot start.
     *
     * @param onlyUnknown whether only pods without {@link AgentPod#BOUND_TO} count
     */
    public boolean hasStartedPods(CoordinationBinding binding, boolean onlyUnknown) {
        return hasPods(binding, pod -> hasStarted(pod.getStatus())
                && !(onlyUnknown && pod.getMetadata().getAnnotations().containsKey(BOUND_TO)));
    }

    /** The proxy of a service mesh starts before the agent, and without its settings. */
    private static boolean hasStarted(@Nullable PodStatus status) {
        return status != null && ("Running".equals(status.getPhase()) || status.getInitContainerStatuses()
                .stream().filter(container -> SidecarContainer.NAME.equals(container.getName()))
                .anyMatch(agent -> Boolean.TRUE.equals(agent.getStarted()) || agent.getRestartCount() > 0));
    }

    /** Whether a pod with an agent of this binding has not ended yet. A terminating pod may still work. */
    public boolean hasPods(CoordinationBinding binding) {
        return hasPods(binding, _ -> true);
    }

    private boolean hasPods(CoordinationBinding binding, Predicate<Pod> counts) {
        AtomicBoolean found = new AtomicBoolean();
        Selection.labelled(client, Pod.class, binding.getMetadata().getNamespace(),
                Map.of(AgentPod.AGENT_OF, binding.getMetadata().getName())).forEach(pod -> {
                    String phase = pod.getStatus() == null ? null : pod.getStatus().getPhase();
                    if (!"Succeeded".equals(phase) && !"Failed".equals(phase) && counts.test(pod)) {
                        found.set(true);
                    }
                });
        return found.get();
    }

    /**
     * Writes the settings if they differ.
     *
     * @throws Obstacle if an object with the name belongs to something else
     */
    public void keepSettings(CoordinationBinding binding, ConfigMap settings) {
        ConfigMap storedSettings = own(binding, settings);
        if (storedSettings == null) {
            client.resource(settings).create();
        } else if (!settings.getData().equals(storedSettings.getData())) {
            client.resource(new ConfigMapBuilder(storedSettings).withData(settings.getData()).build())
                    .update();
        }
    }

    /**
     * Writes the certificate if it differs, and returns since when the Secret has had its content.
     *
     * @throws Obstacle if an object with the name belongs to something else
     */
    public Instant keepSecret(CoordinationBinding binding, Credentials issued, Instant now) {
        Secret secret = CertificateSecrets.copy(binding, issued, now);
        Secret stored = own(binding, secret);
        if (stored == null || !secret.getData().equals(stored.getData())) {
            SecretKeeper.write(client, stored, secret);
            LOG.info("{}: the certificate of this binding is written", Key.of(binding));
            return now;
        }
        // A team can change the time in its copy, or remove it.
        Credentials copied = CertificateSecrets.credentials(stored);
        Instant written = copied == null ? issued.written() : copied.written();
        return written.isAfter(now) ? now : written;
    }

    /** Reads an object. One with the label but no owner is adopted, as after a restore of the namespace. */
    private <T extends HasMetadata> @Nullable T own(CoordinationBinding binding, T wanted) {
        T stored = client.resource(wanted).get();
        if (stored == null || stored.hasOwnerReferenceFor(binding)) {
            return stored;
        }
        ObjectMeta meta = stored.getMetadata();
        if (meta.getOwnerReferences().isEmpty()
                && binding.getMetadata().getName().equals(meta.getLabels().get(Labels.BINDING))) {
            if (Orphans.isOrphan(stored)) {
                new Orphans(client).adopt(stored, CoordinationBinding.class,
                        wanted.getMetadata().getOwnerReferences().getFirst());
            }
            return stored;
        }
        throw new Obstacle(Ownership.NAME_TAKEN, """
                %s %s belongs to something else, and this binding needs that name: delete it, or create the \
                binding under another name""".formatted(stored.getKind(), meta.getName()));
    }
}
