package dev.synod.cli.quickstart;

import com.google.gson.GsonBuilder;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.Spans;
import dev.synod.cli.dev.ClusterFile;
import dev.synod.cli.dev.Console;
import dev.synod.cli.dev.DevCommand;
import dev.synod.cli.dev.LocalCluster;
import dev.synod.cli.dev.StateFolder;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command that {@code ./quickstart} runs after the build. */
@Command(name = "quickstart", hidden = true,
        description = """
                Start three members on this machine, use them, kill their leader under load, and check that \
                no acknowledged write is lost.""",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:all checks passed", "69:the cluster did not start",
            "70:an acknowledged write was lost or out of order, or nothing was written"},
        footer = {"", "Examples:",
            "  ./quickstart",
            "  ./quickstart --keep",
            "  ./quickstart --failovers 5 --json figures.json",
            "  ./quickstart --kubernetes           runs it in pods, in the current context of kubectl",
            "  ./quickstart --kubernetes --help    lists the options for this"})
public final class QuickstartCommand implements Callable<Integer> {
    private static final int FAIL_OVERS_MAX = 100;

    @Spec CommandSpec spec = CommandSpec.create();

    // spotless:off
    @Option(names = {"-f", "--file"}, paramLabel = "FILE", defaultValue = "deploy/examples/minimal.yaml",
            description = "The cluster; default ${DEFAULT-VALUE}.")
    private Path file = Path.of("");

    @Option(names = "--keep",
            description = "Keep the cluster running until Ctrl-C.")
    private boolean keep;

    @Option(names = "--json", paramLabel = "FILE",
            description = "Write the measurements to this file.")
    private @Nullable Path json;

    @Option(names = "--failovers", paramLabel = "N", defaultValue = "1",
            description = "Kill the leader N times and report the median; default ${DEFAULT-VALUE}.")
    private int failOvers = 1;

    @Option(names = "--logs", description = "Also show the logs of the members.")
    private boolean logs;

    // For deploy/quickstart-kubernetes, which has created a cluster on Kubernetes and forwards ports of
    // agents.
    @Option(names = "--endpoints", hidden = true, split = ",")
    private List<String> endpoints = new ArrayList<>();

    @Option(names = "--kubectl", hidden = true)
    private String kubectl = "kubectl";

    @Option(names = "--namespace", hidden = true)
    private String namespace = "default";

    @Option(names = "--cluster", hidden = true)
    private String clusterName = "minimal";

    @Option(names = "--startup-millis", hidden = true)
    private long startupMillis;

    // spotless:on

    @Override
    public Integer call() throws Exception {
        if (failOvers < 1 || failOvers > FAIL_OVERS_MAX) {
            throw new CommandException(ExitStatus.USAGE,
                    "--failovers is %s; allowed: 1 to %s".formatted(failOvers, FAIL_OVERS_MAX));
        }
        Console console = new Console(spec.commandLine(), !logs);
        try {
            int status = endpoints.isEmpty() ? onThisMachine(console) : onKubernetes(console);
            console.ensureWritten();
            return status;
        } catch (StatusRuntimeException e) {
            throw new CommandException(ExitStatus.UNAVAILABLE, "a member refused a call or did not respond: "
                    + e.getStatus(), e);
        }
    }

