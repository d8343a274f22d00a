package dev.synod.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts each member as a user of its own. The kernel knows the user of each socket, so it can drop the
 * packets of a single member. The members may still read all files.
 */
public final class OwnUser {
    private static final int FIRST = 61_000;
    private static final AtomicInteger STARTED = new AtomicInteger();
    /**
     * For all files, also those in /tmp that an earlier JVM with the same process id has left. Root has these
     * capabilities in containers too.
     */
    private static final String CAPABILITIES = "+dac_override,+fowner";

    private OwnUser() {}

    /** Whether members can have users of their own, which needs root. */
    public static boolean isAllowed() throws IOException {
        return canChangeUser(Files.readString(Path.of("/proc/self/uid_map")));
    }

    /** The number of a new user. */
    static int next() {
        return FIRST + STARTED.getAndIncrement();
    }

    /** Returns a command that runs {@code command} as a new user, or {@code command} if that needs root. */
    static List<String> command(List<String> command) throws IOException {
        return isAllowed() ? command(next(), command) : command;
    }

    static List<String> command(int user, List<String> command) {
        List<String> changed = new ArrayList<>(List.of("setpriv", "--reuid=" + user,
                "--inh-caps=" + CAPABILITIES, "--ambient-caps=" + CAPABILITIES));
        changed.addAll(command);
        return changed;
    }

    /**
     * Whether this process is root for all users, according to its table of users. Without root, bench/run
     * uses a user namespace that has only one user.
     */
    static boolean canChangeUser(String users) {
        String[] all = users.strip().split("\\s+", -1);
        return System.getProperty("user.name").equals("root") && all.length == 3
                && Long.parseLong(all[2]) > FIRST;
    }
}
