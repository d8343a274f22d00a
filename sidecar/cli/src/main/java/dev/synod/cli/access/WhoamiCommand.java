package dev.synod.cli.access;

import dev.synod.cli.command.ExitStatus;
import dev.synod.cli.output.OutputOption;
import dev.synod.cli.output.Tree;
import dev.synod.cli.sidecar.Sidecar;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.NameProof;
import dev.synod.coordination.v1.Right;
import dev.synod.coordination.v1.WhoAmIRequest;
import dev.synod.coordination.v1.WhoAmIResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Shows the name and the rights of this client. */
@Command(name = "whoami",
        description = "Show the name and the rights of this client.",
        footer = {"", "Examples:",
            "  synodctl whoami",
            "  synodctl whoami -o json"})
public final class WhoamiCommand implements Callable<Integer> {
    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    @Override
    public Integer call() {
        WhoAmIResponse response;
        try (Sidecar sidecar = options.open()) {
            response = sidecar.access().whoAmI(WhoAmIRequest.getDefaultInstance());
        }
        List<Object> rights = new ArrayList<>();
        for (Right right : response.getRightsList()) {
            rights.add(new Tree().with("verb", Verbs.word(right.getVerb()))
                    .with("prefixes", List.copyOf(right.getPrefixesList())).fields());
        }
        output.print(new Tree().with("client", response.getClient()).with("proof", proof(response.getProof()))
                .with("unrestricted", response.getUnrestricted()).with("rights", rights),
                () -> text(response));
        return ExitStatus.OK.status();
    }

    private static String proof(NameProof proof) {
        return switch (proof) {
            case NAME_PROOF_TOKEN -> "token";
            case NAME_PROOF_CERTIFICATE -> "certificate";
            case NAME_PROOF_SOCKET -> "socket";
            case NAME_PROOF_UNSPECIFIED, UNRECOGNIZED -> "none";
        };
    }

    private String text(WhoAmIResponse response) {
        String client = response.getClient().isEmpty()
                ? "a client without a name"
                : output.line(response.getClient()) + " (by " + proof(response.getProof()) + ")";
        if (response.getUnrestricted()) {
            return client + "\nmay do everything: the sidecar has no rules\n";
        }
        StringBuilder text = new StringBuilder(client).append('\n');
        for (Right right : response.getRightsList()) {
            for (String prefix : right.getPrefixesList()) {
                text.append("may ").append(Verbs.word(right.getVerb())).append(' ')
                        .append(prefix.isEmpty() ? "every name" : output.line(prefix)).append('\n');
            }
        }
        return response.getRightsCount() == 0 ? text.append("may do nothing\n").toString() : text.toString();
    }
}
