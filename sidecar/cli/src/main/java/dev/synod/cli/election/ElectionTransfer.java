package dev.synod.cli.election;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Receipt;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.TransferLeadershipRequest;
import dev.synod.coordination.v1.TransferLeadershipResponse;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Hands leadership over. */
@Command(name = "transfer",
        description = {"Transfer the leadership of an election to a candidate that waits.",
            "",
            "The previous leader is notified, and joins the end of the queue.",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the candidate leads", "1:no such candidate waits, or the token is stale"},
        footer = {"", "Examples:",
            "  synodctl election transfer scheduler --to pod-2",
            "  synodctl election transfer scheduler --to pod-2 --token 1207"})
final class ElectionTransfer implements Callable<Integer> {
    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the election.")
    private String name = "";

    @Option(names = "--to", paramLabel = "ID", required = true,
            description = "The candidate that becomes the leader.")
    private String target = "";

    @Option(names = "--token", paramLabel = "TOKEN", defaultValue = "0",
            description = "Transfer only if the current leader has this fencing token.")
    private long token;
    // spotless:on

    @Override
    public Integer call() {
        try (SidecarConnection sidecar = options.open()) {
            TransferLeadershipResponse response =
                    sidecar.elections().transferLeadership(TransferLeadershipRequest.newBuilder()
                            .setNamespace(options.namespace()).setName(name).setFencingToken(token)
                            .setTargetCandidateId(target).build());
            Receipt.print(output,
                    new Tree().with("leader", target).with("fencingToken", response.getFencingToken())
                            .with("revision", response.getRevision()),
                    () -> target + " leads " + name + ", token " + response.getFencingToken() + "\n");
            return ExitStatus.OK.status();
        }
    }
}
