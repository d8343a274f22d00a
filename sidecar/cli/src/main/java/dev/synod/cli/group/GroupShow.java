package dev.synod.cli.group;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.api.ScopedNames;
import dev.synod.cli.command.RepeatCommand;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.GetGroupRequest;
import dev.synod.coordination.v1.GetGroupResponse;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.StuckWork;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows one group. */
@Command(name = "show",
        description = "Show the replicas of a group, why a shard does not run, and what happens next.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the group has replicas",
            "1:the group has no replica; its shards are still shown while it has a plan"},
        footer = {"", "Examples:",
            "  synodctl group show orders",
            "  synodctl group show orders -o json"})
final class GroupShow implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the group.")
    private String name = "";
    // spotless:on

    @Override
    public Integer call() {
        GetGroupResponse response;
        List<StuckWork> stuck;
        try (SidecarConnection sidecar = options.open()) {
            response = sidecar.groups().getGroup(
                    GetGroupRequest.newBuilder().setNamespace(options.namespace()).setName(name).build());
            stuck = StuckViews.read(sidecar, options.namespace(), name,
                    work -> work.getKind() == StuckWork.Kind.KIND_SHARD && work.getName().equals(name));
        }
        Group group = response.getGroup();
        if (group.getReplicasCount() == 0 && !group.getHasPlan()) {
            throw new CommandException(ExitStatus.NO,
                    "the group %s has no replica in the namespace %s; see synodctl group list".formatted(name,
                            ScopedNames.namespace(options.namespace(), name)));
        }
        StuckViews views = StuckViews.of(spec);
        output.print(GroupViews.tree(group, true).with("revision", response.getRevision())
                .withIf(!stuck.isEmpty(), "stuckWork", views.trees(stuck)),
                () -> GroupViews.text(group, true)
                        + GroupViews.commands(group, new RepeatCommand("synodctl", name, spec))
                        + views.text(stuck));
        return (group.getReplicasCount() == 0 ? ExitStatus.NO : ExitStatus.OK).status();
    }
}
