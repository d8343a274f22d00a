package dev.synod.operator.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class UnreadableObjectsTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final UnreadableObjects unreadable = new UnreadableObjects(registry);

    private void add(String namespace, String name) {
        unreadable.add("pods", Pod.class,
                new Received<Pod>("Pod", new Key(namespace, name), "uid", "1", null, "odd", 0), "odd");
    }

    @Test
    void oneNamespaceCannotHideTheObjectsOfAnotherAndAllTogetherAreBounded() {
        IntStream.range(0, 1_000).forEach(it -> add("noisy", "pod-" + it));
        add("quiet", "web");
        assertThat(unreadable.all()).hasSize(UnreadableObjects.NAMED_IN_A_NAMESPACE_MAX + 1);
        IntStream.range(0, 1_000).forEach(it -> add("team-" + it, "web"));
        assertThat(registry.getMeters()).hasSize(UnreadableObjects.NAMED_MAX);
    }

    @Test
    void anObjectHasOneSeriesUntilItIsRemoved() {
        add("shop", "web");
        add("shop", "web");
        assertThat(registry.get("synod.operator.unreadable").tag("object.name", "web").gauge().value())
                .isOne();
        unreadable.remove("pods", new Key("shop", "web"));
        assertThat(registry.getMeters()).isEmpty();
    }
}
