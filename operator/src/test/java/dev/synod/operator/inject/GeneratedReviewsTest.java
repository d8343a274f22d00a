package dev.synod.operator.inject;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.synod.operator.model.OddObjects;
import dev.synod.operator.model.Pulling;
import dev.synod.spec.inject.Agent;
import dev.synod.spec.inject.AgentPod;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reviews of generated pods. */
final class GeneratedReviewsTest {
    /** As in the image. An overflow would end the process. */
    private static final int STACK_BYTES = 512 << 10;
    private static final Agent AGENT = new Agent(new Agent.Binding("shared"), "synod/sidecar:0.9.0",
            Agent.Ports.DEFAULT, "", Agent.Resources.NONE, List.of());

    private final Admission admission =
            new Admission(Pulling.NOT_WITHOUT_REGISTRY, new RefusedPods(InstantSource.system()));

    @Test
    void eachPodGetsItsAgentOrAShortReason() throws Exception {
        review(0, 200);
    }

    @Test
    @Tag("long")
    void soDoManyMore() throws Exception {
        review(200, 3_000);
    }

    private void review(int fromSeed, int toSeed) throws Exception {
        FutureTask<Integer> admitted = new FutureTask<>(() -> {
            int count = 0;
            for (int seed = fromSeed; seed < toSeed; seed++) {
                count += isAdmitted(seed) ? 1 : 0;
            }
            return count;
        });
        Thread.ofPlatform().stackSize(STACK_BYTES).start(admitted);
        int all = toSeed - fromSeed;
        assertThat(admitted.get()).as("both results occur").isBetween(all / 10, all * 9 / 10);
    }

    private boolean isAdmitted(int seed) {
        JsonNode response;
        try {
            response = answer(new OddObjects(seed).reviewedPod("web", Map.of(AgentPod.INJECT, "shared")));
        } catch (IOException | RuntimeException | StackOverflowError e) {
            throw new AssertionError("seed " + seed, e);
        }
        boolean isAllowed = response.path("allowed").asBoolean();
        assertThat(response.has("patch")).as("seed %d", seed).isEqualTo(isAllowed);
        assertThat(response.at("/status/message").asText().length()).as("seed %d", seed)
                .isBetween(isAllowed ? 0 : 1, 4_096);
        return isAllowed;
    }

    @Test
    void aPodThatCannotBeReadIsRefusedOnlyIfItAsksForAnAgent() throws IOException {
        String pod = """
                {"kind": "Pod", "metadata": {"labels": {"%s": "shared"}}, "spec": {"deep": %s}}""";
        String deep = "[".repeat(2_000) + "]".repeat(2_000);
        assertThat(answer(pod.formatted(AgentPod.INJECT, deep)).at("/status/message").asText()).isEqualTo(
                """
                        the operator of Synod cannot read the pod: spec.deep is nested too deeply; allowed: \
                        64 levels""");
        assertThat(answer(pod.formatted("app", deep)).path("allowed").asBoolean()).isTrue();
    }

    @Test
    void aPodKeepsItsManagedFields() throws IOException {
        JsonNode response = answer("""
                {"kind": "Pod", "spec": {}, "metadata": {"labels": {"synod.dev/inject": "shared"},
                 "managedFields": [{"manager": "helm"}]}}""");
        assertThat(response.path("patch").binaryValue()).asString(UTF_8).contains("helm");
    }

    private JsonNode answer(String pod) throws IOException {
        String review = "{\"request\": {\"uid\": \"1\", \"namespace\": \"shop\", \"object\": " + pod + "}}";
        return new ObjectMapper().readTree(admission.answer(review.getBytes(UTF_8), _ -> () -> AGENT))
                .path("response");
    }
}
