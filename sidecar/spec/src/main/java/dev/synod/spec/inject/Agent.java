package dev.synod.spec.inject;

import dev.synod.spec.OldestRelease;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of an agent.
 *
 * @param source the cluster that it forwards to
 * @param image the image of the sidecar
 * @param ports its ports in the pod
 * @param synodNamespace the Synod namespace of the containers; empty for that in the ConfigMap of the source
 * @param resources quantities that replace the defaults; annotations of the pod replace these
 * @param arguments additional flags of the sidecar, each as {@code --name=value}
 * @param usualWait how pods without an annotation wait for it; null for the default of the annotation
 */
public record Agent(Source source, String image, Ports ports, String synodNamespace, Resources resources,
        List<String> arguments, @Nullable Wait usualWait) {
    /** An agent for which pods wait as their annotation says. */
    public Agent(Source source, String image, Ports ports, String synodNamespace, Resources resources,
            List<String> arguments) {
        this(source, image, ports, synodNamespace, resources, arguments, null);
    }

    /**
     * Returns this agent, unless its release is too old.
     *
     * @param reported the version that members with its image report; empty if it is unknown
     */
    public Agent checked(String reported) throws InjectionException {
        if (OldestRelease.refuses(reported)) {
            throw new InjectionException(
                    OldestRelease.refusal("the agent's image %s (release %s)".formatted(image, reported)));
        }
        return this;
    }

    /** Returns the same with another way to wait, or with the default for null. */
    public Agent withWait(@Nullable Wait other) {
        return new Agent(source, image, ports, synodNamespace, resources, arguments, other);
    }

    /** Returns the same with another image. */
    public Agent withImage(String other) {
        return new Agent(source, other, ports, synodNamespace, resources, arguments, usualWait);
    }

    /** How an agent finds its cluster. All objects are in the namespace of the pod. */
    public sealed interface Source {
        /** The name of the cluster or of the binding. */
        String name();

        /** The Secret with the certificate of the agent. */
        String secret();

        /** The ConfigMap that sets {@code SYNOD_NAMESPACE}. */
        String configMap();
    }

    /**
     * A cluster.
     *
     * @param name its name
     * @param voters the number of its voters
     * @param peersPort the port of its members for agents
     * @param secret the Secret with the certificate of the agent
     */
    public record Cluster(String name, int voters, int peersPort, String secret) implements Source {
        static final String SUFFIX = "-synod-namespace";

        String members() {
            return IntStream.range(0, voters)
                    .mapToObj(i -> name + "-" + i + "." + name + "-peers:" + peersPort)
                    .collect(Collectors.joining(","));
        }

        @Override
        public String configMap() {
            return name + SUFFIX;
        }
    }

    /**
     * A binding. Its ConfigMap also contains the name and the address of the cluster.
     *
     * @param name its name
     * @param target the value for {@link AgentPod#BOUND_TO}; empty if it is unknown
     */
    public record Binding(String name, String target) implements Source {
        static final String SUFFIX = "-binding";

        /** A binding whose cluster and Synod namespace are unknown. */
        public Binding(String name) {
            this(name, "");
        }

        @Override
        public String secret() {
            return name + SUFFIX;
        }

        @Override
        public String configMap() {
            return name + SUFFIX;
        }
    }

    /**
     * The ports of an agent.
     *
     * @param api of the native API
     * @param http of the HTTP API
     * @param probes of probes and metrics
     * @param zookeeper of ZooKeeper's protocol; 0 for none
     */
    public record Ports(int api, int http, int probes, int zookeeper) {
        /** The defaults of the sidecar. */
        public static final Ports DEFAULT = new Ports(7_400, 7_404, 7_403, 0);

        boolean includes(int port) {
            return List.of(api, http, probes, zookeeper).contains(port);
        }
    }

    /**
     * Quantities by the name of the resource.
     *
     * @param requests the requests
     * @param limits the limits
     */
    public record Resources(Map<String, String> requests, Map<String, String> limits) {
        /** Keeps all defaults. */
        public static final Resources NONE = new Resources(Map.of(), Map.of());

        /** Throws if a pod without annotations would be refused with these quantities. */
        public void check() throws InjectionException {
            new PodAnnotations(Fields.of()).resize(Fields.of(), this, false);
        }
    }
}
