package dev.synod.operator.model;

import dev.synod.crd.Annotations;
import dev.synod.crd.PodTemplate;
import dev.synod.crd.Pods;
import dev.synod.crd.Scheduling;
import dev.synod.operator.plan.PodSet;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSecurityContextBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the pod of a member: the sidecar alone, or the application's pod with the sidecar in it. The
 * application's settings of the pod are kept unless they would break the member.
 */
final class MemberPod {
    /** The default of Kubernetes. The sidecar needs 10 s of it after the application has ended. */
    private static final long GRACE_SECONDS = 30;
    private static final String HTTP_ENDPOINT = "SYNOD_HTTP_ENDPOINT";
    private static final String FINISH_SECONDS = "SYNOD_FINISH_SECONDS";
    private static final long FINISH_SECONDS_MAX = 86_400;
    /** After its run, a pod needs time to end its application and to store the outcome. */
    private static final long REST_SECONDS = 5;
    static final int READABLE_BY_GROUP = 0440;
    private static final int READABLE_BY_ALL = 0444;

    private MemberPod() {}

    static PodTemplateSpec of(DesiredObjects desired, PodSet set) {
        PodTemplate template = desired.spec().template();
        PodSpec asked = template == null ? new PodSpec() : new PodSpecBuilder(template.spec()).build();
        AccessMounts access = new AccessMounts(desired);
        PodSpecBuilder pod = new PodSpecBuilder(asked)
                .withRestartPolicy("Always")
                .withSchedulerName(or(asked.getSchedulerName(), "default-scheduler"))
                .withDnsPolicy(or(asked.getDnsPolicy(), "ClusterFirst"))
                .withTerminationGracePeriodSeconds(
                        or(asked.getTerminationGracePeriodSeconds(), GRACE_SECONDS))
                // Otherwise the variables of a Service called synod-something would be read as settings.
                .withEnableServiceLinks(or(asked.getEnableServiceLinks(), false))
                .withSecurityContext(security(desired, asked.getSecurityContext(), template == null))
                .addAllToVolumes(volumes(desired, access));
        if (template == null) {
            pod.withContainers(SidecarContainer.alone(desired)).withAutomountServiceAccountToken(false);
        } else {
            List<Container> first = new ArrayList<>();
            first.add(SidecarContainer.beside(desired));
            asked.getInitContainers()
                    .forEach(container -> first.add(connected(desired, container, access)));
            pod.withInitContainers(first).withContainers(asked.getContainers().stream()
                    .map(container -> connected(desired, container, access)).toList());
        }
        schedule(desired, set, asked, pod);
        identify(desired, asked, pod);
        return new PodTemplateSpecBuilder()
                .withNewMetadata()
                .withLabels(labels(desired, set, template))
                .withAnnotations(annotations(desired, template))
                .endMetadata()
                .withSpec(pod.build())
                .build();
    }

    private static <T> T or(@Nullable T asked, T otherwise) {
        return asked == null ? otherwise : asked;
    }

    /**
     * A container of the application, with the settings that it needs to reach the sidecar. Its own settings
     * are kept.
     */
    private static Container connected(DesiredObjects desired, Container container, AccessMounts access) {
        Map<String, String> values = new TreeMap<>(Map.of(
                "SYNOD_ENDPOINT", "127.0.0.1:" + desired.spec().sidecar().ports().api(),
                "SYNOD_NAMESPACE", desired.spec().sidecar().namespace(),
                "SYNOD_TOKEN_FILE", SidecarContainer.TOKEN_FILE));
        String zookeeper = SidecarContainer.zookeeper(desired);
        if (zookeeper != null) {
            values.put(SidecarContainer.ZOOKEEPER, zookeeper);
        }
        // The definition accepts a variable without a name. The API server reports it for the StatefulSet.
        container.getEnv().stream().filter(Objects::nonNull).map(EnvVar::getName).filter(Objects::nonNull)
                .forEach(values::remove);
        List<EnvVar> added = values.entrySet().stream().map(entry -> new EnvVarBuilder()
                .withName(entry.getKey()).withValue(entry.getValue()).build()).toList();
        ContainerBuilder result = new ContainerBuilder(container).addAllToEnv(added);
        boolean mounted = container.getVolumeMounts().stream()
                .anyMatch(mount -> SidecarContainer.TOKEN_FOLDER.equals(mount.getMountPath()));
        return mounted
                ? result.build()
                : result.addToVolumeMounts(SidecarContainer.mount(
                        access.tokenVolume(container.getName()), SidecarContainer.TOKEN_FOLDER, true))
                        .build();
    }

    /**
     * Tells the application's containers the address of the HTTP API, and how long a run of a job may take to
     * finish, unless they set their own.
     */
    static void addClientSettings(DesiredObjects desired, PodSpec pod) {
        addVariable(pod, HTTP_ENDPOINT, "127.0.0.1:" + desired.spec().sidecar().ports().http());
        long graceSeconds = pod.getTerminationGracePeriodSeconds();
        if (graceSeconds != GRACE_SECONDS) {
            addVariable(pod, FINISH_SECONDS,
                    Long.toString(Math.clamp(graceSeconds - REST_SECONDS, 0, FINISH_SECONDS_MAX)));
        }
    }

