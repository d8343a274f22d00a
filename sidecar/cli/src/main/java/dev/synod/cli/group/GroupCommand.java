package dev.synod.cli.group;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.Supplier;
import picocli.CommandLine.Command;

/** The commands for groups. */
@Command(name = "group",
        description = "Spread shards of work over all replicas; show groups.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {GroupRun.class, GroupList.class, GroupShow.class},
        footer = {"", "Examples:",
            "  synodctl group run orders --shards 64 -- ./consume",
            "  synodctl group list",
            "  synodctl group show orders"})
public final class GroupCommand {
    /** Makes a call that reads groups, and explains the answer of an older sidecar. */
    static <R> R read(Supplier<R> call) {
        try {
            return call.get();
        } catch (StatusRuntimeException e) {
            throw e.getStatus().getCode() == Status.Code.UNIMPLEMENTED
                    ? new CommandException(ExitStatus.UNAVAILABLE,
                            "members and agents need release 0.8.0 for groups: "
                                    + e.getStatus().getDescription(),
                            e)
                    : e;
        }
    }
}
