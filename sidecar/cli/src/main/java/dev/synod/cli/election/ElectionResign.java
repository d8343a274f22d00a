package dev.synod.cli.election;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Receipt;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.Candidate;
import dev.synod.coordination.v1.Claimant;
import dev.synod.coordination.v1.Election;
import dev.synod.coordination.v1.ListCandidatesRequest;
import dev.synod.coordination.v1.ResignRequest;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a candidate from an election. */
@Command(name = "resign",
        description = {"Remove the leader or another candidate from an election.",
            "",
            "The candidate is notified. If it was the leader, the next candidate in the queue leads.",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the candidate was removed", "1:there is no such candidate"},
        footer = {"", "Examples:",
            "  synodctl election resign scheduler",
            "  synodctl election resign scheduler --id pod-2"})
final class ElectionResign implements Callable<Integer> {
    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the election.")
    private String name = "";

    @Option(names = "--id", paramLabel = "ID",
            description = "The candidate to remove; default is the current leader.")
    private @Nullable String id;
    // spotless:on

    @Override
    public Integer call() {
        try (SidecarConnection sidecar = options.open()) {
            Election election = sidecar.elections().listCandidates(ListCandidatesRequest.newBuilder()
                    .setNamespace(options.namespace()).setName(name).build()).getElection();
            Claimant who = claimant(election);
            if (who == null) {
                throw new CommandException(ExitStatus.NO, id == null
                        ? "the election " + name + " has no leader"
                        : """
                                the election %s has no candidate %s; synodctl election show %s lists the \
                                candidates"""
                                .formatted(name, id, name));
            }
            boolean resigned = sidecar.elections().resign(ResignRequest.newBuilder()
                    .setNamespace(options.namespace()).setName(name).setSessionId(who.getSessionId())
                    .setCandidateId(who.getOwnerId()).setForce(true).build()).getResigned();
            String did = resigned ? " was removed from " : " had already left ";
            Receipt.print(output, new Tree().with("resigned", resigned).with("candidate", who.getOwnerId()),
                    () -> output.line(who.getOwnerId()) + did + name + "\n");
            return (resigned ? ExitStatus.OK : ExitStatus.NO).status();
        }
    }

    private @Nullable Claimant claimant(Election election) {
        if (election.hasLeader()) {
            Claimant leader = election.getLeader().getClaimant();
            if (id == null || leader.getOwnerId().equals(id)) {
                return leader;
            }
        }
        for (Candidate candidate : election.getCandidatesList()) {
            if (candidate.getClaimant().getOwnerId().equals(id)) {
                return candidate.getClaimant();
            }
        }
        return null;
    }
}
