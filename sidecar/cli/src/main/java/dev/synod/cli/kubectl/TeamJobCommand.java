package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.Notices;
import dev.synod.cli.command.RepeatCommand;
import dev.synod.cli.command.Times;
import java.time.Duration;
import java.time.temporal.Temporal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a command of {@code synodctl job} in a pod of the team, so that the rights of the team apply. */
@Command(name = "job",
        description = {"Show, trigger, pause, resume, stop or delete a job.",
            "",
            """
                    This runs synodctl job ACTION NAME in the agent of one of your pods, with the rights and \
                    the Synod namespace of that pod, and exits with its status. If the Kubernetes namespace \
                    has no agent, it uses a member, with the Synod namespace of the binding if there \
                    is one.""",
            ""},
        footer = {"", "Examples:",
            "  kubectl synod job show report -n billing",
            "  kubectl synod job trigger report --wait",
            "  kubectl synod job pause report"})
public final class TeamJobCommand extends TeamCommand {
    private static final List<String> CONTROLS = List.of("trigger", "pause", "resume", "stop");
    private static final String ATTACHED = "--attached";
    private static final int TRIES_MAX = 5;
    private static final Duration PAUSE = Duration.ofSeconds(2);
    private static final int PAUSES_MAX = 300;

    // spotless:off
    @Parameters(index = "0", paramLabel = "ACTION",
            description = "show, trigger, pause, resume, stop or delete.")
    private String action = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The name of the job.")
    private String name = "";

    @Option(names = "--wait", description = "With trigger: wait until the run has ended.")
    private boolean waits;

    @Option(names = "--for", paramLabel = "TIME", converter = Times.class,
            description = "With trigger: run the job for this past date or time of its schedule.")
    private @Nullable Temporal pastTime;

    @Option(names = "--force",
            description = "With stop: free the lock of the job at once, even if the run still works.")
    private boolean isForced;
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
        if (pastTime != null && !action.equals("trigger")) {
            throw new CommandException(ExitStatus.USAGE, "--for has no effect on %s".formatted(action));
        }
        if (isForced && !action.equals("stop")) {
            throw new CommandException(ExitStatus.USAGE, "--force has no effect on %s".formatted(action));
        }
        return runInPod("job " + action);
    }

    @Override
    int run(Kubectl kubectl, String first, Supplier<Optional<String>> best)
            throws InterruptedException {
        List<String> flags = new ArrayList<>();
        if (CONTROLS.contains(action)) {
            flags.add("--by=" + user(kubectl));
        }
        if (pastTime != null) {
            flags.add("--for=" + pastTime);
        }
        if (waits) {
            var answer = new StringBuilder();
            int status = exec(kubectl, first, "json", flags, answer::append);
            return status != 0
                    ? status
                    : awaitRun(kubectl, first, best, Json.parse(answer.toString()).text("triggerId"));
        }
        if (action.equals("show")) {
            var shown = new StringBuilder();
            int status = exec(kubectl, first, output.format().name(), flags, shown::append);
            output.write(new RepeatCommand("kubectl synod", name, spec).replaceIn(shown.toString()));
            return status;
        }
        if (isForced) {
            flags.add("--force");
        }
        return exec(kubectl, first, output.format().name(), flags, output::write);
    }

    private int awaitRun(Kubectl kubectl, String first, Supplier<Optional<String>> best, String trigger)
            throws InterruptedException {
        Optional<String> chosen = Optional.of(first);
        Map<String, Integer> tries = new HashMap<>();
        for (int pauses = 0; pauses < PAUSES_MAX; pauses++) {
            if (chosen.isPresent()) {
                var result = new StringBuilder();
                int status = exec(kubectl, chosen.get(), output.format().name(),
                        List.of("--wait-for=" + trigger, ATTACHED),
                        result::append);
                output.write(result.toString());
                // The status 1 also stands for the errors of kubectl, such as a pod that is gone.
                if (!result.isEmpty() || tries.merge(chosen.get(), 1, Integer::sum) == TRIES_MAX) {
                    return status;
                }
                Notices.of(spec).accept(
                        "waiting in the pod %s was interrupted, and continues when a pod is available"
                                .formatted(chosen.get()));
            }
            Thread.sleep(PAUSE);
            chosen = best.get();
        }
        throw new CommandException(ExitStatus.UNAVAILABLE,
                "no pod is available to wait for the run; see kubectl synod jobs");
    }

    private int exec(Kubectl kubectl, String chosen, String format, List<String> flags, Consumer<String> out)
            throws InterruptedException {
        List<String> words = words(chosen, List.of("job", action), format, flags, name);
        if (flags.contains(ATTACHED)) {
            words.add(2, "--stdin");
        }
        return kubectl.pass(words, out, Notices.ofProgram(spec));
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
