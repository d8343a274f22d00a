package dev.synod.operator.model;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.synod.crd.Sidecar;
import dev.synod.crd.Tuning;
import dev.synod.spec.SettingFlags;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ContainerPortBuilder;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.SecurityContextBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeMountBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds the member's container. docs/operate/configuration.md, docs/internals/node.md and
 * docs/internals/image.md describe its settings.
 */
public final class SidecarContainer {
    /** The name of the container. */
    public static final String NAME = "synod";

    /** The timeout of the startup and readiness probes. */
    static final int PROBE_SECONDS = 3;
    static final String TOKEN_FOLDER = "/var/run/synod/token";
    /** Name of the file in that folder. */
    static final String TOKEN_NAME = "token";
    static final String TOKEN_FILE = TOKEN_FOLDER + "/" + TOKEN_NAME;
    static final String TOKEN_VOLUME = "synod-token";
    static final String TLS_VOLUME = "synod-tls";
    static final String DATA_FOLDER = "/var/lib/synod";
    /** The user of the image, which owns no files there. */
    static final long USER = 65_532;

    /**
     * With this variable set to never, members let the operator decide when they start to use new data
     * formats.
     */
    static final String UPGRADE_AFTER = "SYNOD_UPGRADE_AFTER";

    /** The variable with the connection string for clients of ZooKeeper. */
    static final String ZOOKEEPER = "SYNOD_ZOOKEEPER";

    static final String TLS_FOLDER = "/etc/synod/tls";

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private SidecarContainer() {}

    /** The container in a pod without an application. */
    static Container alone(DesiredObjects desired) {
        return builder(desired).build();
    }

    /**
     * The container beside an application. It starts before the application, ends after it, and always
     * restarts.
     */
    static Container beside(DesiredObjects desired) {
        return builder(desired).withRestartPolicy("Always").build();
    }

    /** A container that runs synodctl from the same image, with only the volume and its key. */
    static Container tool(DesiredObjects desired, String name, List<String> arguments) {
        KeyMount key = new KeyMount(desired);
        return new ContainerBuilder()
                .withName(name)
                .withImage(desired.image())
                .withImagePullPolicy(desired.settings().pulling().policy(desired.image()))
                .withCommand("/usr/bin/synodctl")
                .withArgs(arguments)
                .withEnv(MemberResources.heap(desired))
                .addAllToEnv(key.environment())
                .withResources(MemberResources.of(desired))
                .withSecurityContext(restricted(desired))
                .withTerminationMessagePath("/dev/termination-log")
                .withTerminationMessagePolicy("FallbackToLogsOnError")
                .withVolumeMounts(mount(Names.VOLUME, DATA_FOLDER, false))
                .addAllToVolumeMounts(key.mounts())
                .build();
    }

    private static ContainerBuilder builder(DesiredObjects desired) {
        AccessMounts access = new AccessMounts(desired);
        KeyMount key = new KeyMount(desired);
        Sidecar.Ports ports = desired.spec().sidecar().ports();
        return new ContainerBuilder()
                .withName(NAME)
                .withImage(desired.image())
                .withImagePullPolicy(desired.settings().pulling().policy(desired.image()))
                .withArgs(arguments(desired))
                .addAllToArgs(access.arguments())
                .addAllToArgs(key.arguments())
                .withEnv(environment(desired))
                .addAllToEnv(key.environment())
                // Only synodctl in this container reads it, so the member does not wait for it.
                .addNewEnvFrom().withNewConfigMapRef(desired.names().synodNamespace(), true).endEnvFrom()
                .withPorts(port("synod-peers", ports.peers()), port("synod-admin", ports.admin()),
                        port("synod-probes", ports.probes()))
                // It takes time to read a large volume, and no other container of the pod starts before that.
                .withStartupProbe(probe("/healthz/started", ports.probes(), 1, PROBE_SECONDS, 300))
                .withReadinessProbe(probe("/healthz/ready", ports.probes(), 5, PROBE_SECONDS, 1))
                // A starved member answers late. The quorum may need it, and a restart would starve it more.
                .withLivenessProbe(probe("/healthz/live", ports.probes(), 10, 10, 3))
                .withResources(MemberResources.of(desired))
                .withSecurityContext(restricted(desired))
                .withTerminationMessagePath("/dev/termination-log")
                .withTerminationMessagePolicy("FallbackToLogsOnError")
                .withVolumeMounts(mount(Names.VOLUME, DATA_FOLDER, false),
                        mount(TLS_VOLUME, TLS_FOLDER, true),
                        mount(TOKEN_VOLUME, TOKEN_FOLDER, true))
                .addAllToVolumeMounts(access.ofSidecar())
                .addAllToVolumeMounts(key.mounts());
    }

