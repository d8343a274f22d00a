package dev.synod.e2e.kubernetes;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.ExecWatch;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Uses the files in {@code deploy/examples} as their comments and the documentation describe. Not
 * thread-safe.
 */
public final class Examples {
    private static final Path FOLDER = Path.of(System.getProperty("synod.e2e.tree", "."), "deploy/examples");
    private static final String IMAGE = "synod/sidecar:[^\\s]+";
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final Stage stage;

    /** Uses the namespace of a run. */
    public Examples(Stage stage) {
        this.stage = stage;
    }

    /** The names of all manifests. */
    public static Set<String> all() {
        try (Stream<Path> files = Files.list(FOLDER)) {
            Set<String> names = new TreeSet<>();
            files.map(file -> file.getFileName().toString()).filter(name -> name.endsWith(".yaml"))
                    .forEach(names::add);
            return names;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private KubernetesClient client() {
        return stage.client();
    }

    /** Creates the objects in a file, with the tested image of the sidecar. */
    public void apply(String file) {
        apply(file, text -> text);
    }

    /** The same with a changed text. */
    public void apply(String file, UnaryOperator<String> change) {
        load(file, change).forEach(
                object -> client().resource(object).inNamespace(stage.namespace()).serverSideApply());
    }

    /** Deletes the objects in a file, including the volume claims of a cluster. */
    public void delete(String file) {
        for (HasMetadata object : load(file, text -> text)) {
            client().resource(object).inNamespace(stage.namespace()).delete();
            if (object.getKind().equals("CoordinationCluster")) { // this object has no type of its own here
                deleteClaims(object.getMetadata().getName());
            }
        }
    }

    private List<HasMetadata> load(String file, UnaryOperator<String> change) {
        return client().load(new ByteArrayInputStream(text(file, change).getBytes(StandardCharsets.UTF_8)))
                .items();
    }

    /** The changed text of a file, with the tested image of the sidecar. */
    static String text(String file, UnaryOperator<String> change) {
        try {
            return change.apply(Files.readString(FOLDER.resolve(file))).replaceAll(IMAGE,
                    Stage.sidecarImage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until the pods have ended, and deletes the volumes. */
    public void deleteClaims(String cluster) {
        var pods = client().pods().inNamespace(stage.namespace()).withLabel("synod.dev/cluster", cluster);
        Waiting.until("the end of the pods of " + cluster, PATIENCE, () -> pods.list().getItems().isEmpty(),
                () -> pods.list().getItems().size() + " are left");
        var claims = client().persistentVolumeClaims().inNamespace(stage.namespace())
                .withLabel("synod.dev/cluster", cluster);
        claims.delete();
        Waiting.until("the end of the claims of " + cluster, PATIENCE,
                () -> claims.list().getItems().isEmpty(), () -> claims.list().getItems().size()
                        + " are left");
    }

    private Resource<CoordinationCluster> cluster(String name) {
        return client().resources(CoordinationCluster.class).inNamespace(stage.namespace()).withName(name);
    }

    /** The status of a cluster. */
    public CoordinationClusterStatus status(String cluster) {
        return Objects.requireNonNull(cluster(cluster).require().getStatus(), "no status");
    }

    /** Waits until a cluster is ready. */
    public Duration awaitReady(String cluster) {
        return Waiting.until(cluster + " to be ready", PATIENCE,
                () -> status(cluster).conditions().stream().anyMatch(each -> each.isTrue("Ready")),
                () -> status(cluster).voters() + " voters: " + status(cluster).conditions().stream()
                        .map(each -> each.type() + "=" + each.status() + " " + each.message()).toList());
    }

    /** Waits until a Job is complete. */
    public void awaitComplete(String job) {
        var resource = client().batch().v1().jobs().inNamespace(stage.namespace()).withName(job);
        Waiting.until("Job " + job + " to complete", PATIENCE,
                () -> resource.get().getStatus().getConditions().stream().anyMatch(
                        each -> each.getType().equals("Complete") && each.getStatus().equals("True")),
                () -> resource.get().getStatus().getConditions() + "; its log: " + resource.getLog());
    }

    /** Deletes a Job with its pods, because even finished pods keep their volume claims in use. */
    public void deleteJob(String job) {
        client().batch().v1().jobs().inNamespace(stage.namespace()).withName(job).delete();
    }

    /** Waits until all pods of a Deployment are available. */
    public void awaitAvailable(String deployment) {
        var resource =
                client().apps().deployments().inNamespace(stage.namespace()).withName(deployment);
        Waiting.until("Deployment " + deployment, PATIENCE, () -> {
            Deployment now = resource.get();
            return now.getSpec().getReplicas().equals(now.getStatus().getAvailableReplicas());
        }, () -> String.valueOf(resource.get().getStatus()));
    }

    /** Creates a Job from a CronJob, as {@code kubectl create job --from} does. */
    public void runNow(String cronJob, String job) {
        CronJob made = client().batch().v1().cronjobs().inNamespace(stage.namespace()).withName(cronJob)
                .require();
        Job now = new JobBuilder().withNewMetadata().withName(job).withNamespace(stage.namespace())
                .endMetadata().withSpec(made.getSpec().getJobTemplate().getSpec()).build();
        client().resource(now).create();
    }

    /** The log of the application in a pod so far. */
    public String logOfApp(String pod) {
        return client().pods().inNamespace(stage.namespace()).withName(pod).inContainer("app").getLog();
    }

    /**
     * The result of a command in a container.
     *
     * @param status the exit status
     * @param out its standard output
     * @param err its standard error
     */
    public record Ended(int status, String out, String err) {}

    /**
     * Runs synodctl in the sidecar of a pod.
     *
     * @return its standard output
     * @throws IllegalStateException if its exit status is not 0
     */
    public String synodctl(String pod, String... arguments) {
        Ended ended = synodctlIn(pod, "synod", arguments);
        if (ended.status() != 0) {
            throw new IllegalStateException("synodctl " + String.join(" ", arguments) + " in " + pod
                    + " exited with status " + ended.status() + ": " + ended.err());
        }
        return ended.out();
    }

    /** The revision of the member in a pod. Every later fencing token is greater. */
    public long revision(String pod) {
        return largest("revision", synodctl(pod, "status", "-o", "json"));
    }

    /** The largest number in the fields of a JSON text that have this name. */
    public static long largest(String field, String json) {
        return Pattern.compile("\"" + field + "\": *\"?(\\d+)").matcher(json).results()
                .mapToLong(found -> Long.parseLong(found.group(1))).max()
                .orElseThrow(() -> new AssertionError("no " + field + " in " + json));
    }

    /** Runs synodctl in a container. Its image contains synodctl, but no shell. */
    public Ended synodctlIn(String pod, String container, String... arguments) {
        String[] command = Stream.concat(Stream.of("synodctl"), Stream.of(arguments)).toArray(String[]::new);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (ExecWatch ran = client().pods().inNamespace(stage.namespace()).withName(pod)
                .inContainer(container).writingOutput(out).writingError(err).exec(command)) {
            return new Ended(ran.exitCode().get(1, TimeUnit.MINUTES), out.toString(StandardCharsets.UTF_8),
                    err.toString(StandardCharsets.UTF_8));
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", ended);
        } catch (ExecutionException | TimeoutException e) {
            throw new AssertionError(String.join(" ", command) + " in " + pod + " did not end", e);
        }
    }
}
