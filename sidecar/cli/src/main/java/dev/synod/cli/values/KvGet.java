package dev.synod.cli.values;

import com.google.protobuf.Empty;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.Pages;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.ReadOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Reads values. */
@Command(name = "get",
        description = {"Print the value of a key, or of all keys with a prefix.",
            "",
            """
                    Without -o, a single value is printed byte for byte. On a terminal, control characters \
                    are shown as ?, and a line break follows.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the key exists",
            "1:there is no such key"},
        footer = {"", "Examples:",
            "  synodctl kv get config/level",
            "  synodctl kv get config/ --prefix -o json",
            "  synodctl kv get config/level --at-revision 1200"})
final class KvGet implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "KEY",
            description = "The key, or with --prefix the beginning of the keys; '' for all.")
    private String key = "";

    @Option(names = "--prefix", description = "Print every key that begins with KEY.")
    private boolean prefix;

    @Option(names = "--keys-only", description = "Print the keys without their values.")
    private boolean keysOnly;

    @Option(names = "--at-revision", paramLabel = "REVISION", defaultValue = "0",
            description = "Print the values as they were at this revision; 0 for the current ones.")
    private long atRevision;

    @Option(names = "--stale",
            description = "Read the sidecar's copy, which may be stale, without asking a quorum.")
    private boolean stale;
    // spotless:on

    @Override
    public Integer call() throws IOException {
        List<ListValuesResponse> pages;
        ReadOptions read = stale
                ? ReadOptions.newBuilder().setStale(Empty.getDefaultInstance()).build()
                : ReadOptions.getDefaultInstance();
        try (SidecarConnection sidecar = options.open()) {
            pages = Pages.all(page -> sidecar.values().listValues(ListValuesRequest.newBuilder()
                    .setNamespace(options.namespace()).setRange(Values.range(key, prefix))
                    .setKeysOnly(keysOnly).setAtRevision(atRevision).setRead(read).setPageToken(page)
                    .build()), ListValuesResponse::getNextPageToken);
        }
        List<KeyValue> values = pages.stream().flatMap(page -> page.getValuesList().stream()).toList();
        List<Object> trees = new ArrayList<>();
        values.forEach(value -> trees.add(Values.tree(value, keysOnly).fields()));
        if (!prefix && values.isEmpty() && !output.isAskedFor()) {
            throw new CommandException(ExitStatus.NO, "there is no key " + key + (atRevision == 0
                    ? ""
                    : " at revision " + atRevision)
                    + "; synodctl kv get " + key + " --prefix shows all keys that begin with it");
        }
        if (!prefix && !keysOnly && !output.isAskedFor()) {
            Output.value(spec.commandLine(), values.getFirst().getValue().toByteArray());
            return ExitStatus.OK.status();
        }
        output.print(new Tree().with("values", trees).with("revision", pages.getLast().getRevision()),
                () -> text(values));
        return (values.isEmpty() ? ExitStatus.NO : ExitStatus.OK).status();
    }

    private String text(List<KeyValue> values) {
        if (keysOnly) {
            StringBuilder keys = new StringBuilder();
            values.forEach(value -> keys.append(output.line(value.getKey())).append('\n'));
            return keys.toString();
        }
        Table table = new Table("key", "value", "version", "revision");
        for (KeyValue value : values) {
            table.row(value.getKey(), Values.text(value.getValue()), value.getVersion(),
                    value.getModRevision());
        }
        return table.toString();
    }
}
