package dev.synod.cli.child;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The number of a command, which all its processes inherit in two places: in an environment variable, and as
 * their limit for file locks. Linux ignores that limit, but shows it to all users, and it survives a new
 * parent, session, environment and title. The variable survives a reset of the limits. Thread-safe.
 */
final class Mark {
    static final String VARIABLE = "SYNOD_COMMAND_ID";
    private static final String LIMIT = "Max file locks";

    /** Positive and with 19 digits, like the following numbers, so that none is a part of another. */
    private static final long FIRST = 1L << 62 | UUID.randomUUID().getLeastSignificantBits() & (1L << 61) - 1;
    private static final AtomicLong NEXT = new AtomicLong(FIRST);

    private Mark() {}

    static long next() {
        return NEXT.getAndIncrement();
    }

    /** The marks of a process that this process has given out. */
    static List<Long> of(ProcessHandle process) {
        String prefix = VARIABLE + '=';
        Stream<String> variables = Stream.of(ProcessFiles.read(process, "environ").orElse("").split("\0"))
                .filter(each -> each.startsWith(prefix)).map(each -> each.substring(prefix.length()));
        return Stream.concat(variables, ProcessFiles.field(process, "limits", LIMIT).stream())
                .filter(text -> text.matches("[4-6][0-9]{18}")).map(Long::valueOf)
                .filter(number -> number >= FIRST && number < NEXT.get()).distinct().toList();
    }
}
