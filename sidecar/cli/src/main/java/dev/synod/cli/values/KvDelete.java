package dev.synod.cli.values;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.api.ScopedNames;
import dev.synod.cli.command.Receipt;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.DeleteRangeResponse;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.DeleteValueResponse;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Deletes values. */
@Command(name = "delete",
        description = {"Delete a key, or all keys with a prefix.",
            "",
            "All keys are deleted at one revision.",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:at least one key was deleted",
            "1:there was no such key, or a condition does not hold"},
        footer = {"", "Examples:",
            "  synodctl kv delete config/level",
            "  synodctl kv delete config/ --prefix"})
final class KvDelete implements Callable<Integer> {
    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    @Mixin private Fences fences = new Fences();

    // spotless:off
    @Parameters(paramLabel = "KEY", description = "The key, or with --prefix the beginning of the keys.")
    private String key = "";

    @Option(names = "--prefix",
            description = "Delete every key that begins with KEY, which must not be empty.")
    private boolean prefix;

    @Option(names = "--if-revision", paramLabel = "REVISION",
            description = "Delete the key only if it was last changed at this revision.")
    private @Nullable Long ifRevision;
    // spotless:on

    @Override
    public Integer call() {
        try (SidecarConnection sidecar = options.open()) {
            return prefix ? deleteRange(sidecar) : deleteOne(sidecar);
        }
    }

    private int deleteOne(SidecarConnection sidecar) {
        DeleteValueRequest.Builder request = DeleteValueRequest.newBuilder()
                .setNamespace(options.namespace()).setKey(key).addAllFences(fences.parsed());
        if (ifRevision != null) {
            request.setIfModRevision(ifRevision);
        }
        DeleteValueResponse response = sidecar.values().deleteValue(request.build());
        return print(response.getDeleted() ? 1 : 0, response.getRevision());
    }

    private int deleteRange(SidecarConnection sidecar) {
        if (ifRevision != null || ScopedNames.local(key).isEmpty()) {
            throw new CommandException(ExitStatus.USAGE, ifRevision != null
                    ? "--if-revision cannot be used with --prefix"
                    : """
                            the prefix is empty, which would delete all keys of the namespace %s; give a \
                            longer one""".formatted(ScopedNames.namespace(options.namespace(), key)));
        }
        DeleteRangeResponse response = sidecar.values().deleteRange(DeleteRangeRequest.newBuilder()
                .setNamespace(options.namespace()).setRange(Values.range(key, true))
                .addAllFences(fences.parsed()).build());
        return print(response.getDeleted(), response.getRevision());
    }

    private int print(int count, long revision) {
        Receipt.print(output, new Tree().with("deleted", count).with("revision", revision),
                () -> "deleted " + count + (count == 1 ? " key" : " keys") + ", revision " + revision + "\n");
        return (count > 0 ? ExitStatus.OK : ExitStatus.NO).status();
    }
}