    private static void addVariable(PodSpec pod, String name, String value) {
        Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                .filter(container -> !container.getName().equals(SidecarContainer.NAME))
                .map(Container::getEnv)
                .filter(variables -> variables.stream().noneMatch(it -> name.equals(it.getName())))
                .forEach(variables -> variables.add(SidecarContainer.variable(name, value)));
    }

    private static List<Volume> volumes(DesiredObjects desired, AccessMounts access) {
        List<Volume> volumes = new ArrayList<>();
        volumes.add(secret(SidecarContainer.TLS_VOLUME, desired.names().memberTls()));
        volumes.add(secret(SidecarContainer.TOKEN_VOLUME, desired.names().token()));
        volumes.addAll(access.volumes());
        volumes.addAll(new KeyMount(desired).volumes());
        return readable(desired, volumes);
    }

    /**
     * Without a fixed user, the pod has no fsGroup unless the platform assigns one, and its Secrets belong to
     * root. So every user may read them, in the containers that mount them.
     */
    static List<Volume> readable(DesiredObjects desired, List<Volume> volumes) {
        if (!desired.settings().fixedUser()) {
            for (Volume volume : volumes) {
                if (volume.getSecret() != null) {
                    volume.getSecret().setDefaultMode(READABLE_BY_ALL);
                } else {
                    volume.getConfigMap().setDefaultMode(READABLE_BY_ALL);
                }
            }
        }
        return volumes;
    }

    static Volume secret(String name, String secret) {
        return new VolumeBuilder().withName(name).withNewSecret().withSecretName(secret)
                .withDefaultMode(READABLE_BY_GROUP).endSecret().build();
    }

    /**
     * The group lets the sidecar's user read the volume and the Secrets. The other settings of the Pod
     * Security level "restricted" apply to the whole pod only if it has no application, which may need other
     * ones. The sidecar's container always has them.
     */
    static PodSecurityContext security(DesiredObjects desired, @Nullable PodSecurityContext asked,
            boolean alone) {
        Long user = SidecarContainer.user(desired);
        PodSecurityContext base = asked == null ? new PodSecurityContext() : asked;
        PodSecurityContextBuilder context = new PodSecurityContextBuilder(base)
                .withFsGroup(base.getFsGroup() == null ? user : base.getFsGroup())
                .withFsGroupChangePolicy(or(base.getFsGroupChangePolicy(), "OnRootMismatch"));
        if (alone) {
            context.withRunAsNonRoot(true)
                    .withNewSeccompProfile().withType("RuntimeDefault").endSeccompProfile();
        }
        if (alone && user != null) {
            context.withRunAsUser(user).withRunAsGroup(user);
        }
        return context.build();
    }

    /** Sets the ServiceAccount and the pull Secrets of {@code spec.pods}. */
    static void identify(DesiredObjects desired, PodSpec asked, PodSpecBuilder pod) {
        Pods pods = desired.spec().pods();
        if (pods.serviceAccountName() != null) {
            pod.withServiceAccountName(pods.serviceAccountName());
        }
        pods.imagePullSecrets().stream().map(secret -> new LocalObjectReference(secret.name())).distinct()
                .filter(secret -> !asked.getImagePullSecrets().contains(secret))
                .forEach(pod::addToImagePullSecrets);
    }

    static void schedule(DesiredObjects desired, PodSet set, PodSpec asked, PodSpecBuilder pod) {
        Scheduling scheduling = desired.spec().scheduling();
        pod.withAffinity(Spreading.overNodes(desired, set, asked))
                .withTopologySpreadConstraints(Spreading.overZones(desired, set, asked));
        if (!scheduling.tolerations().isEmpty()) {
            pod.withTolerations(scheduling.tolerations());
        }
        if (!scheduling.nodeSelector().isEmpty()) {
            pod.withNodeSelector(new TreeMap<>(scheduling.nodeSelector()));
        }
        if (scheduling.priorityClassName() != null) {
            pod.withPriorityClassName(scheduling.priorityClassName());
        }
    }

    private static Map<String, String> labels(DesiredObjects desired, PodSet set,
            @Nullable PodTemplate template) {
        Map<String, String> labels = new TreeMap<>();
        if (template != null) {
            labels.putAll(template.metadata().labels());
        }
        labels.putAll(desired.labels());
        labels.putAll(desired.selector(set));
        return labels;
    }

    private static Map<String, String> annotations(DesiredObjects desired, @Nullable PodTemplate template) {
        Map<String, String> annotations = new TreeMap<>();
        if (template != null) {
            annotations.putAll(template.metadata().annotations());
        }
        if (!desired.restart().isEmpty()) {
            annotations.put(Annotations.RESTART, desired.restart());
        }
        return annotations;
    }
}