    /** Environment variables that synodctl in this container needs as well, or that only synodctl needs. */
    private static List<EnvVar> environment(DesiredObjects desired) {
        Sidecar.Ports ports = desired.spec().sidecar().ports();
        List<EnvVar> variables = new ArrayList<>(List.of(field("SYNOD_MEMBER_NAME", "metadata.name"),
                variable("SYNOD_TOKEN_FILE", TOKEN_FILE)));
        variables.addAll(tls(desired));
        variables.addAll(List.of(variable("SYNOD_ENDPOINT", "127.0.0.1:" + ports.api()),
                variable("SYNOD_ADMIN", "127.0.0.1:" + ports.admin()),
                variable(UPGRADE_AFTER, "never")));
        String zookeeper = zookeeper(desired);
        if (zookeeper != null) {
            variables.add(variable(ZOOKEEPER, zookeeper));
            // Clients in the pod connect from loopback, but access control lists name the pod's address.
            variables.add(field("SYNOD_POD_ADDRESS", "status.podIP"));
        }
        Sidecar sidecar = desired.spec().sidecar();
        if (sidecar.logLevel() != null) {
            variables.add(variable("SYNOD_LOG_LEVEL", sidecar.logLevel().name()));
        }
        if (sidecar.logFormat() != null) {
            variables.add(variable("SYNOD_LOG_FORMAT", sidecar.logFormat().name()));
        }
        variables.addAll(variables(desired.spec().tuning()));
        variables.addAll(MemberResources.size(desired));
        variables.addAll(MemberResources.agents(desired));
        variables.addAll(MemberResources.heap(desired));
        return variables;
    }

    /** The variables for the certificate that all members share. */
    static List<EnvVar> tls(DesiredObjects desired) {
        return List.of(variable("SYNOD_TLS_CERT", TLS_FOLDER + "/tls.crt"),
                variable("SYNOD_TLS_KEY", TLS_FOLDER + "/tls.key"),
                variable("SYNOD_TLS_CA", TLS_FOLDER + "/ca.crt"),
                // Every member's certificate contains this name, so no name has to be resolved to verify a
                // member.
                variable("SYNOD_TLS_SERVER_NAME", desired.names().peers()));
    }

    static EnvVar variable(String name, String value) {
        return new EnvVarBuilder().withName(name).withValue(value).build();
    }

    private static List<String> arguments(DesiredObjects desired) {
        Sidecar.Ports ports = desired.spec().sidecar().ports();
        List<String> arguments = new ArrayList<>(List.of(
                "--form=member",
                "--cluster-name=" + desired.names().cluster(),
                "--volume=" + DATA_FOLDER,
                "--listen-native=127.0.0.1:" + ports.api(),
                "--listen-http=127.0.0.1:" + ports.http(),
                "--listen-peers=0.0.0.0:" + ports.peers(),
                "--listen-admin=0.0.0.0:" + ports.admin(),
                "--listen-probes=0.0.0.0:" + ports.probes()));
        arguments.addAll(flags(desired.spec().tuning()));
        if (ports.zookeeper() != null) {
            // On both addresses of localhost: clients choose one at random.
            arguments.add("--listen-zookeeper=localhost:" + ports.zookeeper());
        }
        return arguments;
    }

    /** A flag for each field that has a default, which are those of the first release. */
    static List<String> flags(Tuning tuning) {
        Map<String, String> fields = fields(tuning);
        fields.keySet().retainAll(fields(Tuning.DEFAULT).keySet());
        return SettingFlags.of(fields);
    }

    /**
     * A variable for each newer field that is set. An older member ignores an unknown variable, but does not
     * start with an unknown flag.
     */
    private static List<EnvVar> variables(Tuning tuning) {
        Map<String, String> fields = fields(tuning);
        fields.keySet().removeAll(fields(Tuning.DEFAULT).keySet());
        return fields.entrySet().stream()
                .map(field -> variable(SettingFlags.variable(field.getKey()), field.getValue())).toList();
    }

    private static Map<String, String> fields(Tuning tuning) {
        return MAPPER.convertValue(tuning, new TypeReference<>() {});
    }

    /** The address of ZooKeeper's protocol in the pod; null if the members do not serve it. */
    static @Nullable String zookeeper(DesiredObjects desired) {
        Integer port = desired.spec().sidecar().ports().zookeeper();
        return port == null ? null : "127.0.0.1:" + port;
    }

    static EnvVar field(String name, String path) {
        return new EnvVarBuilder().withName(name).withNewValueFrom()
                .withNewFieldRef().withApiVersion("v1").withFieldPath(path).endFieldRef().endValueFrom()
                .build();
    }

    private static ContainerPort port(String name, int number) {
        return new ContainerPortBuilder().withName(name).withContainerPort(number).withProtocol("TCP")
                .build();
    }

    private static Probe probe(String path, int port, int periodSeconds, int timeoutSeconds, int failures) {
        return new ProbeBuilder()
                .withNewHttpGet().withPath(path).withPort(new IntOrString(port)).withScheme("HTTP")
                .endHttpGet()
                .withPeriodSeconds(periodSeconds).withTimeoutSeconds(timeoutSeconds)
                .withSuccessThreshold(1).withFailureThreshold(failures).build();
    }

    /** The settings of the Pod Security level "restricted", and a read-only root file system. */
    private static SecurityContext restricted(DesiredObjects desired) {
        return new SecurityContextBuilder()
                .withRunAsNonRoot(true).withRunAsUser(user(desired)).withRunAsGroup(user(desired))
                .withAllowPrivilegeEscalation(false).withPrivileged(false).withReadOnlyRootFilesystem(true)
                .withNewCapabilities().withDrop("ALL").endCapabilities()
                .withNewSeccompProfile().withType("RuntimeDefault").endSeccompProfile()
                .build();
    }

    /** The id of the sidecar's user and group; null if the platform assigns them, as OpenShift does. */
    static @Nullable Long user(DesiredObjects desired) {
        return desired.settings().fixedUser() ? USER : null;
    }

    static VolumeMount mount(String volume, String path, boolean readOnly) {
        return new VolumeMountBuilder().withName(volume).withMountPath(path)
                .withReadOnly(readOnly ? true : null).build();
    }
}
