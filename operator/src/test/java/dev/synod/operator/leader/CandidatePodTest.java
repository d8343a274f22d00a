package dev.synod.operator.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.api.Test;

final class CandidatePodTest {
    private static CandidatePod.Group group(String annotation, String variable) {
        return CandidatePod.of(Serialization.unmarshal("""
                metadata:
                  namespace: billing
                  annotations: {synod.dev/election: web, %s}
                spec:
                  initContainers:
                    - {name: other, env: [{name: SYNOD_NAMESPACE, value: other}]}
                    - {name: synod, ports: [{name: synod-probes, containerPort: 7403}], env: [%s]}
                """.formatted(annotation, variable), Pod.class)).group();
    }

    @Test
    void electionsOfOneNameInTwoSynodNamespacesHaveALeaderEach() {
        assertThat(group("", "{name: SYNOD_NAMESPACE, value: blue}"))
                .isNotEqualTo(group("", "{name: SYNOD_NAMESPACE, value: green}"))
                .isEqualTo(group("synod.dev/election-namespace: blue",
                        "{name: SYNOD_NAMESPACE, value: green}"));
        assertThat(group("", "{name: SYNOD_NAMESPACE}").synodNamespace()).isEmpty();
    }
}
