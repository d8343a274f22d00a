package dev.synod.cli.access;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.CheckAccessRequest;
import dev.synod.coordination.v1.CheckAccessResponse;
import dev.synod.coordination.v1.Verb;
import java.util.Iterator;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Checks the rights of this client. */
@Command(name = "can",
        description = "Check whether this client may do something, and why.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:it is allowed",
            "1:it is not allowed"},
        footer = {"", "Examples:",
            "  synodctl can write config/level",
            "  synodctl can read config/ && synodctl kv get --prefix config/"})
public final class CanCommand implements Callable<Integer> {
    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(index = "0", paramLabel = "VERB", completionCandidates = Words.class,
            description = "The verb to check: ${COMPLETION-CANDIDATES}.")
    private String verb = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", defaultValue = "",
            description = """
                    A key, lock or election, or the beginning of such names; default is every name of the \
                    namespace.""")
    private String name = "";
    // spotless:on

    /** The verbs, for the help and for shell completion. */
    static final class Words implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Verbs.words().iterator();
        }
    }

    @Override
    public Integer call() {
        Verb asked = Verbs.of(verb);
        if (asked == null) {
            throw new CommandException(ExitStatus.USAGE,
                    "there is no verb '%s'; allowed: %s".formatted(verb, String.join(", ", Verbs.words())));
        }
        CheckAccessResponse response;
        try (SidecarConnection sidecar = options.open()) {
            response = sidecar.access().checkAccess(CheckAccessRequest.newBuilder()
                    .setNamespace(options.namespace()).setVerb(asked).setName(name).build());
        }
        output.print(new Tree().with("allowed", response.getAllowed()).with("reason", response.getReason()),
                () -> (response.getAllowed() ? "yes: " : "no: ") + output.line(response.getReason()) + "\n");
        return (response.getAllowed() ? ExitStatus.OK : ExitStatus.NO).status();
    }
}
