package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.Nginx;
import dev.synod.e2e.kubernetes.ProgramResult;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Waiting;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Three replicas of nginx and three with a command are rolled out during their runs. Nginx sends its response
 * slowly, for a minute, and would drop it at TERM. The command triggers that job, and waits for it.
 */
@Tag(Scenario.LONG)
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
final class JobRolloutScenario extends InstalledScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final String KUBECTL = "kubectl -n billing ";
    private static final String DEPLOYMENT = """
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: %1$s, namespace: billing}
            spec:
              replicas: 3
              strategy: {rollingUpdate: {maxSurge: 0, maxUnavailable: 3}} # so that it reaches the run in time
              selector: {matchLabels: {app: %1$s}}
              template:
                metadata:
                  labels: {app: %1$s, synod.dev/inject: shared}
                  annotations: {%2$s}
                spec:
                  terminationGracePeriodSeconds: 330
                  containers:
                    - {name: app, imagePullPolicy: Never, %3$s}
                  %4$s
            """;
    private static final String JOB = """
            synod.dev/jobs: 'billing/report schedule=@yearly port=8080 path=/run finish-within=5m'""";
    private static final String NGINX = """
            image: '%s', readinessProbe: {httpGet: {port: 8080, path: /up}, periodSeconds: 2}, %s"""
            .formatted(Nginx.IMAGE, Nginx.CONTAINER);
    private static final String LOCATIONS = """
            location /up { return 200; }
            location /run { if ($remote_addr != 127.0.0.1) { return 403; } limit_rate 50; return 200 %s; }
            """.formatted("x".repeat(3_000));

    @BeforeAll
    void install() {
        type(INSTALL);
        createClusterAndBinding("");
        type(withInput(KUBECTL + Nginx.CREATE, Nginx.configuration(LOCATIONS)));
        type(withInput("kubectl apply -f -", DEPLOYMENT.formatted("report", JOB, NGINX, Nginx.VOLUMES)));
        type(withInput("kubectl apply -f -", DEPLOYMENT.formatted("export", "", """
                image: '%s', command: [synodctl, job, run, billing/export, --schedule, '@yearly', \
                --finish-within, 5m, --, synodctl, job, trigger, billing/report, --wait]"""
                .formatted(Stage.sidecarImage()), "")));
        awaitRollouts();
    }

    private void awaitRollouts() {
        type(KUBECTL + "rollout status deployment/report deployment/export --timeout=6m");
    }

    private String show(String job) {
        ProgramResult result = run("kubectl synod job show billing/%s -n billing".formatted(job));
        return result.out() + result.err();
    }

    private String awaitRun(String job, String outcome) {
        Pattern row = Pattern.compile("Z +" + outcome + " +(\\S+)");
        var pod = new AtomicReference<>("");
        Waiting.until("a run of %s that is %s".formatted(job, outcome), PATIENCE, () -> {
            row.matcher(show(job)).results().findFirst().ifPresent(found -> pod.set(found.group(1)));
            return !pod.get().isEmpty();
        }, () -> show(job) + run(KUBECTL + "logs -l app=%s --all-containers --prefix".formatted(job)).out());
        return pod.get();
    }

    private static List<String> values(String json, String field) {
        return Pattern.compile("\"" + field + "\": \"?([^\",\\s]+)").matcher(json).results()
                .map(found -> found.group(1)).toList();
    }

    @Test
    void aRequestAndACommandFinishDuringARollout() {
        for (String job : List.of("report", "export")) {
            Waiting.until("the job " + job, PATIENCE, () -> show(job).contains("has not run"),
                    () -> show(job));
        }
        type("kubectl synod job trigger billing/export -n billing");
        List<String> pods = List.of(awaitRun("export", "running"), awaitRun("report", "running"));

        type(KUBECTL + "rollout restart deployment/report deployment/export");

        for (String name : pods) {
            Waiting.until("the deletion of " + name, PATIENCE,
                    () -> client().pods().inNamespace("billing").withName(name).require()
                            .isMarkedForDeletion(),
                    () -> type(KUBECTL + "get pods"));
        }
        Instant deleted = Instant.now();
        for (String name : pods) {
            assertThat(awaitRun(name.substring(0, name.indexOf('-')), "(?:succeeded|failed|lost)"))
                    .isEqualTo(name);
        }
        awaitRollouts();
        String jobs = type("kubectl synod jobs -n billing -o json");
        assertThat(values(jobs, "outcome")).as(jobs).containsExactly("succeeded", "succeeded");
        for (int i = 0; i < pods.size(); i++) {
            assertThat(Instant.parse(values(jobs, "started").get(i))
                    .plusMillis(Long.parseLong(values(jobs, "durationMillis").get(i)))).isAfter(deleted);
        }
        type(KUBECTL + "wait --for=delete --timeout=2m pod " + String.join(" ", pods));
    }

    @Test
    void aWrongAnnotationIsRefusedAtAdmission() {
        ProgramResult result = run(KUBECTL + """
                run wrong --image=missing --image-pull-policy=Never --labels=synod.dev/inject=shared \
                --annotations='synod.dev/jobs=billing/a schedule=@often port=80 path=/' --dry-run=server""");

        assertThat(result.err()).contains("synod.dev/jobs is invalid", "@often");
    }
}
