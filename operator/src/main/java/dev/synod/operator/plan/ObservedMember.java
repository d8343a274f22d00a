package dev.synod.operator.plan;

import dev.synod.spec.OldestRelease;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A member, as it reports itself.
 *
 * @param phase state of its process
 * @param id the ID from its volume; null if that is empty
 * @param cluster the cluster ID from its volume; null if that is empty
 * @param activated whether it may vote
 * @param ready whether it serves requests
 * @param applied index of its last applied entry; low after a start, until it has read its log
 * @param log the end of its log
 * @param electorate the voters that it knows
 * @param diskFull whether its volume has no space for commands or for a snapshot
 * @param version the version of its program; empty if unknown
 * @param fault why it is FAULTY; empty if it is not
 * @param startLevelMax the highest level of an initial state that it accepts while its volume is empty; 0 if
 *     its release ignores an initial state
 * @param slowness whether its disk or its processor makes it slow
 * @param agents the agents that it serves
 */
public record ObservedMember(
        Phase phase, @Nullable UUID id, @Nullable UUID cluster, boolean activated, boolean ready,
        long applied, Log log, Electorate electorate, boolean diskFull, String version, String fault,
        int startLevelMax, Slowness slowness, Agents agents) {
    /**
     * The agents of a member.
     *
     * @param max its limit; 0 if it reports none
     */
    public record Agents(int connected, int max) {
        /** Of a member that reports no agents. */
        public static final Agents NONE = new Agents(0, 0);
    }

    /** Whether it is of a release before the {@link OldestRelease}. */
    boolean isTooOld() {
        return OldestRelease.refuses(version);
    }

    /** Whether it takes part in that cluster and may vote there. */
    boolean votesIn(UUID other) {
        return phase == Phase.RUNNING && activated && other.equals(cluster);
    }

    /**
     * What makes a member slow.
     *
     * @param message the cause, a figure and the remedy; empty if it is not slow. The member keeps it steady,
     *     so that the status is seldom written
     * @param diskHangs whether its disk finishes nothing
     * @param diskSlow whether its syncs take a second or more
     */
    public record Slowness(String message, boolean diskHangs, boolean diskSlow) {
        /** A member that is not slow. */
        public static final Slowness NONE = new Slowness("", false, false);
    }

    /** The state of a member's process. */
    public enum Phase {
        /** It reads its volume, or is stopping. */
        BUSY,
        /** Its volume is empty. */
        EMPTY,
        /** It takes part in the cluster. */
        RUNNING,
        /** It found its volume damaged, and does not take part any more. */
        FAULTY
    }

    /**
     * The end of a log. Of two survivors, the one with the greater ballot knows what the other may lack. If
     * the ballots are equal, the longer log does.
     *
     * @param epoch the epoch of its ballot
     * @param round the round of its ballot
     * @param member the member of its ballot
     * @param last index of its last entry
     */
    public record Log(int epoch, long round, int member, long last) implements Comparable<Log> {
        private static final Comparator<Log> ORDER = Comparator.comparingInt(Log::epoch)
                .thenComparingLong(Log::round).thenComparingInt(Log::member).thenComparingLong(Log::last);

        @Override
        public int compareTo(Log other) {
            return ORDER.compare(this, other);
        }

        @Override
        public String toString() {
            return "ballot " + epoch + "." + round + "." + member + " and entries up to " + last;
        }
    }

    /**
     * The voters of the newest configuration that a member knows, decided or not.
     *
     * @param epoch the epoch of that configuration
     * @param voters empty if it knows none
     */
    public record Electorate(int epoch, List<UUID> voters) {
        /** No known voters. */
        public static final Electorate NONE = new Electorate(0, List.of());

        public Electorate {
            voters = List.copyOf(voters);
        }
    }
}
