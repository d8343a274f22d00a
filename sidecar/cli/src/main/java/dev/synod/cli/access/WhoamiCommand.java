package dev.synod.cli.access;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.AccessMode;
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
        try (SidecarConnection sidecar = options.open()) {
            response = sidecar.access().whoAmI(WhoAmIRequest.getDefaultInstance());
        }
        output.print(new Tree().with("client", response.getClient()).with("proof", proof(response.getProof()))
                .with("unrestricted", response.getUnrestricted()).with("mode", mode(response.getMode()))
                .with("rights", fields(response.getRightsList()))
                .with("pathMode", mode(response.getPathMode()))
                .with("pathRights", fields(response.getPathRightsList()))
                .with("allButTeams", response.getAllButTeams())
                .with("allPathsButTeams", response.getAllPathsButTeams()),
                () -> text(response));
        return ExitStatus.OK.status();
    }

    private static List<Object> fields(List<Right> rights) {
        List<Object> fields = new ArrayList<>();
        for (Right right : rights) {
            fields.add(new Tree().with("verb", Verbs.word(right.getVerb()))
                    .with("prefixes", List.copyOf(right.getPrefixesList())).fields());
        }
        return fields;
    }

    private static String mode(AccessMode mode) {
        return switch (mode) {
            case ACCESS_MODE_OPEN -> "open";
            case ACCESS_MODE_AUDIT -> "audit";
            case ACCESS_MODE_ENFORCE -> "enforce";
            case ACCESS_MODE_UNSPECIFIED, UNRECOGNIZED -> "none";
        };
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
        String names = response.getUnrestricted()
                ? "may do everything: the sidecar has no rules\n"
                : lines("", response.getRightsList(), response.getMode());
        return client + '\n' + names + switch (response.getPathMode()) {
            case ACCESS_MODE_OPEN -> "ZooKeeper's port is open to all clients: it has no rules\n";
            case ACCESS_MODE_AUDIT, ACCESS_MODE_ENFORCE ->
                    lines("on ZooKeeper's port: ", response.getPathRightsList(), response.getPathMode());
            case ACCESS_MODE_UNSPECIFIED, UNRECOGNIZED -> "";
        };
    }

    private String lines(String place, List<Right> rights, AccessMode mode) {
        StringBuilder text = new StringBuilder();
        for (Right right : rights) {
            for (String prefix : right.getPrefixesList()) {
                text.append(place).append("may ").append(Verbs.word(right.getVerb())).append(' ')
                        .append(prefix.isEmpty() ? "every name" : output.line(prefix)).append('\n');
            }
        }
        if (rights.isEmpty()) {
            text.append(place).append("may do nothing\n");
        }
        if (mode == AccessMode.ACCESS_MODE_AUDIT) {
            text.append(place).append("the rules are only audited: other requests are logged and served\n");
        }
        return text.toString();
    }
}
