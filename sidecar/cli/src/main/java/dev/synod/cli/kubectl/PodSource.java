package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.overview.FeedCommand;
import dev.synod.cli.overview.OverviewSource;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.OverviewSelection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads overviews through {@code kubectl exec}. Each exec starts a JVM within the memory limit of a sidecar,
 * so one exec serves all reads.
 */
final class PodSource implements OverviewSource, AutoCloseable {
    /** After all attempts have failed, no exec starts for this time. */
    private static final Duration PAUSE = Duration.ofSeconds(5);
    /** A member without a quorum is left after this time, because only this member may be cut off. */
    private static final Duration UNCONFIRMED_MAX = Duration.ofSeconds(30);

    private final Sidecars sidecars;
    private final String prefix;
    private Kubectl.@Nullable Run feed;
    private String pod = "";
    private String avoided = "";
    private long confirmedAtNanos;
    private @Nullable CommandException failure;
    private long failedAtNanos;

    PodSource(Sidecars sidecars, String prefix) {
        this.sidecars = sidecars;
        this.prefix = prefix;
    }

    @Override
    public GetOverviewResponse read(OverviewSelection selection) {
        if (feed != null && feed.isAlive()) {
            try {
                return next(feed, selection);
            } catch (CommandException e) {
                avoided = pod; // connect() reports the problem if it remains
            }
        }
        close();
        if (failure == null || System.nanoTime() - failedAtNanos > PAUSE.toNanos()) {
            try {
                return connect(selection);
            } catch (CommandException e) {
                failure = e;
                failedAtNanos = System.nanoTime();
            }
        }
        throw failure;
    }

    /** The commands run in the sidecar that has provided the last overview. */
    @Override
    public StuckViews stuckViews() {
        return new StuckViews("kubectl exec -n %s %s -c %s -- synodctl".formatted(sidecars.namespace(), pod,
                Cluster.SIDECAR), "");
    }

    private GetOverviewResponse connect(OverviewSelection selection) {
        List<CommandException> failures = new ArrayList<>();
        for (String candidate : sidecars.candidates(avoided)) {
            pod = candidate;
            confirmedAtNanos = System.nanoTime();
            feed = sidecars.kubectl().run("exec", "--stdin", pod, "--container=" + Cluster.SIDECAR, "--",
                    "synodctl", FeedCommand.NAME, "--prefix=" + prefix);
            try {
                return next(feed, selection);
            } catch (CommandException e) {
                close();
                if (e.status() == ExitStatus.DENIED) {
                    throw e;
                }
                failures.add(explained(e));
            }
        }
        throw failures.getFirst();
    }

    private GetOverviewResponse next(Kubectl.Run running, OverviewSelection selection) {
        GetOverviewResponse overview = FeedCommand.decoded(running.nextLine(FeedCommand.encoded(selection)));
        if (overview.getConfirmed()) {
            confirmedAtNanos = System.nanoTime();
        } else if (System.nanoTime() - confirmedAtNanos > UNCONFIRMED_MAX.toNanos()) {
            avoided = pod;
            close();
        }
        return overview;
    }

    private CommandException explained(CommandException cause) {
        return new CommandException(cause.status(), pod + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() {
        if (feed != null) {
            feed.close();
            feed = null;
        }
    }
}
