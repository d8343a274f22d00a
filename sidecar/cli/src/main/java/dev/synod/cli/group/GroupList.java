package dev.synod.cli.group;

import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.ListCommand;
import dev.synod.cli.sidecar.Pages;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.ListGroupsRequest;
import dev.synod.coordination.v1.ListGroupsResponse;
import dev.synod.coordination.v1.StuckWork;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists groups. */
@Command(name = "list",
        description = "List the groups that have replicas or a plan, with the states of their shards.",
        footer = {"", "Examples:",
            "  synodctl group list",
            "  synodctl group list billing/ -o json"})
final class GroupList extends ListCommand<Group> {
    // spotless:off
    @Parameters(paramLabel = "PREFIX", arity = "0..1",
            description = "List only groups whose names begin with PREFIX.")
    private String prefix = "";
    // spotless:on

    GroupList() {
        super("groups", GroupViews.columns("group"));
    }

    @Override
    protected Page<Group> page(SidecarConnection sidecar, String namespace, String token) {
        ListGroupsRequest request = ListGroupsRequest.newBuilder().setNamespace(namespace).setPrefix(prefix)
                .setPageSize(Pages.SIZE).setPageToken(token).build();
        ListGroupsResponse page = sidecar.groups().listGroups(request);
        return new Page<>(page.getGroupsList(), page.getNextPageToken(), page.getRevision());
    }

    @Override
    protected List<StuckWork> stuck(SidecarConnection sidecar, String namespace) {
        return StuckViews.read(sidecar, namespace, prefix,
                work -> work.getKind() == StuckWork.Kind.KIND_SHARD);
    }

    @Override
    protected Tree add(Group group, Table rows) {
        GroupViews.addRow(rows, List.of(group.getName()), group);
        return GroupViews.tree(group, true);
    }
}
