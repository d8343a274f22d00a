package dev.synod.cli.cluster;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.port.AdminOptions;
import dev.synod.admin.port.AdminPort;
import dev.synod.admin.v1.MemberStatus;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows the state of a member. */
@Command(name = "status",
        description = {"Show the state of a member.",
            "",
            "With --confirm, the member first confirms with a quorum that its state is current.",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the member is ready to serve",
            "1:the member is not ready",
            "69:the member does not answer, or has no quorum"},
        footer = {"", "Examples:",
            "  synodctl status",
            "  synodctl status --admin 127.0.0.1:7412 --confirm -o json"})
public final class StatusCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Option(names = "--confirm",
            description = "Confirm the state with a quorum, and fail if there is none.")
    private boolean confirm;
    // spotless:on

    @Override
    public Integer call() throws IOException {
        try (AdminPort port = options.open()) {
            MemberStatus status = confirm ? port.confirmedStatus() : port.status();
            output.print(StatusViews.tree(status), () -> StatusViews.text(status));
            return (status.getReady() ? ExitStatus.OK : ExitStatus.NO).status();
        }
    }
}
