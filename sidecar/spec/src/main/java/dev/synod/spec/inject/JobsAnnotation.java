package dev.synod.spec.inject;

import dev.synod.job.HttpJob;
import dev.synod.job.InvalidJobException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Lets the agent run the jobs in the annotation {@value #JOBS}. */
final class JobsAnnotation {
    private static final String JOBS = "synod.dev/jobs";
    private static final String FLAG = "--jobs=";
    private static final String NAMESPACE_FLAG = "--jobs-namespace=";
    private static final int FINISH_PORT = 7_406;
    private static final String FINISH_PATH = "/synod/finish";
    private static final long DEFAULT_GRACE_SECONDS = 30;
    /** After its run, a pod needs time to end its application and to store the outcome. */
    private static final long REST_SECONDS = 5;

    private final Map<String, Object> annotations;
    private final Map<String, Object> spec;
    private final List<Object> applications;
    private final Map<String, Object> agent;
    private final Agent.Ports ports;

    /** @param agent the container, with all its other fields */
    JobsAnnotation(Map<String, Object> pod, Map<String, Object> agent, Agent.Ports ports) {
        this.annotations = Fields.object(pod, "metadata", "annotations");
        this.spec = Fields.object(pod, "spec");
        this.applications = Fields.list(spec, "containers");
        this.agent = agent;
        this.ports = ports;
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
        for (Object container : applications) {
            Map<String, Object> lifecycle = Fields.object(container, "lifecycle");
            if (Fields.text(Fields.object(lifecycle, "preStop", "httpGet"), "path").equals(FINISH_PATH)) {
                lifecycle.remove("preStop");
                Fields.object(container).remove("lifecycle", Map.of());
            }
        }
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
        List<HttpJob> jobs = parse();
        List<String> lines = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (HttpJob job : jobs) {
            check(job);
            lines.add(job.line() + (job.check().isEmpty() ? readinessCheck(job.port()) : ""));
            if (!job.settings().warning().isEmpty()) {
                warnings.add("in the job %s, %s".formatted(job.name(), job.settings().warning()));
            }
        }
        // A flag, because an agent of an earlier release refuses to start with it. Kubernetes reads $$ as $.
        List<Object> arguments = Fields.createdList(agent, "args");
        arguments.add(FLAG + String.join(";", lines).replace("$", "$$"));
        if (hasNamespace) {
            arguments.add(NAMESPACE_FLAG + "$(SYNOD_NAMESPACE)");
        }
        LeaderInjection.addResignHook(agent, ports, JOBS);
        if (jobs.stream().anyMatch(job -> job.finishWithinMillis() > 0)) {
            delayTermination(jobs, warnings);
        }
        return warnings.stream().findFirst();
    }

    private List<HttpJob> parse() throws InjectionException {
        try {
            return HttpJob.parseAll(Fields.text(annotations, JOBS));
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

    /** The agent cannot see whether its pod is ready, so it repeats a plain readiness probe of this port. */
    private String readinessCheck(int port) {
        for (Object container : applications) {
            Map<String, Object> get = Fields.object(container, "readinessProbe", "httpGet");
            String number = Fields.text(get, "port");
            String ofName =
                    Fields.text(Fields.named(Fields.list(container, "ports"), number), "containerPort");
            boolean isPlain = !get.containsKey("host") && !get.containsKey("httpHeaders")
                    && !Fields.text(get, "scheme").equals("HTTPS");
            if (isPlain && List.of(number, ofName).contains(Integer.toString(port))
                    && HttpJob.isPath(Fields.text(get, "path"))) {
                return " check=" + Fields.text(get, "path");
            }
        }
        return "";
    }

    /**
     * Most servers drop their requests at TERM, which a kubelet sends only after the hook of the container.
     */
    private void delayTermination(List<HttpJob> jobs, List<String> warnings) throws InjectionException {
        boolean taken = ports.includes(FINISH_PORT) || Stream.concat(
                jobs.stream().map(job -> Integer.toString(job.port())),
                applications.stream().flatMap(container -> Fields.list(container, "ports").stream())
                        .map(port -> Fields.text(port, "containerPort")))
                .anyMatch(Integer.toString(FINISH_PORT)::equals);
        if (taken) {
            throw new InjectionException(
                    "with finish-within, the agent needs port %d; change the port that uses it"
                            .formatted(FINISH_PORT));
        }
        for (Object container : applications) {
            Map<String, Object> lifecycle = Fields.createdObject(Fields.object(container), "lifecycle");
            if (Fields.object(lifecycle, "preStop").isEmpty()) {
                lifecycle.put("preStop",
                        Fields.of("httpGet", Fields.of("path", FINISH_PATH, "port", FINISH_PORT)));
            } else {
                warnings.add("""
                        the container %s keeps its own preStop hook, so it gets TERM during a run; \
                        finish-within works only if it then completes its requests"""
                        .formatted(Fields.text(container, "name")));
            }
        }
    }
}
