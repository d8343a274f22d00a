package dev.synod.judges;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * The command line of {@code tests/zookeeper/run}, which describes it in its help.
 *
 * @param judges the suites to run
 * @param selected the classes and methods to run; all if there are none
 * @param quick whether to run only those in the file {@code quick}
 * @param jobs how many classes run at the same time
 */
record Arguments(Set<Judge> judges, List<Selection> selected, boolean quick, int jobs) {
    private static final int JOBS_MAX = 16;

    /** The arguments as they were given. */
    private static final class Given {
        @Parameters List<String> judges = new ArrayList<>();
        @Option(names = "--class") List<String> classes = new ArrayList<>();
        @Option(names = "--quick") boolean quick;
        @Option(names = "--jobs")
        @Nullable String jobs;
    }

    static Arguments parse(String... arguments) throws UsageException {
        Given given = new Given();
        try {
            new CommandLine(given).setOverwrittenOptionsAllowed(true).setExpandAtFiles(false)
                    .setUnmatchedOptionsArePositionalParams(true).parseArgs(arguments);
        } catch (ParameterException e) {
            throw new UsageException(String.valueOf(e.getMessage()));
        }
        Set<Judge> judges = EnumSet.noneOf(Judge.class);
        for (String name : given.judges) {
            judges.add(judge(name));
        }
        List<Selection> selected = new ArrayList<>();
        for (String name : given.classes) {
            selected.add(Selection.of(name));
        }
        // Most tests wait most of the time.
        int jobs = given.jobs == null ? 2 * Runtime.getRuntime().availableProcessors() : jobs(given.jobs);
        return new Arguments(judges.isEmpty() ? EnumSet.allOf(Judge.class) : judges, selected, given.quick,
                Math.min(jobs, JOBS_MAX));
    }

    private static int jobs(String value) throws UsageException {
        if (!value.matches("[1-9]\\d?") || Integer.parseInt(value) > JOBS_MAX) {
            throw new UsageException("--jobs is " + value + "; allowed: 1 to " + JOBS_MAX);
        }
        return Integer.parseInt(value);
    }

    private static Judge judge(String argument) throws UsageException {
        for (Judge judge : Judge.values()) {
            if (judge.id().equals(argument)) {
                return judge;
            }
        }
        throw new UsageException("there is no '" + argument + "'; allowed: "
                + Stream.concat(Stream.of(Judge.values()).map(Judge::id),
                        Stream.of("--class", "--quick", "--jobs", "--help"))
                        .collect(Collectors.joining(", ")));
    }
}
