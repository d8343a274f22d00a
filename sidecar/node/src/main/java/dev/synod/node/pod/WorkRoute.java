package dev.synod.node.pod;

import dev.synod.claim.WorkProbe;
import dev.synod.node.probe.Milestone;
import dev.synod.node.probe.ProbeAnswer;
import dev.synod.node.probe.Probes;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the {@link WorkProbe} at {@code /healthz/work}. Only the log says why it fails, because the reason
 * has the name of a group and the error of a block, which can contain a password.
 */
public final class WorkRoute implements Probes.Work {
    private static final Logger LOG = LoggerFactory.getLogger(WorkRoute.class);
    private static final Pattern QUERY = Pattern.compile("[^?]*(?:\\?seconds=(\\d{1,4}))?");
    private static final int SECONDS_MIN = 5;
    private static final int SECONDS_MAX = 3_600;
    /** Everybody can ask, and the query changes the reason. */
    private static final long LOG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final ProbeAnswer NO_WORK = ProbeAnswer.text(503, """
            not ready: the work of this pod has not succeeded yet; the log of the sidecar and \
            `synodctl group show` have the reason""");

    private final WorkProbe probe;
    private final Supplier<String> outage;
    private final Milestone passed;
    private String logged = "";
    private long loggedNanos;

    /**
     * Creates the route of a sidecar.
     *
     * @param outage why the sidecar cannot serve its application; empty while it can. Everybody may read it
     */
    public WorkRoute(Settings settings, WorkProbe probe, Supplier<String> outage) {
        Path started = settings.path(Setting.STARTED_FILE);
        this.probe = probe;
        this.outage = outage;
        this.passed = new Milestone(started == null ? null : Path.of(started + ".work"), "for its work");
    }

    @Override
    public boolean hasPassed() {
        return passed.isOver(false);
    }

    @Override
    public ProbeAnswer ask(String uri) {
        Matcher query = QUERY.matcher(uri);
        int seconds = !query.matches()
                ? -1
                : query.group(1) == null ? SECONDS_MIN : Integer.parseInt(query.group(1));
        if (seconds < SECONDS_MIN || seconds > SECONDS_MAX) {
            return ProbeAnswer.text(400, "the query is invalid; allowed: ?seconds=5 to ?seconds=3600");
        }
        String problem = probe.ask(TimeUnit.SECONDS.toNanos(seconds));
        if (passed.isOver(problem.isEmpty())) {
            return PASSED;
        }
        // In an outage, the application can neither join nor work, and nobody should look for a bug in it.
        String cause = outage.get();
        if (!cause.isEmpty()) {
            return ProbeAnswer.text(503, "not ready: " + cause);
        }
        long nowNanos = System.nanoTime();
        if (!problem.equals(logged) && (logged.isEmpty() || nowNanos - loggedNanos >= LOG_PAUSE_NANOS)) {
            logged = problem;
            loggedNanos = nowNanos;
            LOG.info("the probe /healthz/work fails: {}", problem);
        }
        return NO_WORK;
    }
}
