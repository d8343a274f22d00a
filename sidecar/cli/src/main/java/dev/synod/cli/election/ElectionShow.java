package dev.synod.cli.election;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.Election;
import dev.synod.coordination.v1.ListCandidatesRequest;
import dev.synod.coordination.v1.ListCandidatesResponse;
import dev.synod.coordination.v1.StuckWork;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows one election. */
@Command(name = "show",
        description = "Show the leader of an election and the candidates that wait, in order.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the election has a leader", "1:the election has no leader"},
        footer = {"", "Examples:",
            "  synodctl election show scheduler",
            "  synodctl election show scheduler -o json"})
final class ElectionShow implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the election.")
    private String name = "";
    // spotless:on

    @Override
    public Integer call() {
        ListCandidatesResponse response;
        List<StuckWork> stuck;
        try (SidecarConnection sidecar = options.open()) {
            response = sidecar.elections().listCandidates(ListCandidatesRequest.newBuilder()
                    .setNamespace(options.namespace()).setName(name).build());
            stuck = StuckViews.read(sidecar, options.namespace(), name,
                    work -> work.getKind() == StuckWork.Kind.KIND_ELECTION && work.getName().equals(name));
        }
        Election election = response.getElection().toBuilder().setName(name).build();
        StuckViews views = StuckViews.of(spec);
        output.print(ElectionViews.tree(election).with("revision", response.getRevision())
                .withIf(!stuck.isEmpty(), "stuckWork", views.trees(stuck)),
                () -> ElectionViews.text(election) + views.text(stuck));
        return (election.hasLeader() ? ExitStatus.OK : ExitStatus.NO).status();
    }
}
