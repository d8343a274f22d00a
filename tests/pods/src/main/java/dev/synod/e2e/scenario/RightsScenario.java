package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.Examples;
import dev.synod.e2e.kubernetes.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the rights of the applications in deploy/examples/access.yaml. */
final class RightsScenario extends Scenario {
    static final String EXAMPLE = "access.yaml";

    private static final int DENIED = 77;
    private static final List<String> PREFIXES = List.of("config/", "jobs/", "other/");

    /** The command that tests each verb; {@code %s} is replaced by the name. */
    private static final Map<String, List<String>> CALLS = Map.of(
            "read", List.of("kv", "get", "%s"),
            "write", List.of("kv", "put", "%s", "x"),
            "hold", List.of("lock", "run", "%s", "--wait=0s", "--", "synodctl", "--version"),
            "break", List.of("lock", "break", "%s", "--reason", "tried"),
            "administer", List.of("session", "list"));

    private static final List<String> VERBS = List.of("read", "write", "hold", "break", "administer");

    /** An application, its place, and its rights; {@code *} means everything. */
    private record Application(String client, String pod, String container, List<String> allowed) {
        boolean may(String verb, String prefix) {
            return allowed.contains("*") || allowed.contains(verb + " " + prefix);
        }
    }

    @Test
    @Tag(LONG)
    void eachApplicationHasExactlyTheRightsInItsRules() throws Exception {
        Examples examples = new Examples(stage());
        examples.apply(EXAMPLE);
        figure("to ready", examples.awaitReady("shop"));
        examples.awaitAvailable("reports");
        String reports = stage().client().pods().inNamespace(stage().namespace()).withLabel("app", "reports")
                .list().getItems().getFirst().getMetadata().getName();
        List<String> wrong = new ArrayList<>();
        for (Application each : List.of(
                new Application("container:web", "shop-0", "web", List.of("read config/")),
                new Application("container:worker", "shop-1", "worker",
                        List.of("read config/", "write config/", "read jobs/", "hold jobs/")),
                new Application("agent:reports", reports, "app",
                        List.of("read config/", "read jobs/", "read other/")),
                new Application("application", "shop-2", "synod", List.of("*")))) {
            // The cluster is ready before the last of its applications have started.
            stage().client().pods().inNamespace(stage().namespace()).withName(each.pod())
                    .waitUntilReady(2, TimeUnit.MINUTES);
            for (String verb : VERBS) {
                List<String> row = new ArrayList<>();
                for (String prefix : PREFIXES) {
                    boolean may = isAllowed(examples, each, verb, prefix);
                    row.add(prefix + (may ? " yes" : " no"));
                    if (may != each.may(verb, prefix)) {
                        wrong.add(each.client() + " " + verb + " " + prefix
                                + (may ? " is allowed" : " is denied"));
                    }
                }
                figure(each.client() + " may " + verb, String.join(", ", row));
            }
        }
        assertThat(wrong).as("results that differ from the rules").isEmpty();
        examples.delete(EXAMPLE);
    }

    /** Whether the application is allowed to make a call. */
    private static boolean isAllowed(Examples examples, Application application, String verb,
            String prefix) {
        String[] call = Objects.requireNonNull(CALLS.get(verb)).stream()
                .map(part -> part.replace("%s", prefix + "tried")).toArray(String[]::new);
        Examples.Ended ended = examples.synodctlIn(application.pod(), application.container(), call);
        // 1 means that there is no such value or lock. Clients without the right get DENIED instead.
        assertThat(ended.status()).as("%s: synodctl %s: %s", application.client(), String.join(" ", call),
                ended.err()).isIn(0, 1, DENIED);
        return ended.status() != DENIED;
    }
}
