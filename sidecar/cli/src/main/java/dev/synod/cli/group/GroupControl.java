package dev.synod.cli.group;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Receipt;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.ControlGroupRequest;
import dev.synod.coordination.v1.ControlGroupResponse;
import dev.synod.coordination.v1.GroupAction;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that changes when the shards of a group run. */
abstract class GroupControl implements Callable<Integer> {
    @Mixin SidecarOptions options = new SidecarOptions();

    @Mixin OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the group.")
    private String name = "";

    @Option(names = "--shard", paramLabel = "N", description = "The number of one shard; default all.")
    private @Nullable Integer shard;
    // spotless:on

    /**
     * Sends the action, and prints its result.
     *
     * @param done the words before the shards that have changed
     * @param needed the words for a shard that the action would change
     */
    final int control(GroupAction action, String done, String needed) {
        var request = ControlGroupRequest.newBuilder().setNamespace(options.namespace()).setName(name)
                .setAction(action);
        if (shard != null) {
            request.setShard(shard);
        }
        ControlGroupResponse response;
        try (SidecarConnection sidecar = options.open()) {
            response = sidecar.groups().controlGroup(request.build());
        }
        List<Integer> changed = response.getShardsList();
        String unchanged = shard == null
                ? "no shard of the group %s was %s\n".formatted(name, needed)
                : "shard %s of the group %s was not %s\n".formatted(shard, name, needed);
        Receipt.print(output,
                new Tree().with("changed", !changed.isEmpty()).with("shards", changed).with("revision",
                        response.getRevision()),
                () -> changed.isEmpty()
                        ? unchanged
                        : "%s %s of the group %s\n".formatted(done, Phrases.shards(changed), name));
        return ExitStatus.OK.status();
    }

    /** Pauses shards. */
    @Command(name = "pause",
            description = {"Stop the work of one shard, or of all, until it is resumed.",
                "",
                """
                        The work is asked to stop (a command gets TERM). The pause outlasts restarts and \
                        rollouts, and paused shards raise no alert. If the number of shards changes, each \
                        new shard that can get keys of a paused shard is paused. That can be all shards.""",
                ""},
            footer = {"", "Examples:",
                "  synodctl group pause orders --shard 7",
                "  synodctl group pause orders"})
    static final class Pause extends GroupControl {
        @Override
        public Integer call() {
            return control(GroupAction.GROUP_ACTION_PAUSE, "paused", "active");
        }
    }

    /** Ends a pause. */
    @Command(name = "resume",
            description = "Let one paused shard, or all, start at once.",
            footer = {"", "Examples:",
                "  synodctl group resume orders --shard 7",
                "  synodctl group resume orders"})
    static final class Resume extends GroupControl {
        @Override
        public Integer call() {
            return control(GroupAction.GROUP_ACTION_RESUME, "resumed", "paused");
        }
    }

    /** Ends a backoff. */
    @Command(name = "retry",
            description = {"End the backoff of one shard, or of all, so that the work starts now.",
                "",
                """
                        This also ends the backoff of the replicas at which the work has failed, and the \
                        wait for a replica that has left (return_within). A paused shard stays paused.""",
                ""},
            footer = {"", "Examples:",
                "  synodctl group retry orders --shard 7",
                "  synodctl group retry orders"})
    static final class Retry extends GroupControl {
        @Override
        public Integer call() {
            return control(GroupAction.GROUP_ACTION_RETRY, "retrying", "in a backoff");
        }
    }
}
