package dev.synod.node.access;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Logs each call that takes something from other clients, administers the cluster or is refused. Logging does
 * not block the event loop, because the log has a queue. A client that repeats a call cannot fill the log:
 * per second, client and method, only the first calls are logged, followed by the number of the others.
 */
public final class AuditLog {
    /** Maximum number of pairs of client and method that are counted separately within a second. */
    private static final int COUNTS_MAX = 256;
    private static final int NAMES_MAX = 2_000;

    private final Logger log;
    private final ScheduledExecutorService eventLoop;
    private final Map<Counted, Integer> counts = new ConcurrentHashMap<>();

    private enum Kind {
        /** The limit is high enough to log every lock if an operator breaks several ones. */
        DONE(Level.INFO, 20, "done", "more calls within a second"),
        REFUSED(Level.WARN, 1, "refused", "more refusals within a second"),
        WOULD_BE_REFUSED(Level.WARN, 1, "would be refused", "more that would be refused within a second");

        private final Level level;
        private final int linesMax;
        private final String line;
        private final String summary;

        Kind(Level level, int linesMax, String line, String summary) {
            this.level = level;
            this.linesMax = linesMax;
            this.line = line;
            this.summary = summary;
        }
    }

    /** The key by which calls are counted. */
    private record Counted(Kind kind, String client, String method) {}

    /** Creates a log for calls on {@code eventLoop}. */
    public AuditLog(ScheduledExecutorService eventLoop) {
        this(LoggerFactory.getLogger("audit"), eventLoop);
    }

    AuditLog(Logger log, ScheduledExecutorService eventLoop) {
        this.log = log;
        this.eventLoop = eventLoop;
    }

    /**
     * Logs a call that was allowed, whether it succeeded or failed.
     *
     * @param method the method, for example {@code LockService/BreakLock}; a package before it is removed
     * @param names the names that the call used, as they are stored; never values
     * @param outcome {@code OK} or another gRPC status
     */
    public void done(String client, String method, String names, String outcome) {
        write(Kind.DONE, client, method, names, outcome);
    }

    /** Logs a call that was refused because of a wrong token or a missing right. */
    public void refused(String client, String method, String names, String outcome) {
        write(Kind.REFUSED, client, method, names, outcome);
    }

    /** Logs a call that no rule allows, and that is served because of {@link Mode#AUDIT}. */
    public void wouldBeRefused(String client, String method, String names, String outcome) {
        write(Kind.WOULD_BE_REFUSED, client, method, names, outcome);
    }

    private void write(Kind kind, String client, String method, String names, String outcome) {
        Counted own = new Counted(kind, client, bare(method));
        Counted counted = counts.containsKey(own) || counts.size() < COUNTS_MAX
                ? own
                : new Counted(kind, "others", "others");
        int count = counts.merge(counted, 1, Integer::sum);
        if (count == 1) {
            eventLoop.schedule(() -> summarise(counted), 1, TimeUnit.SECONDS);
        }
        if (count <= kind.linesMax) {
            log.atLevel(kind.level).addKeyValue("client", client).addKeyValue("method", own.method)
                    .addKeyValue("names", shortened(names)).addKeyValue("outcome", outcome).log(kind.line);
        }
    }

    private static String bare(String method) {
        return method.substring(method.lastIndexOf('.') + 1);
    }

    private static String shortened(String names) {
        return names.length() <= NAMES_MAX ? names : names.substring(0, NAMES_MAX) + "…";
    }

    private void summarise(Counted counted) {
        Integer count = counts.remove(counted);
        Kind kind = counted.kind;
        if (count != null && count > kind.linesMax) {
            log.atLevel(kind.level).addKeyValue("client", counted.client)
                    .addKeyValue("method", counted.method).addKeyValue("count", count - kind.linesMax)
                    .log(kind.summary);
        }
    }
}
