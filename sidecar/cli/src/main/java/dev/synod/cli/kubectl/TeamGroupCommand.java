package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.Notices;
import dev.synod.cli.command.RepeatCommand;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs a command of {@code synodctl group} in a pod of the team. */
@Command(name = "group",
        description = {"Show a group, or pause, resume or retry its shards.",
            "",
            """
                    This runs synodctl group ACTION NAME in the agent of one of your pods, with the rights \
                    and the Synod namespace of that pod, and exits with its status. If the Kubernetes \
                    namespace has no agent, it uses a member, with the Synod namespace of the binding if \
                    there is one.""",
            ""},
        footer = {"", "Examples:",
            "  kubectl synod group show orders -n shop",
            "  kubectl synod group pause orders --shard 7",
            "  kubectl synod group retry orders"})
public final class TeamGroupCommand extends TeamCommand {
    private static final List<String> ACTIONS = List.of("show", "pause", "resume", "retry");

    // spotless:off
    @Parameters(index = "0", paramLabel = "ACTION", description = "show, pause, resume or retry.")
    private String action = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The name of the group.")
    private String name = "";

    @Option(names = "--shard", paramLabel = "N",
            description = "With pause, resume or retry: the number of one shard; default all.")
    private @Nullable Integer shard;
    // spotless:on

    @Override
    public Integer call() throws InterruptedException {
        if (!ACTIONS.contains(action)) {
            throw new CommandException(ExitStatus.USAGE, """
                    the action is '%s'; allowed: show, pause, resume and retry; kubectl synod groups lists \
                    the groups""".formatted(action));
        }
        if (shard != null && action.equals("show")) {
            throw new CommandException(ExitStatus.USAGE, "--shard has no effect on show");
        }
        return runInPod("group " + action);
    }

    @Override
    int run(Kubectl kubectl, String first, Supplier<Optional<String>> best) throws InterruptedException {
        var shown = new StringBuilder();
        int status = kubectl.pass(
                words(first, List.of("group", action), output.format().name(),
                        shard == null ? List.of() : List.of("--shard=" + shard), name),
                shown::append, Notices.ofProgram(spec));
        output.write(new RepeatCommand("kubectl synod", name, spec).replaceIn(shown.toString()));
        return status;
    }
}
