package dev.synod.cli;

import dev.synod.admin.output.Output;
import dev.synod.cli.access.CanCommand;
import dev.synod.cli.access.WhoamiCommand;
import dev.synod.cli.cluster.BackupCommand;
import dev.synod.cli.cluster.MembersCommand;
import dev.synod.cli.cluster.StatusCommand;
import dev.synod.cli.cluster.UpgradeCommand;
import dev.synod.cli.cluster.WaitCommand;
import dev.synod.cli.command.Version;
import dev.synod.cli.demo.DemoCommand;
import dev.synod.cli.dev.DevCommand;
import dev.synod.cli.election.ElectionCommand;
import dev.synod.cli.group.GroupCommand;
import dev.synod.cli.inject.InjectCommand;
import dev.synod.cli.job.JobCommand;
import dev.synod.cli.lock.LockCommand;
import dev.synod.cli.overview.FeedCommand;
import dev.synod.cli.overview.UiCommand;
import dev.synod.cli.quickstart.QuickstartCommand;
import dev.synod.cli.session.SessionCommand;
import dev.synod.cli.values.KvCommand;
import dev.synod.cli.volume.VolumeCommand;
import dev.synod.cli.zookeeper.ZkCommand;
import dev.synod.cli.zookeeper.ZooKeeperCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The top-level command. */
@Command(name = "synodctl",
        description = """
                Use and administer Synod clusters: locks, elections, jobs, groups, values, members \
                and backups.""",
        mixinStandardHelpOptions = true,
        versionProvider = Version.class,
        preprocessor = CommandFirst.class,
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Examples:",
            "  synodctl dev -f examples/minimal.yaml",
            "  synodctl lock run site -- ./publish.sh",
            "  synodctl kv put config/level debug"})
final class Synodctl implements Runnable {
    private static final List<Class<?>> COMMANDS = List.of(LockCommand.class, ElectionCommand.class,
            JobCommand.class, GroupCommand.class, KvCommand.class, SessionCommand.class, ZkCommand.class,
            ZooKeeperCommand.class, WhoamiCommand.class, CanCommand.class, StatusCommand.class,
            MembersCommand.class, UiCommand.class, FeedCommand.class, WaitCommand.class, BackupCommand.class,
            UpgradeCommand.class, VolumeCommand.class, DevCommand.class, InjectCommand.class,
            DemoCommand.class, QuickstartCommand.class, CompletionCommand.class);

    @Spec CommandSpec spec = CommandSpec.create();

    /**
     * The commands that a line with this first word needs. Reading the annotations of all of them takes
     * longer than most commands do.
     */
    static List<Class<?>> commandsFor(String word) {
        for (Class<?> type : COMMANDS) {
            String name = Objects.requireNonNull(type.getAnnotation(Command.class)).name();
            if (name.equals(word) && type != CompletionCommand.class) { // completion needs all commands
                return List.of(type);
            }
        }
        return COMMANDS;
    }

    @Override
    public void run() {
        Output.help(spec);
    }

    /** The command line and all commands below it, including hidden ones. */
    static List<CommandLine> everyCommand(CommandLine line) {
        List<CommandLine> all = new ArrayList<>();
        all.add(line);
        for (CommandLine below : line.getSubcommands().values()) {
            if (!all.contains(below)) {
                all.addAll(everyCommand(below));
            }
        }
        return all;
    }
}
