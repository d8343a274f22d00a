package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.cli.command.Notices;
import dev.synod.spec.inject.AgentPod;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a command of {@code synodctl job} in a pod of the team, so that the rights of the team apply. */
@Command(name = "job",
        description = {"Show, trigger, pause, resume, stop or delete a job.",
            "",
            """
                    This runs synodctl job ACTION NAME in the agent of one of your pods, with the rights and \
                    the Synod namespace of that pod, and exits with its status. If the Kubernetes namespace \
                    has no agent, it uses a member of the cluster there.""",
            ""},
        footer = {"", "Examples:",
            "  kubectl synod job show billing/report -n billing",
            "  kubectl synod job trigger billing/report --wait",
            "  kubectl synod job pause billing/report"})
public final class TeamJobCommand implements Callable<Integer> {
    private static final List<String> CONTROLS = List.of("trigger", "pause", "resume", "stop");

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private ClusterOptions options = new ClusterOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(index = "0", paramLabel = "ACTION",
            description = "show, trigger, pause, resume, stop or delete.")
    private String action = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The name of the job.")
    private String name = "";

    @Option(names = "--wait", description = "With trigger: wait until the run has ended.")
    private boolean waits;

    @Option(names = "--pod", paramLabel = "NAME", description = "The pod to use; default the newest one.")
    private @Nullable String pod;

    @Option(names = "--synod-namespace", paramLabel = "NAME",
            description = "The Synod namespace of the job; default that of the pod.")
    private @Nullable String synodNamespace;
    // spotless:on

    @Override
    public Integer call() throws InterruptedException {
        if (!CONTROLS.contains(action) && !action.equals("show") && !action.equals("delete")) {
            throw new CommandException(ExitStatus.USAGE, """
                    the action is '%s'; allowed: show, trigger, pause, resume, stop and delete; kubectl \
                    synod jobs lists the jobs""".formatted(action));
        }
        if (waits && !action.equals("trigger")) {
            throw new CommandException(ExitStatus.USAGE, "--wait has no effect on %s".formatted(action));
        }
        Kubectl kubectl = options.inNamespace();
        String chosen = pod == null ? newestAgent(kubectl) : pod;
        if (chosen == null) {
            Cluster cluster = options.findToChange("job " + action);
            kubectl = cluster.kubectl();
            chosen = PodSource.candidates(cluster, "").stream().findFirst()
                    .orElseThrow(() -> new CommandException(ExitStatus.UNAVAILABLE,
                            "the cluster %s has no members; see kubectl synod status".formatted(cluster)));
        }
        List<String> words = new ArrayList<>(List.of("exec", chosen, "--container=" + Cluster.SIDECAR, "--",
                "synodctl", "job", action, "--output=" + output.format().name().toLowerCase(Locale.ROOT)));
        if (CONTROLS.contains(action)) {
            words.add("--by=" + user(kubectl));
        }
        if (waits) {
            words.add("--wait");
        }
        if (synodNamespace != null) {
            words.add("--namespace=" + synodNamespace);
        }
        words.addAll(List.of("--", name));
        return kubectl.pass(words, output::write, Notices.ofProgram(spec));
    }

    /** In a rollout, the newest pod stays longest, and has the newest release. */
    private @Nullable String newestAgent(Kubectl kubectl) {
        String of = options.name();
        List<Json> pods =
                kubectl.list("pods", "--selector=" + AgentPod.AGENT_OF + (of == null ? "" : "=" + of))
                        .stream().filter(each -> each.text("metadata", "deletionTimestamp").isEmpty()
                                && Cluster.sidecarOf(each).text("started").equals("true"))
                        .toList();
        List<String> sources = pods.stream().map(each -> each.text("metadata", "labels", AgentPod.AGENT_OF))
                .distinct().sorted().toList();
        if (sources.size() > 1) {
            throw new CommandException(ExitStatus.USAGE,
                    "the pods use several bindings or clusters; select one with --cluster: "
                            + String.join(", ", sources));
        }
        return pods.stream().max(Comparator.comparing(each -> each.text("metadata", "creationTimestamp")))
                .map(Json::name).orElse(null);
    }

    private static String user(Kubectl kubectl) {
        try {
            return Json.parse(kubectl.text("auth", "whoami", "--output=json")).text("status", "userInfo",
                    "username");
        } catch (CommandException e) {
            return System.getProperty("user.name", ""); // the API server does not tell
        }
    }
}