    private int onThisMachine(Console console) throws Exception {
        ClusterFile wanted = ClusterFile.read(file).withoutRules();
        if (wanted.voters() < 3) {
            throw new CommandException(ExitStatus.CONFIGURATION,
                    "%s has %s voter, but the quickstart kills one: set spec.voters.replicas to at least 3"
                            .formatted(file, wanted.voters()));
        }
        StateFolder state = StateFolder.temporary();
        try (LocalCluster cluster = LocalCluster.of(state, wanted, console)) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> end(cluster, console), "end"));
            List<String> faults = play(new LocalStage(cluster), console);
            next(List.of(
                    List.of("./quickstart --keep", "the same, but the cluster keeps running"),
                    List.of("sidecar/cli/synodctl dev -f deploy/examples/minimal.yaml", "only a cluster"),
                    List.of("sidecar/cli/synodctl lock run demo -- printenv SYNOD_FENCING_TOKEN",
                            "a lock, while one of them runs"),
                    List.of("sidecar/cli/synodctl ui", "a live page with its members and locks"),
                    List.of("docs/use/local-mode.md, docs/use/cli.md", "more about all this")))
                    .forEach(console::say);
            if (keep) {
                DevCommand.runUntilInterrupted(cluster, console);
            }
            return judged(faults);
        }
    }

    private int onKubernetes(Console console) throws Exception {
        List<String> faults = play(new PodStage(kubectl, namespace, clusterName, endpoints,
                Duration.ofMillis(startupMillis)), console);
        return judged(faults);
    }

    private List<String> play(Stage stage, Console console) throws IOException, InterruptedException {
        Figures figures = new Figures();
        new Quickstart(stage, console, figures).run(failOvers);
        List<String> faults = figures.faults(Quickstart.WRITES_MIN, Quickstart.WRITES_AFTER_MIN, failOvers,
                stage.comparesStates());
        summary(console, figures, faults);
        writeJson(figures, faults);
        console.say("");
        console.say(console.strong("Next"));
        return faults;
    }

    private static int judged(List<String> faults) {
        if (!faults.isEmpty()) {
            throw new CommandException(ExitStatus.SOFTWARE, String.join("; ", faults));
        }
        return ExitStatus.OK.status();
    }

    private static void end(LocalCluster cluster, Console console) {
        try {
            cluster.close();
        } catch (IOException e) {
            console.warn("cannot delete the data: " + e.getMessage());
        }
    }

    private void writeJson(Figures figures, List<String> faults) throws IOException {
        if (json != null) {
            Files.writeString(json, new GsonBuilder().setPrettyPrinting().disableHtmlEscaping().create()
                    .toJson(figures.tree(faults).fields()) + "\n");
        }
    }

    private static void summary(Console console, Figures figures, List<String> faults) {
        console.say("");
        console.say(console.strong("Summary"));
        line(console, "start to serving", Spans.rough(figures.startup));
        if (!figures.started.isEmpty()) {
            line(console, "resident memory",
                    "%s idle, %s under load, MiB a member"
                            .formatted(memory(figures.started), memory(figures.loaded)));
        }
        line(console, "lock cycles",
                "%s a second by three applications on one lock; %s in all"
                        .formatted(figures.cyclesEachSecond(),
                                figures.lockCycles + figures.lockCyclesUnderLoad));
        line(console, "fail-over", (figures.failOvers.size() > 1 ? "median " : "")
                + figures.medianGap().toMillis() + " ms without an acknowledged write"
                + (figures.failOvers.size() > 1 ? ", of " + figures.failOvers.size() + " kills" : ""));
        line(console, "writes",
                "%s acknowledged, %s lost, %s of unknown outcome"
                        .formatted(figures.acknowledged, figures.lost, figures.unknown));
        line(console, "order violations", String.valueOf(figures.orderViolations));
        if (figures.digestsCompared > 0) {
            line(console, "digests", figures.digestsEqual ? "equal on all members" : "DIFFERENT");
        }
        for (String fault : faults) {
            console.say("  " + console.bad("FAILED  " + fault));
        }
        if (faults.isEmpty()) {
            console.say("  " + console.good("all checks passed"));
        }
    }

    /** One line for each pair of a command and its purpose. The purposes are aligned. */
    static List<String> next(List<List<String>> commands) {
        int width = commands.stream().mapToInt(each -> each.getFirst().length()).max().orElseThrow();
        return commands.stream().map(each -> "  " + each.getFirst()
                + " ".repeat(width + 2 - each.getFirst().length()) + each.getLast()).toList();
    }

    private static void line(Console console, String name, String value) {
        console.say(String.format(Locale.ROOT, "  %-18s %s", name, value));
    }

    private static String memory(List<Figures.Footprint> processes) {
        return String.join(" / ", processes.stream()
                .map(process -> String.valueOf(process.residentKib() / 1_024)).toList());
    }
}
