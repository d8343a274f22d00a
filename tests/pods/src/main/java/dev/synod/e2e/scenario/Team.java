package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/** A namespace with a binding, and with one replica of the README's Deployment {@code shop}. */
record Team(Terminal terminal, KubernetesClient client, String name) {
    /** The arguments of kubectl that run synodctl through the agent of the team. */
    static final String SYNODCTL = "exec deployment/shop -c synod -- synodctl ";

    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final int PERIOD_SECONDS = 5;
    private static final int RUNS = 3;
    private static final int DENIED = 77;

    static String withFrequentJob(String shop) {
        return shop.replace("replicas: 3", "replicas: 1").replace("0 3 * * *",
                "@every " + PERIOD_SECONDS + "s");
    }

    private String line(String arguments) {
        return "kubectl -n " + name + " " + arguments;
    }

    String kubectl(String arguments) {
        return terminal.type(line(arguments));
    }

    void apply(String manifest) {
        kubectl("apply -f - <<'END'\n" + manifest + "END");
    }

    String synodctl(String arguments) {
        return kubectl(SYNODCTL + arguments);
    }

    /** Repeats kubectl until its output has a pattern. */
    void await(String arguments, String pattern) {
        Waiting.until(pattern + " from " + line(arguments), PATIENCE,
                () -> Pattern.compile(pattern).matcher(terminal.run(line(arguments)).out()).find(),
                () -> terminal.run(line(arguments)).toString());
    }

    /** Repeats synodctl until it lacks a right. A member learns of a change when its kubelet does. */
    void awaitDenial(String arguments) {
        String line = line(SYNODCTL + arguments);
        Waiting.until("the denial of " + line, PATIENCE, () -> terminal.run(line).status() == DENIED,
                () -> terminal.run(line).toString());
    }

    Pod shop() {
        return client.pods().inNamespace(name).withLabel("app", "shop").list().getItems().stream()
                .filter(pod -> !pod.isMarkedForDeletion()).findFirst().orElseThrow();
    }

    /** The secret of the job, as the server has it. */
    String secret() {
        return kubectl("exec %s -c app -- sh -c 'printf %%s $SYNOD_JOB_SECRET'"
                .formatted(shop().getMetadata().getName()));
    }

    /** Waits until the pod of this team has run several planned times in a row. */
    void awaitEachPlannedTime() {
        kubectl("rollout status deployment/shop --timeout=4m");
        String pod = shop().getMetadata().getName();
        Waiting.until("runs in " + name, PATIENCE, () -> {
            List<JsonNode> runs = endedRuns().stream().limit(RUNS).toList();
            return runs.size() == RUNS && areConsecutiveSuccesses(runs, pod);
        }, () -> terminal.run(line(SYNODCTL + "job show report")).toString());
    }

    /** Checks the runs that the record of the job still has. */
    void assertNoRunWasMissedSince(Instant since) {
        List<JsonNode> runs = endedRuns().stream().filter(run -> planned(run).isAfter(since)).toList();
        assertThat(runs).as("the runs in " + name).isNotEmpty()
                .matches(_ -> areConsecutiveSuccesses(runs, shop().getMetadata().getName()));
    }

    /** The latest run comes first. */
    private List<JsonNode> endedRuns() {
        String json = terminal.run(line(SYNODCTL + "job show report -o json")).out();
        return Serialization.unmarshal(json, JsonNode.class).path("runs").valueStream()
                .filter(run -> !run.path("outcome").asText().equals("running")).toList();
    }

    private static boolean areConsecutiveSuccesses(List<JsonNode> runs, String pod) {
        return runs.stream().allMatch(run -> run.path("outcome").asText().equals("succeeded")
                && run.path("identity").asText().equals(pod))
                && planned(runs.getLast()).plusSeconds((runs.size() - 1L) * PERIOD_SECONDS)
                        .equals(planned(runs.getFirst()));
    }

    private static Instant planned(JsonNode run) {
        return Instant.parse(run.path("planned").asText());
    }
}
