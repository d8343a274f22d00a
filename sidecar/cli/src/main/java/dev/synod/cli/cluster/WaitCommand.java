package dev.synod.cli.cluster;

import dev.synod.admin.failure.CallFailure;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.Spans;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.GetSessionRequest;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

/** Waits for a sidecar or a leader. */
@Command(name = "wait",
        description = {"Wait until a sidecar is ready, or until the cluster has a leader.",
            "",
            """
                    With --for leader, it waits until the cluster answers a linearizable read, which needs \
                    a leader and a quorum.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the sidecar is ready, or the cluster has a leader",
            "69:the time in --timeout ran out"},
        footer = {"", "Examples:",
            "  synodctl wait --for ready --timeout 60s",
            "  synodctl wait --for leader && ./start-app"})
public final class WaitCommand implements Callable<Integer> {
    private static final String READY = "ready";
    private static final long PAUSE_MILLIS = 100;
    private static final Duration ONE_TRY = Duration.ofSeconds(2);
    private static final GetSessionRequest NO_SESSION =
            GetSessionRequest.newBuilder().setSessionId(Long.MAX_VALUE).build();

    private enum Goal {
        READY,
        LEADER;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Mixin private SidecarOptions options = new SidecarOptions();

    // spotless:off
    @Option(names = "--for", paramLabel = "GOAL", required = true,
            description = "What to wait for: ${COMPLETION-CANDIDATES}.")
    private Goal goal = Goal.READY;
    // spotless:on

    /** Why the last try failed. */
    private String seen = "";

    /** Corrects the help of {@code --timeout}, which limits a single call in the other commands. */
    public static void describeTimeout(CommandLine wait) {
        CommandSpec spec = wait.getCommandSpec();
        OptionSpec timeout = Objects.requireNonNull(spec.findOption("--timeout"));
        spec.remove(timeout);
        spec.addOption(timeout.toBuilder()
                .description("How long to keep trying, such as 60s; default ${DEFAULT-VALUE}.").build());
    }

    @Override
    public Integer call() throws InterruptedException {
        seen = "the sidecar at " + options.endpoint() + " is not ready";
        try (SidecarConnection sidecar = options.openAtOnce()) {
            sidecar.prepare();
            long until = System.nanoTime() + options.timeout().toNanos();
            while (!isReached(sidecar)) {
                if (System.nanoTime() - until > 0) {
                    throw new CommandException(ExitStatus.UNAVAILABLE,
                            "timed out after %s while waiting for %s: %s; use --timeout to wait longer"
                                    .formatted(Spans.rough(options.timeout()), goal, seen));
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
        return ExitStatus.OK.status();
    }

    private boolean isReached(SidecarConnection sidecar) {
        try {
            return switch (goal) {
                case READY -> HealthGrpc.newBlockingStub(sidecar.channel())
                        .withDeadlineAfter(ONE_TRY.toMillis(), TimeUnit.MILLISECONDS)
                        .check(HealthCheckRequest.newBuilder().setService(READY).build())
                        .getStatus() == ServingStatus.SERVING;
                // A linearizable read that needs no right: there is no such session, and a quorum says so.
                case LEADER -> sidecar.sessions().getSession(NO_SESSION).hasSession();
            };
        } catch (StatusRuntimeException e) {
            sidecar.reconnect();
            seen = CallFailure.of(e).message();
            return switch (e.getStatus().getCode()) {
                case NOT_FOUND -> goal == Goal.LEADER;
                case UNAVAILABLE, DEADLINE_EXCEEDED -> false;
                default -> throw e;
            };
        }
    }
}
