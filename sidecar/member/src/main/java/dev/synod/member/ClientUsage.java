package dev.synod.member;

import dev.synod.state.Label;
import dev.synod.state.Session;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What the sessions of one client do. {@link Usage} updates it. */
public final class ClientUsage {
    /** The upper bounds of the classes of waiting times. One more class has all longer times. */
    public static final List<Long> WAIT_BOUNDS_MILLIS =
            List.of(1L, 10L, 100L, 500L, 1_000L, 5_000L, 30_000L, 300_000L);

    /** The name for clients without a name, and for those beyond the limit of a metric. */
    public static final String OTHER = "other";

    private static final int NAME_MAX = 63;
    private static final long NANOS_PER_MILLI = 1_000_000;
    /** Kubernetes makes the random parts of names from these characters. */
    private static final String RANDOM = "[bcdfghjklmnpqrstvwxz2456789]";
    /** What StatefulSets, Deployments, DaemonSets, Jobs and CronJobs append to the names of their pods. */
    private static final String POD_SUFFIX =
            "-([0-9]+|(([0-9]+|" + RANDOM + "{6,10})-)?" + RANDOM + "{5})$";

    /** When each lock was granted, by token. Tokens increase, so the first grant is the oldest. */
    final TreeMap<Long, Long> locks = new TreeMap<>();
    final TreeMap<Long, Long> leaderships = new TreeMap<>();
    int sessions;
    int waiters;
    long expired;
    long lastEndNanos;

    private final String name;
    private final long[] waits = new long[WAIT_BOUNDS_MILLIS.size() + 1];
    private double waitedNanos;

    /**
     * The figures of a client at one time.
     *
     * @param oldestGrantNanos the age of its oldest grant of a lock; 0 if it holds none
     * @param expired its sessions that expired while this member led
     * @param waits the grants while this member led, for each class of {@link #WAIT_BOUNDS_MILLIS}
     * @param waitedNanos the sum of their waiting times
     */
    public record Report(
            String client, int sessions, int locks, int waiters, int leaderships, long oldestGrantNanos,
            long expired, List<Long> waits, double waitedNanos) {}

    ClientUsage(String name) {
        this.name = name;
    }

    /**
     * The label {@code client} of the session, or else its identity without the suffix of a pod, so that all
     * pods of an application have one name. The name ends before the first unusual character.
     */
    static String nameOf(Session session) {
        String label = null;
        for (Label it : session.labels()) {
            label = it.key().equals("client") ? it.value() : label;
        }
        return label == null ? nameOf(session.identity()) : orOther(usualStart(label));
    }

    /** The name of a client that has this identity and no label. */
    public static String nameOf(String identity) {
        return orOther(usualStart(identity).replaceFirst(POD_SUFFIX, ""));
    }

    private static String usualStart(String text) {
        int end = 0;
        while (end < Math.min(text.length(), NAME_MAX) && isUsual(text.charAt(end))) {
            end++;
        }
        return text.substring(0, end);
    }

    private static String orOther(String name) {
        return name.isEmpty() ? OTHER : name;
    }

    private static boolean isUsual(char c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '.' || c == '_'
                || c == '-';
    }

    @Nullable
    Long grantedAt(long token) {
        Long since = locks.get(token);
        return since == null ? leaderships.get(token) : since;
    }

    void waited(long nanos) {
        int index = 0;
        while (index < WAIT_BOUNDS_MILLIS.size() && nanos > WAIT_BOUNDS_MILLIS.get(index) * NANOS_PER_MILLI) {
            index++;
        }
        waits[index]++;
        waitedNanos += (double) nanos;
    }

    /** Removes all that describes the current state, and adds the times of the grants to {@code known}. */
    void clear(Map<Long, Long> known) {
        known.putAll(locks);
        known.putAll(leaderships);
        locks.clear();
        leaderships.clear();
        sessions = 0;
        waiters = 0;
    }

    Report report(long nowNanos, boolean withState) {
        Long[] counts = new Long[waits.length];
        Arrays.setAll(counts, index -> waits[index]);
        if (!withState) {
            return new Report(name, 0, 0, 0, 0, 0, expired, List.of(counts), waitedNanos);
        }
        long oldest = locks.isEmpty() ? 0 : nowNanos - locks.firstEntry().getValue();
        return new Report(name, sessions, locks.size(), waiters, leaderships.size(), oldest, expired,
                List.of(counts), waitedNanos);
    }
}
