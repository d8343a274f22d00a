package dev.synod.cli.overview;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.api.ScopedNames;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.cli.sidecar.StuckViews;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Serves the live page with the data of a member or an agent. */
@Command(name = "ui",
        description = {"Serve a live page with the members, jobs, groups, locks, elections and sessions.",
            "",
            """
                    The page is read-only, and only this machine can reach it. Its address contains a \
                    secret. It shows all Synod namespaces that this client may read, unless --namespace \
                    selects one.""",
            ""},
        footer = {"", "Examples:",
            "  synodctl ui",
            "  synodctl ui --port 8080 default/orders/"})
public final class UiCommand implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private PageOptions page = new PageOptions();

    // spotless:off
    @Parameters(paramLabel = "PREFIX", arity = "0..1",
            description = """
                    Show only names that begin with PREFIX. Without --namespace, it begins with a Synod \
                    namespace, or else applies within each one.""")
    private String prefix = "";
    // spotless:on

    @Override
    public Integer call() throws IOException, InterruptedException {
        boolean oneNamespace = spec.commandLine().getParseResult().hasMatchedOption("--namespace");
        String shown = oneNamespace ? ScopedNames.stored(options.namespace(), prefix) : prefix;
        try (SidecarConnection sidecar = options.open()) {
            page.serve(OverviewSource.of(sidecar, shown).with(StuckViews.of(spec)), !oneNamespace);
        }
        return ExitStatus.OK.status();
    }
}
