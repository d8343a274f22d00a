package dev.synod.cli.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonArray;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Format;
import dev.synod.admin.output.Output;
import dev.synod.cli.command.Version;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Collects a support bundle. It never asks for Secrets, ConfigMaps, or the state of the cluster. */
@Command(name = "report",
        description = {"Write the objects, events and logs of a cluster into a zip file, without secrets.",
            "",
            """
                    The file has no Secrets, keys, tokens, stored values, values of environment variables, \
                    or logs of applications. It has names and addresses, so read it before you share it.""",
            ""},
        footer = {"", "Examples:",
            "  kubectl synod report",
            "  kubectl synod report -n platform -f shared.zip"})
public final class ReportCommand implements Callable<Integer> {
    private static final List<String> KINDS = List.of("pods", "statefulsets", "persistentvolumeclaims",
            "services", "poddisruptionbudgets", "networkpolicies", "cronjobs", "jobs");
    private static final String OPERATORS =
            "--selector=app.kubernetes.io/part-of=synod,app.kubernetes.io/component=operator";
    private static final String LINES = "--tail=5000";
    private static final String BYTES = "--limit-bytes=8000000";

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private ClusterOptions options = new ClusterOptions();

    // spotless:off
    @Option(names = {"-f", "--file"}, paramLabel = "FILE",
            description = "The new file; default synod-report-CLUSTER-TIME.zip.")
    private @Nullable Path file;
    // spotless:on

    private final List<String> missing = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        Cluster cluster = options.find();
        Path target = file != null
                ? file
                : Path.of("synod-report-%s-%s.zip".formatted(cluster.name(),
                        Instant.now().toString().replaceAll("[-:]|\\.\\d+", "")));
        try (ZipOutputStream zip = create(target)) {
            add(zip, "versions.txt", () -> "plugin: %s\n%s".formatted(Version.current(),
                    cluster.kubectl().text("version")));
            add(zip, "cluster.json", () -> json(List.of(cluster.object())));
            addMembers(zip, cluster, addObjects(zip, cluster));
            addOperators(zip);
            if (!missing.isEmpty()) {
                add(zip, "missing.txt", () -> Redaction.text(String.join("\n", missing)) + "\n");
                missing.forEach(part -> Output.note(spec, "left out " + part));
            }
        }
        Output.line(spec, target.toString());
        return ExitStatus.OK.status();
    }

    private static ZipOutputStream create(Path target) throws IOException {
        try {
            return new ZipOutputStream(Files.newOutputStream(target, StandardOpenOption.CREATE_NEW));
        } catch (FileSystemException e) {
            throw new CommandException(ExitStatus.CANNOT_CREATE, "%s %s; choose another --file".formatted(
                    target, e instanceof FileAlreadyExistsException ? "exists" : "cannot be created"), e);
        }
    }

    /** Adds the objects and their events, and returns the pods of the members. */
    private List<Json> addObjects(ZipOutputStream zip, Cluster cluster) throws IOException {
        List<Json> objects = new ArrayList<>(List.of(cluster.object()));
        for (String kind : KINDS) {
            add(zip, kind + ".json", () -> {
                List<Json> found = cluster.kubectl().list(kind, cluster.selector());
                objects.addAll(found);
                return json(found);
            });
        }
        addBackups(zip, cluster, objects);
        Set<String> names = new HashSet<>();
        objects.forEach(object -> names.add(object.text("kind") + "/" + object.name()));
        add(zip, "events.json", () -> json(cluster.kubectl().list("events").stream()
                .filter(event -> names.contains(
                        event.text("involvedObject", "kind") + "/" + event.text("involvedObject", "name")))
                .toList()));
        return objects.stream().filter(object -> object.text("kind").equals("Pod")
                && !object.text("metadata", "labels", "synod.dev/set").isEmpty()).toList();
    }

    /** The Jobs of scheduled backups and their pods do not have the label of the cluster. */
    private void addBackups(ZipOutputStream zip, Cluster cluster, List<Json> objects) throws IOException {
        List<Json> found = new ArrayList<>();
        add(zip, "backups.json", () -> {
            found.addAll(
                    cluster.kubectl().list("jobs,pods", "--selector=synod.dev/backup=" + cluster.name()));
            return json(found);
        });
        objects.addAll(found);
        for (Json object : found) {
            if (object.text("kind").equals("Pod")) {
                add(zip, "logs/" + object.name() + ".log", () -> log(cluster.kubectl(), object));
            }
        }
    }

    private void addMembers(ZipOutputStream zip, Cluster cluster, List<Json> pods) throws IOException {
        String container = "--container=" + Cluster.SIDECAR;
        for (Json pod : pods) {
            add(zip, "logs/" + pod.name() + ".log", () -> log(cluster.kubectl(), pod, container));
            if (!Cluster.sidecarOf(pod).at("lastState", "terminated").equals(Json.NONE)) {
                add(zip, "logs/" + pod.name() + ".previous.log",
                        () -> log(cluster.kubectl(), pod, container, "--previous"));
            }
        }
        // One member asks all the others.
        for (Json pod : pods) {
            if (!Cluster.sidecarOf(pod).at("state", "running").equals(Json.NONE)) {
                add(zip, "members.json", () -> Redaction.text(cluster.kubectl().text("exec", pod.name(),
                        container, "--", "synodctl", "members", "--output=json")));
                return;
            }
        }
    }

    private void addOperators(ZipOutputStream zip) throws IOException {
        List<Json> pods = new ArrayList<>();
        add(zip, "operator.json", () -> {
            pods.addAll(options.kubectl().list("pods", OPERATORS, "--all-namespaces"));
            return json(pods);
        });
        for (Json pod : pods) {
            String namespace = pod.text("metadata", "namespace");
            add(zip, "logs/%s.%s.log".formatted(pod.name(), namespace),
                    () -> log(options.kubectl(), pod, "--container=operator", "--namespace=" + namespace));
        }
    }

    private static String log(Kubectl kubectl, Json pod, String... options) {
        List<String> arguments = new ArrayList<>(List.of("logs", pod.name(), LINES, BYTES));
        arguments.addAll(List.of(options));
        return Redaction.text(kubectl.text(arguments.toArray(String[]::new)));
    }

    private static String json(List<Json> objects) {
        JsonArray array = new JsonArray();
        objects.forEach(object -> array.add(Redaction.of(object.element())));
        return Format.JSON.of(array, String::new);
    }

    /** A report is needed most when something does not work, so a part that fails is only noted. */
    private void add(ZipOutputStream zip, String name, Supplier<String> content) throws IOException {
        try {
            byte[] bytes = content.get().getBytes(UTF_8);
            zip.putNextEntry(new ZipEntry("synod-report/" + name));
            zip.write(bytes);
        } catch (CommandException e) {
            missing.add(name + ": " + e.getMessage());
        }
    }
}
