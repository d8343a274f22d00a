package dev.synod.spec.inject;

import dev.synod.job.HttpJob;
import dev.synod.job.InvalidJobException;
import dev.synod.job.JobSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Lets the agent run the jobs in the annotation {@value #JOBS}. */
final class JobsAnnotation {
    static final String JOBS = "synod.dev/jobs";

    private static final String FLAG = "--jobs=";
    private static final String NAMESPACE_FLAG = "--jobs-namespace=";
    private static final String SECRETS_FLAG = "--jobs-secrets=";
    private static final String VOLUME = "synod-jobs";
    private static final String FOLDER = "/etc/synod/jobs";
    private static final long DEFAULT_GRACE_SECONDS = 30;
    /** After its run, a pod needs time to end its application and to store the outcome. */
    private static final long REST_SECONDS = 5;

    private final Map<String, Object> annotations;
    private final Map<String, Object> spec;
    private final List<Object> applications;
    private final Map<String, Object> agent;
    private final Agent.Ports ports;
    private final boolean isRepeated;

    /**
     * @param agent the container, with all its other fields
     * @param isRepeated whether other webhooks may have changed the result of an earlier call
     */
    JobsAnnotation(Map<String, Object> pod, Map<String, Object> agent, Agent settings, boolean isRepeated) {
        this.isRepeated = isRepeated;
        this.annotations = Fields.object(pod, "metadata", "annotations");
        this.spec = Fields.object(pod, "spec");
        this.applications = Fields.list(spec, "containers");
        this.agent = agent;
        this.ports = settings.ports();
    }

    /** Removes what an earlier {@link #write} has added. */
    void erase() {
        List<Object> arguments = Fields.list(agent, "args");
        if (!arguments.removeIf(it -> String.valueOf(it).startsWith(FLAG))) {
            return;
        }
        arguments.removeIf(it -> String.valueOf(it).startsWith(NAMESPACE_FLAG));
        if (arguments.stream().noneMatch(it -> String.valueOf(it).startsWith("--leader-port="))) {
            LeaderInjection.removeResignHook(agent);
        }
        if (arguments.removeIf(it -> String.valueOf(it).equals(SECRETS_FLAG + FOLDER))) {
            Fields.list(agent, "volumeMounts").removeIf(it -> Fields.text(it, "name").equals(VOLUME));
            Fields.list(spec, "volumes").removeIf(it -> Fields.text(it, "name").equals(VOLUME));
        }
        applications.forEach(FinishHook::remove);
    }

    /**
     * Checks the annotation, and adds the flags and the hooks for it.
     *
     * @param hasNamespace whether the agent has the variable {@code SYNOD_NAMESPACE}
     * @return a warning for the user, if there is one
     */
    Optional<String> write(boolean hasNamespace) throws InjectionException {
        for (String name : annotations.keySet()) {
            if (name.startsWith("synod.dev/job") && !name.equals(JOBS)) {
                throw new InjectionException("the annotation %s is unknown; use %s".formatted(name, JOBS));
            }
        }
        if (!annotations.containsKey(JOBS)) {
            return Optional.empty();
        }
        List<String> lines = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        long finishSeconds = Math.max(0, graceSeconds(spec) - REST_SECONDS);
        List<HttpJob> jobs =
                parse().stream().map(job -> job.finishingByDefaultWithin(finishSeconds)).toList();
        for (HttpJob job : jobs) {
            check(job);
            lines.add(job.line());
            if (!job.settings().warning().isEmpty()) {
                warnings.add("in the job %s, %s".formatted(job.name(), job.settings().warning()));
            }
            JobSettings.Stored settings = job.settings().stored();
            if (job.settings().hasSignal() && settings.timeLimitMillis() > 0 && settings.retries() > 0) {
                warnings.add("""
                        after its time limit, the job %s is retried while its handler may still work; remove \
                        signal=close unless the handler stops at a disconnect""".formatted(job.name()));
            }
        }
        // Kubernetes reads $$ as $.
        List<Object> arguments = Fields.createdList(agent, "args");
        arguments.add(FLAG + String.join(";", lines).replace("$", "$$"));
        if (hasNamespace) {
            arguments.add(NAMESPACE_FLAG + "$(SYNOD_NAMESPACE)");
        }
        mountSecrets(jobs);
        LeaderInjection.addResignHook(agent, ports, JOBS);
        if (jobs.stream().anyMatch(job -> job.finishWithinMillis() > 0)) {
            delayTermination(jobs, warnings);
        }
        return warnings.stream().limit(3).reduce((a, b) -> a + ". Also, " + b);
    }

    /** They are optional, so that a missing Secret stops only its job, and not the pod. */
    private void mountSecrets(List<HttpJob> jobs) {
        List<Object> sources = new ArrayList<>();
        jobs.stream().flatMap(job -> job.secrets().stream()).distinct().forEach(path -> {
            String[] parts = path.split("/", 2);
            sources.add(Fields.of("secret", Fields.of("name", parts[0], "optional", true,
                    "items", List.of(Fields.of("key", parts[1], "path", path)))));
        });
        if (!sources.isEmpty()) {
            Fields.list(agent, "args").add(SECRETS_FLAG + FOLDER);
            Fields.list(agent, "volumeMounts")
                    .add(Fields.of("name", VOLUME, "mountPath", FOLDER, "readOnly", true));
            Fields.list(spec, "volumes")
                    .add(Fields.of("name", VOLUME, "projected", Fields.of("sources", sources)));
        }
    }

    private List<HttpJob> parse() throws InjectionException {
        Map<String, String> named = new HashMap<>();
        applications.stream().flatMap(container -> Fields.list(container, "ports").stream())
                .forEach(port -> named.putIfAbsent(Fields.text(port, "name"),
                        Fields.text(port, "containerPort")));
        named.remove("");
        try {
            return HttpJob.parseAll(Fields.text(annotations, JOBS), named);
        } catch (InvalidJobException e) {
            var refusal = new InjectionException(
                    "the annotation %s is invalid: %s".formatted(JOBS, e.getMessage()));
            refusal.initCause(e);
            throw refusal;
        }
    }

    private void check(HttpJob job) throws InjectionException {
        if (ports.includes(job.port())) {
            throw new InjectionException(
                    "the job %s has the port %s, which the agent uses; name the port of the application"
                            .formatted(job.name(), job.port()));
        }
        if (job.needsLeader() && !annotations.containsKey(LeaderInjection.ELECTION)) {
            throw new InjectionException("the job %s has replica=leader; add the annotation %s"
                    .formatted(job.name(), LeaderInjection.ELECTION));
        }
        long graceSeconds = graceSeconds(spec);
        long neededSeconds = job.finishWithinMillis() / 1_000 + REST_SECONDS;
        if (job.finishWithinMillis() > 0 && graceSeconds < neededSeconds) {
            throw new InjectionException("""
                    the pod is killed after %s s, which is too early for finish-within of the job %s; set \
                    terminationGracePeriodSeconds to %s or more""".formatted(graceSeconds, job.name(),
                    neededSeconds));
        }
    }

    /** The time after which a deleted pod with this spec is killed. */
    static long graceSeconds(Map<String, Object> spec) {
        String grace = Fields.text(spec, "terminationGracePeriodSeconds");
        return grace.matches("[0-9]{1,18}") ? Long.parseLong(grace) : DEFAULT_GRACE_SECONDS;
    }

    /** How long a run in a container of this pod may continue after TERM. */
    static long finishSeconds(Map<String, Object> spec) {
        int sleep = Fields.list(spec, "containers").stream().mapToInt(FinishHook::sleepOf).max().orElse(0);
        return Math.clamp(graceSeconds(spec) - sleep - REST_SECONDS, 0, Duration.ofDays(1).toSeconds());
    }

    private void delayTermination(List<HttpJob> jobs, List<String> warnings) throws InjectionException {
        boolean taken = ports.includes(FinishHook.PORT) || Stream.concat(
                jobs.stream().map(job -> Integer.toString(job.port())),
                applications.stream().flatMap(container -> Fields.list(container, "ports").stream())
                        .map(port -> Fields.text(port, "containerPort")))
                .anyMatch(Integer.toString(FinishHook.PORT)::equals);
        if (taken) {
            throw new InjectionException(
                    "to let runs finish, the agent needs port %d; free it, or set finish-within=0s"
                            .formatted(FinishHook.PORT));
        }
        for (Object container : applications) {
            // A mesh may have redirected the hook of the earlier call.
            if (!FinishHook.add(container) && !isRepeated) {
                warnings.add("""
                        the container %s keeps its own preStop hook, so it gets TERM during a run; \
                        the run can finish only if it then completes its requests"""
                        .formatted(Fields.text(container, "name")));
            }
        }
    }
}
