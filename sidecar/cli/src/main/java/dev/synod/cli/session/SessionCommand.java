package dev.synod.cli.session;

import com.google.protobuf.Duration;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.cli.command.Receipt;
import dev.synod.cli.command.Spans;
import dev.synod.cli.sidecar.ListCommand;
import dev.synod.cli.sidecar.Pages;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.ListSessionsRequest;
import dev.synod.coordination.v1.ListSessionsResponse;
import dev.synod.coordination.v1.Session;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The commands for sessions. */
@Command(name = "session",
        description = "List or close sessions.",
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {SessionCommand.ListAll.class, SessionCommand.Close.class},
        footer = {"", "Examples:",
            "  synodctl session list",
            "  synodctl session close 17"})
public final class SessionCommand {
    /** Lists sessions. */
    @Command(name = "list",
            description = "List the open sessions, with their identities and TTLs.",
            footer = {"", "Examples:",
                "  synodctl session list",
                "  synodctl session list -o json"})
    static final class ListAll extends ListCommand<Session> {
        ListAll() {
            super("sessions", "session", "identity", "ttl", "attached", "labels");
        }

        @Override
        protected Page<Session> page(SidecarConnection sidecar, String namespace, String token) {
            ListSessionsResponse page = sidecar.sessions().listSessions(ListSessionsRequest.newBuilder()
                    .setPageSize(Pages.SIZE).setPageToken(token).build());
            return new Page<>(page.getSessionsList(), page.getNextPageToken(), page.getRevision());
        }

        @Override
        protected Tree add(Session session, Table rows) {
            rows.row(session.getSessionId(), session.getIdentity(),
                    Spans.text(java.time.Duration.ofMillis(millis(session.getTtl()))),
                    session.getAttachGeneration()
                            + (session.getAttachGeneration() == 1 ? " time" : " times"),
                    String.join(",", labels(session)));
            return new Tree()
                    .with("sessionId", session.getSessionId())
                    .with("identity", session.getIdentity())
                    .with("ttlMillis", millis(session.getTtl()))
                    .with("attachGeneration", session.getAttachGeneration())
                    .with("labels", session.getLabelsMap());
        }

        private static List<String> labels(Session session) {
            return session.getLabelsMap().entrySet().stream()
                    .map(label -> label.getKey() + "=" + label.getValue()).sorted().toList();
        }

        private static long millis(Duration span) {
            return span.getSeconds() * 1_000 + span.getNanos() / 1_000_000;
        }
    }

    /** Closes a session. */
    @Command(name = "close",
            description = {"Close a session, and release all that it owns.",
                "",
                """
                        Its locks go to the next clients in their queues, and its keys are deleted. The \
                        application is notified, and must stop the work that depends on them.""",
                ""},
            exitCodeListHeading = "Exit status:%n",
            exitCodeList = {"0:the session was closed", "1:there is no such session"},
            footer = {"", "Examples:",
                "  synodctl session close 17"})
    static final class Close implements Callable<Integer> {
        @Mixin private SidecarOptions options = new SidecarOptions();

        @Mixin private OutputOption output = new OutputOption();

        // spotless:off
        @Parameters(paramLabel = "ID", description = "The number of the session, as session list shows it.")
        private long id;
        // spotless:on

        @Override
        public Integer call() {
            try (SidecarConnection sidecar = options.open()) {
                var response = sidecar.sessions().closeSession(
                        CloseSessionRequest.newBuilder().setSessionId(id).setForce(true).build());
                Receipt.print(output, new Tree().with("closed", response.getClosed())
                        .with("revision", response.getRevision()),
                        () -> (response.getClosed()
                                ? "session " + id + " was closed\n"
                                : "session " + id + " was already closed\n"));
                return (response.getClosed() ? ExitStatus.OK : ExitStatus.NO).status();
            }
        }
    }
}
