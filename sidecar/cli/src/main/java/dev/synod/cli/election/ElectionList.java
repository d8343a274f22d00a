package dev.synod.cli.election;

import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.Claims;
import dev.synod.cli.sidecar.ListCommand;
import dev.synod.cli.sidecar.Pages;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.Election;
import dev.synod.coordination.v1.Leader;
import dev.synod.coordination.v1.ListElectionsRequest;
import dev.synod.coordination.v1.ListElectionsResponse;
import dev.synod.coordination.v1.StuckWork;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists elections. */
@Command(name = "list",
        description = "List the elections that have candidates, with their leaders.",
        footer = {"", "Examples:",
            "  synodctl election list",
            "  synodctl election list jobs/ -o json"})
final class ElectionList extends ListCommand<Election> {
    // spotless:off
    @Parameters(paramLabel = "PREFIX", arity = "0..1",
            description = "List only elections whose names begin with PREFIX.")
    private String prefix = "";
    // spotless:on

    ElectionList() {
        super("elections", "election", "leader", "client", "token", "waiting");
    }

    @Override
    protected Page<Election> page(SidecarConnection sidecar, String namespace, String token) {
        ListElectionsResponse page = sidecar.elections().listElections(ListElectionsRequest.newBuilder()
                .setNamespace(namespace).setPrefix(prefix).setPageSize(Pages.SIZE).setPageToken(token)
                .build());
        return new Page<>(page.getElectionsList(), page.getNextPageToken(), page.getRevision());
    }

    @Override
    protected List<StuckWork> stuck(SidecarConnection sidecar, String namespace) {
        return StuckViews.read(sidecar, namespace, prefix,
                work -> work.getKind() == StuckWork.Kind.KIND_ELECTION);
    }

    @Override
    protected Tree add(Election election, Table rows) {
        if (election.hasLeader()) {
            Leader leader = election.getLeader();
            rows.row(election.getName(), leader.getClaimant().getOwnerId(),
                    Claims.text(leader.getClaimant()), leader.getFencingToken(),
                    election.getCandidatesCount());
        } else {
            rows.row(election.getName(), "", "", "", election.getCandidatesCount());
        }
        return ElectionViews.listed(election);
    }
}
