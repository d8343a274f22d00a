package dev.synod.cli.lock;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Receipt;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.BreakLockRequest;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Force-releases a lock. */
@Command(name = "break",
        description = {"Force-release a lock.",
            "",
            """
                    The holders are notified, with the reason. Until a holder has been notified, only the \
                    fencing token protects the resource behind the lock.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the lock was released", "1:nobody held the lock, or not with that token"},
        footer = {"", "Examples:",
            "  synodctl lock break orders/42 --reason 'pod-3 is stuck'",
            "  synodctl lock break orders/42 --token 1207 --reason 'only that holder'"})
final class LockBreak implements Callable<Integer> {
    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the lock.")
    private String name = "";

    @Option(names = "--reason", paramLabel = "TEXT", required = true,
            description = "The reason that the holders see, of at most 256 bytes.")
    private String reason = "";

    @Option(names = "--token", paramLabel = "TOKEN", defaultValue = "0",
            description = """
                    Release only the holder with this fencing token. By default all holders are released.""")
    private long token;
    // spotless:on

    @Override
    public Integer call() {
        try (SidecarConnection sidecar = options.open()) {
            long revision = sidecar.locks().breakLock(BreakLockRequest.newBuilder()
                    .setNamespace(options.namespace()).setName(name).setFencingToken(token)
                    .setReason(reason).build()).getRevision();
            Receipt.print(output, new Tree().with("broken", name).with("revision", revision),
                    () -> name + " was released at revision " + revision + "\n");
            return ExitStatus.OK.status();
        }
    }
}
