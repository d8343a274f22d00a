package dev.synod.spec.inject;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the place of the agent among the init containers. It starts as early as possible, because they may
 * use it. But a service mesh redirects its connections to a proxy, which must not wait for the agent.
 */
final class StartOrder {
    private static final Set<String> PROXIES =
            Set.of("istio-proxy", "linkerd-proxy", "kuma-sidecar", "consul-dataplane");
    /** These set up or check the redirection. */
    private static final Set<String> SETUP = Set.of("istio-init", "istio-validation", "linkerd-init",
            "linkerd-network-validator", "kuma-init", "kuma-validation", "consul-connect-inject-init");

    private StartOrder() {}

    /**
     * Adds the agent, or moves it if it has to.
     *
     * @param named further init containers that start before the agent
     * @return whether the agent starts after a proxy
     */
    static boolean place(List<Object> containers, Map<String, Object> agent, Set<String> named) {
        int present = places(containers, AgentContainer.NAME::equals).findFirst().orElse(-1);
        if (present >= 0) {
            containers.remove(present);
        }
        // A named container that ends is no proxy, and must not pull the agent behind a redirection.
        Predicate<String> isProxy = name -> PROXIES.contains(name) || (named.contains(name)
                && Fields.text(Fields.named(containers, name), "restartPolicy").equals("Always"));
        boolean hasProxy = places(containers, isProxy).findAny().isPresent();
        // A proxy that is an ordinary container starts last, so the agent connects before the redirection.
        int place = hasProxy
                ? Math.max(present, places(containers, isProxy.or(SETUP::contains)).max().orElseThrow() + 1)
                : Math.min(present, places(containers, SETUP::contains).min().orElse(present));
        int earliest = places(containers, named::contains).max().orElse(-1) + 1;
        containers.add(Math.max(place, earliest), agent);
        return hasProxy;
    }

    private static IntStream places(List<Object> containers, Predicate<String> name) {
        return IntStream.range(0, containers.size())
                .filter(i -> name.test(Fields.text(containers.get(i), "name")));
    }
}
