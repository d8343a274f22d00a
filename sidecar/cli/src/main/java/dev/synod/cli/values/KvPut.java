package dev.synod.cli.values;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Receipt;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.PutValueRequest;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Sets a value. */
@Command(name = "put",
        description = {"Set the value of a key.",
            "",
            """
                    The request is sent only once. If the answer is lost, the message says that the value \
                    may have been set.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the value was set",
            "1:--if-revision or --fence does not hold; nothing was changed"},
        footer = {"", "Examples:",
            "  synodctl kv put config/level debug",
            "  synodctl kv put config/file - < settings.json",
            "  synodctl kv put config/level info --if-revision 1207",
            "  synodctl kv put report/today done --fence lock:reports:$SYNOD_FENCING_TOKEN"})
final class KvPut implements Callable<Integer> {
    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    @Mixin private Fences fences = new Fences();

    // spotless:off
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(index = "1", paramLabel = "VALUE",
            description = "The new value; - reads it from standard input.")
    private String value = "";

    @Option(names = "--if-revision", paramLabel = "REVISION",
            description = """
                    Set the value only if the key was last changed at this revision; 0 if the key must not \
                    exist.""")
    private @Nullable Long ifRevision;
    // spotless:on

    @Override
    public Integer call() {
        PutValueRequest.Builder request = PutValueRequest.newBuilder()
                .setNamespace(options.namespace()).setKey(key).setValue(Values.ofArgument(value))
                .addAllFences(fences.parsed());
        if (ifRevision != null) {
            request.setIfModRevision(ifRevision);
        }
        try (SidecarConnection sidecar = options.open()) {
            long revision = sidecar.values().putValue(request.build()).getRevision();
            Receipt.print(output, new Tree().with("key", key).with("revision", revision),
                    () -> "revision " + revision + "\n");
            return ExitStatus.OK.status();
        }
    }
}
