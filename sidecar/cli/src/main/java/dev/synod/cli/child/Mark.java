package dev.synod.cli.child;

import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The number of a command, which all its processes inherit in two places: in an environment variable, and as
 * their limit for file locks. Linux ignores that limit, but shows it to all users, and it survives a new
 * parent, session, user and title.
 *
 * <p>The limit counts only if the environment is hidden, because a daemon is started without the variable.
 *
 * @param isHidden whether only the limit shows it, so that the process may also be such a daemon
 */
record Mark(String number, boolean isHidden) {
    static final String VARIABLE = "SYNOD_COMMAND_ID";
    private static final String LIMIT = "Max file locks";

    /** A positive number with 19 digits, so that none is a part of another. */
    static long newNumber() {
        return 1L << 62 | UUID.randomUUID().getLeastSignificantBits() & Long.MAX_VALUE;
    }

    /** The mark of a process; empty if it has none, or has ended. */
    static Optional<Mark> of(ProcessHandle process) {
        if (!process.isAlive()) {
            return Optional.empty();
        }
        Optional<List<String>> variables = ProcessFiles.read(process, "environ").map(Mark::entries);
        String prefix = VARIABLE + '=';
        Optional<Mark> shown = variables.orElse(List.of()).stream().filter(each -> each.startsWith(prefix))
                .findFirst().map(each -> new Mark(each.substring(prefix.length()), false));
        // A program that sets its title fills its environment with zeros or spaces.
        if (shown.isPresent()
                || variables.filter(all -> all.stream().allMatch(each -> each.contains("="))).isPresent()) {
            return shown;
        }
        return ProcessFiles.field(process, "limits", LIMIT)
                .filter(limit -> !limit.equals("unlimited") && !ProcessFiles.isEnding(process)
                        && Kernel.maySignal(process.pid()))
                .map(limit -> new Mark(limit, true));
    }

    /** A zero ends each entry. */
    private static List<String> entries(String environment) {
        List<String> parts = List.of(environment.split("\0", -1));
        return parts.getLast().isEmpty() ? parts.subList(0, parts.size() - 1) : parts;
    }
}
