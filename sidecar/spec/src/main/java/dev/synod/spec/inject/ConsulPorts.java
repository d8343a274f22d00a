package dev.synod.spec.inject;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets the kubelet reach a sidecar in Consul's mesh. Its transparent proxy demands mutual TLS on all ports,
 * and exempts neither hooks nor the probes of init containers.
 *
 * <p>A pod does not show whether it will join that mesh, and Consul reads the annotation only once, in its
 * webhook. So every pod gets it. Only ports that show no names and change nothing may be exempt.
 */
public final class ConsulPorts {
    /** The annotation with the exempt ports, separated by commas. */
    public static final String ANNOTATION = "consul.hashicorp.com/transparent-proxy-exclude-inbound-ports";

    private ConsulPorts() {}

    /**
     * The value of the annotation with these ports. The other entries stay, in their order.
     *
     * @param previous the ports of an earlier call, which an application may use now
     */
    public static String merged(String value, List<Integer> previous, List<Integer> ports) {
        List<String> outdated =
                previous.stream().filter(port -> !ports.contains(port)).map(String::valueOf).toList();
        Stream<String> kept = Stream.of(value.split(",", -1)).map(String::strip)
                .filter(entry -> !entry.isEmpty() && !outdated.contains(entry));
        return Stream.concat(kept, ports.stream().map(String::valueOf)).distinct()
                .collect(Collectors.joining(","));
    }
}
