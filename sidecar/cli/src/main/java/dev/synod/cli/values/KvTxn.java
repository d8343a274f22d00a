package dev.synod.cli.values;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Receipt;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.CommitResponse;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.coordination.v1.OperationResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs a transaction. */
@Command(name = "txn",
        description = {"Run several operations in one transaction.",
            "", """
                    If all conditions hold, the operations of --put, --del and --get are run, in this order. \
                    Otherwise those of --else-put, --else-del and --else-get are run. All changes have one \
                    revision.""",
            "",
            """
                    A condition is 'KEY exists', 'KEY missing', or 'KEY FIELD OPERATOR VALUE', where FIELD \
                    is value, version, mod or create, and OPERATOR is =, !=, < or >. Spaces before VALUE are \
                    ignored.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:all conditions held",
            """
                    1:a condition did not hold, and the --else operations were run; or a --fence did not \
                    hold, and nothing was run""",
            "74:the transaction was run, but its results are incomplete"},
        footer = {"", "Examples:",
            "  synodctl kv txn --if 'stock version > 3' --put stock=7 --put changed=yes",
            "  synodctl kv txn --if 'leader missing' --put leader=me --else-get leader",
            "  synodctl kv txn --put a=1 --del b --fence lock:orders:1207"})
final class KvTxn implements Callable<Integer> {
    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    @Mixin private Fences fences = new Fences();

    // spotless:off
    @Option(names = "--if", paramLabel = "CONDITION",
            description = "A condition. Can be repeated, like all options for operations.")
    private List<String> conditions = new ArrayList<>();

    @Option(names = "--put", paramLabel = "KEY=VALUE",
            description = "Set a value.")
    private List<String> puts = new ArrayList<>();

    @Option(names = "--del", paramLabel = "KEY",
            description = "Delete a key.")
    private List<String> deletes = new ArrayList<>();

    @Option(names = "--get", paramLabel = "KEY", description = "Read a key.")
    private List<String> gets = new ArrayList<>();

    @Option(names = "--else-put", paramLabel = "KEY=VALUE",
            description = "Set a value if a condition does not hold.")
    private List<String> otherPuts = new ArrayList<>();

    @Option(names = "--else-del", paramLabel = "KEY",
            description = "Delete a key if a condition does not hold.")
    private List<String> otherDeletes = new ArrayList<>();

    @Option(names = "--else-get", paramLabel = "KEY",
            description = "Read a key if a condition does not hold.")
    private List<String> otherGets = new ArrayList<>();
    // spotless:on

    @Override
    public Integer call() {
        CommitRequest.Builder request = CommitRequest.newBuilder()
                .setNamespace(options.namespace()).addAllFences(fences.parsed());
        conditions.forEach(text -> request.addCompares(TxnText.compare(text)));
        request.addAllSuccess(TxnText.operations(puts, deletes, gets));
        request.addAllFailure(TxnText.operations(otherPuts, otherDeletes, otherGets));
        if (conditions.isEmpty() && request.getFailureCount() > 0) {
            throw new CommandException(ExitStatus.USAGE,
                    "there is no --if, so the --else operations would never run; add a condition");
        }
        CommitResponse response;
        try (SidecarConnection sidecar = options.open()) {
            response = sidecar.values().commit(request.build());
        }
        List<Object> results = new ArrayList<>();
        StringBuilder text = new StringBuilder();
        text.append(response.getSucceeded() ? "done" : "a condition does not hold").append(", revision ")
                .append(response.getRevision()).append('\n');
        for (OperationResult result : response.getResultsList()) {
            results.add(tree(result, text).fields());
        }
        Receipt.print(output, new Tree().with("succeeded", response.getSucceeded()).with("results", results)
                .with("revision", response.getRevision()), text::toString);
        if (response.getResultsList().stream().anyMatch(result -> result.getFound().getMore())) {
            throw new CommandException(ExitStatus.IO, """
                    the transaction was run, but a value is left out, because its reads return only about \
                    1 MiB together; use synodctl kv get --at-revision %s"""
                    .formatted(response.getRevision()));
        }
        return (response.getSucceeded() ? ExitStatus.OK : ExitStatus.NO).status();
    }

    private Tree tree(OperationResult result, StringBuilder text) {
        return switch (result.getResultCase()) {
            case STORED -> new Tree().with("result", "put");
            case DELETED -> {
                text.append("deleted ").append(result.getDeleted().getCount()).append('\n');
                yield new Tree().with("result", "delete").with("deleted", result.getDeleted().getCount());
            }
            case FOUND -> {
                List<Object> values = new ArrayList<>();
                for (KeyValue value : result.getFound().getValuesList()) {
                    values.add(Values.tree(value, false).fields());
                    text.append(output.line(value.getKey() + " = " + Values.text(value.getValue())))
                            .append('\n');
                }
                yield new Tree().with("result", "get").with("values", values);
            }
            case RESULT_NOT_SET -> new Tree().with("result", "unknown");
        };
    }
}
