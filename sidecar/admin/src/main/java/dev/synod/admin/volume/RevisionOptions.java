package dev.synod.admin.volume;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.state.InitialState;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose the first revision of a restored or recovered cluster. */
public final class RevisionOptions {
    private static final String TIME = "Time";

    // spotless:off
    @Option(names = "--first-revision", paramLabel = "Time|N",
            description = """
                    The lowest revision at which the new cluster starts; default $SYNOD_FIRST_REVISION, or \
                    Time. Time is the clock in microseconds, so fencing tokens are greater than those of all \
                    earlier clusters. A number has an effect only if it is greater. If the clock is behind \
                    the old revision, the cluster starts at least 1,000,000,000 above that.""")
    private @Nullable String first;

    @Option(names = "--era", paramLabel = "N", defaultValue = "1",
            description = """
                    The number of this recovery, if the old revision is ahead of the clock: 1, the default, \
                    for the first cluster that is created from the old one, 2 for the second, and so on. \
                    Each step adds 2,000,000,000 to the old revision.""")
    private int era = 1;
    // spotless:on

    /** How many clusters descend from the same source, including the new one. */
    int eras() {
        if (era < 1 || era > 1_000) {
            throw new CommandException(ExitStatus.USAGE, "--era is " + era + "; allowed: 1 to 1000");
        }
        return era;
    }

    /** Ends the command if an option is invalid. */
    void check() {
        eras();
        String text = text();
        if (!text.isEmpty() && !text.equals(TIME)
                && !(text.matches("[1-9][0-9]{0,15}") && Long.parseLong(text) <= InitialState.REVISION_MAX)) {
            throw new CommandException(ExitStatus.USAGE,
                    "--first-revision is '%s'; allowed: Time, or a number from 1 to %s"
                            .formatted(text, InitialState.REVISION_MAX));
        }
    }

    /** The operator sets the variable, because an older image would refuse the option. */
    private String text() {
        return first != null ? first : System.getenv().getOrDefault("SYNOD_FIRST_REVISION", "");
    }

    /** Whether the user has chosen this first revision, or the era that leads to it. */
    boolean isChosen(long revision) {
        return era > 1 || text().equals(String.valueOf(revision));
    }

    /** The revision that the clock stands for. */
    static long clock() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    /**
     * The first revision of the new cluster.
     *
     * @param before the revision of the old state
     * @param leapt the revision after the leaps of the eras
     */
    long revision(long before, long leapt) {
        String text = text();
        long lowest = text.isEmpty() || text.equals(TIME) ? 0 : Long.parseLong(text);
        long now = clock();
        // A leap puts a young cluster up to 17 minutes ahead of the clock, and the next cluster would repeat
        // its tokens. So it counts only if the user asks for it, or if the clock is behind the old cluster.
        return now > before && now >= lowest && era == 1 ? now : Math.max(Math.max(now, lowest), leapt);
    }
}
