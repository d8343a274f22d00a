package dev.synod.node.probe;

import io.netty.util.concurrent.EventExecutor;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Answers requests about the state of the process, on a thread of its own. It knows whether the process is
 * alive, has started and is ready. Only metrics and elections need the event loop of the member.
 *
 * <p>Every pod can ask, and a proxy in this pod makes it look like a client on loopback. So no answer has a
 * name or a text of an application, unless the request has a token.
 */
public final class Probes {
    static final String RESIGN = "/v1/resign";

    private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";
    private static final String BEARER = "Bearer ";
    private static final long BEAT_SECONDS = 1;
    /**
     * A kubelet restarts the sidecar after three failed probes at intervals of 10 s, so 30 to 40 s after the
     * event loop stopped. A loop that is only busy runs its task much sooner.
     */
    private static final int LIVE_BEATS = 10;
    /** A member that has answered nothing for this time is not ready. */
    private static final int READY_BEATS = 3;

    private final EventExecutor own;
    private final Pulse pulse;
    private final ProbeRequests requests;
    private final BooleanSupplier started;
    private final BooleanSupplier ready;
    private final Metrics metrics;
    private final Routes elections;
    private @Nullable Supplier<String> reason;
    private Predicate<String> maySeeNames = _ -> false;
    private @Nullable Work work;
    private @Nullable Supplier<CompletableFuture<Boolean>> resignation;

    /** Answers the requests below {@code /v1/}. */
    public interface Routes {
        /** The answer to a request; it never fails. */
        CompletableFuture<ProbeAnswer> answer(String method, String uri);
    }

    /** Answers {@code /healthz/work}. */
    public interface Work {
        ProbeAnswer PASSED = ProbeAnswer.text(200, "the work of this pod has succeeded");

        /** Whether it has passed before. Any thread may call it. */
        boolean hasPassed();

        /** The answer to a request. It is called on the event loop. */
        ProbeAnswer ask(String uri);
    }

    /**
     * Creates the probes of a process.
     *
     * @param own the event loop that answers them
     * @param loop the event loop for everything else
     * @param started whether the process has read its volume, or waits for a format; called on any thread
     * @param ready whether it can serve requests; called on any thread
     * @param metrics called on {@code loop}
     * @param elections answers reads of elections; called on {@code loop}
     */
    public Probes(EventExecutor own, Executor loop, BooleanSupplier started, BooleanSupplier ready,
            Metrics metrics, Routes elections) {
        this.own = own;
        this.pulse = new Pulse(loop);
        this.requests = new ProbeRequests(own, loop);
        this.started = started;
        this.ready = ready;
        this.metrics = metrics;
        this.elections = new PublicRoutes(elections);
    }

    /** Replaces the reason in failed startup and readiness probes. Call it before the port listens. */
    public void explainBy(Supplier<String> own) {
        reason = own;
    }

    /**
     * Serves {@code POST /v1/resign} on loopback. Call it before the port listens.
     *
     * @param resign returns whether the agent has left its election; it never fails
     */
    public void resignBy(Supplier<CompletableFuture<Boolean>> resign) {
        resignation = resign;
    }

    /** Serves {@code /healthz/work}. Call it before the port listens. */
    public void workBy(Work route) {
        work = route;
    }

    /**
     * Adds the metrics with names for some bearer tokens. Call it before the port listens.
     *
     * @param tokens whether a token may see all names; called on the event loop
     */
    public void showNamesTo(Predicate<String> tokens) {
        maySeeNames = tokens;
    }

    /** Starts to observe the event loop. */
    void watch() {
        own.scheduleWithFixedDelay(this::beat, 0, BEAT_SECONDS, TimeUnit.SECONDS);
    }

    /** Checks whether the event loop is running. */
    void beat() {
        pulse.beat();
    }

    /**
     * Answers a request. Call on the event loop of the probes, where the answer completes, too. It never
     * fails.
     *
     * @param authorization the value of this header; empty without one
     * @param isLocal whether both ends of the connection are on loopback
     */
    CompletableFuture<ProbeAnswer> answer(String method, String uri, String authorization, boolean isLocal) {
        if (resignation != null && method.equals("POST") && uri.equals(RESIGN)) {
            return isLocal
                    ? resignation.get().thenApplyAsync(Probes::resigned, own)
                    : now(403, "only this pod may resign; connect over loopback");
        }
        int query = uri.indexOf('?');
        String path = query < 0 ? uri : uri.substring(0, query);
        if (path.startsWith("/v1/")) {
            return requests.put(() -> elections.answer(method, uri));
        }
        if (!method.equals("GET") && !method.equals("HEAD")) {
            return now(405, "only GET is allowed here");
        }
        Work route = work;
        if (route != null && path.equals("/healthz/work")) {
            // Once it has passed, it does not depend on the event loop either.
            return route.hasPassed()
                    ? CompletableFuture.completedFuture(Work.PASSED)
                    : requests.put(() -> CompletableFuture.completedFuture(route.ask(uri)));
        }
        // The startup probe of injected agents.
        return switch (uri.equals("/healthz/ready?or=started") ? "/healthz/started" : path) {
            // The result does not depend on other members.
            case "/healthz/live" -> pulse.missed() < LIVE_BEATS
                    ? now(200, "live")
                    : now(503, "stuck: the event loop has done nothing for " + pulse.missed() + " s");
            case "/healthz/started" -> started.getAsBoolean()
                    ? now(200, "started")
                    : now(503, reason == null ? "starting" : "starting: " + reason.get());
            case "/healthz/ready" -> ready.getAsBoolean() && pulse.missed() < READY_BEATS
                    ? now(200, "ready")
                    : now(503, "not ready: " + (reason == null
                            ? "there is no leader, or this member is behind, or it is stopping"
                            : reason.get()));
            case "/metrics" -> requests.put(() -> metricsFor(authorization)
                    .thenApply(text -> new ProbeAnswer(200, METRICS_TYPE, text)));
            default -> now(404, """
                    not found; use /healthz/live, /healthz/ready, /healthz/started, /healthz/work, \
                    /metrics or /v1/elections/{name}/is-leader""");
        };
    }

    /** A wrong token is no error, because some scrapers send their own token to every target. */
    private CompletableFuture<byte[]> metricsFor(String authorization) {
        if (!authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                || !maySeeNames.test(authorization.substring(BEARER.length()).strip())) {
            return metrics.scrape();
        }
        return metrics.scrape().thenCombine(metrics.scrapeNames(), (open, named) -> ByteBuffer
                .allocate(open.length + named.length).put(open).put(named).array());
    }

    private static ProbeAnswer resigned(boolean hasLeft) {
        return hasLeft
                ? ProbeAnswer.text(200, "resigned")
                : ProbeAnswer.text(503, "the cluster has not confirmed the resignation yet");
    }

    private static CompletableFuture<ProbeAnswer> now(int status, String text) {
        return CompletableFuture.completedFuture(ProbeAnswer.text(status, text));
    }
}
