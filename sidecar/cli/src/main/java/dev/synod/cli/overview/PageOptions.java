package dev.synod.cli.overview;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import java.io.IOException;
import java.net.BindException;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options of the commands that serve the live page. */
public final class PageOptions {
    private static final int PORT_MAX = 65_535;

    @Spec(Spec.Target.MIXEE) CommandSpec command = CommandSpec.create();

    // spotless:off
    @Option(names = "--port", paramLabel = "PORT",
            description = "The port of the page on 127.0.0.1; default a free one.")
    private int port;
    // spotless:on

    /**
     * Serves the page until the process ends. Fails at once if the first overview cannot be read.
     *
     * @param mayOmitNamespace false if the prefix of the source is known to begin with a namespace
     */
    public void serve(OverviewSource source, boolean mayOmitNamespace)
            throws IOException, InterruptedException {
        if (port < 0 || port > PORT_MAX) {
            throw new CommandException(ExitStatus.USAGE,
                    "--port is %s; allowed: 1 to %s, or 0 for a free one".formatted(port, PORT_MAX));
        }
        source.read();
        try (PageServer server = new PageServer(new PageData(source, mayOmitNamespace), port)) {
            Output.line(command, server.address().toString());
            Output.note(command,
                    "Open this address in a browser, and keep it secret. Ctrl-C stops the page.");
            new CountDownLatch(1).await();
        } catch (BindException e) {
            throw new CommandException(ExitStatus.CANNOT_CREATE,
                    "port %s cannot be used: %s; choose another --port".formatted(port, e.getMessage()), e);
        }
    }
}
