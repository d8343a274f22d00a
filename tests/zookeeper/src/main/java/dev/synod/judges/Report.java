package dev.synod.judges;

import dev.synod.judges.TestResult.Outcome;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Prints a line for each class, the failures below it, and the total. */
final class Report {
    private static final int MESSAGE_MAX = 300;

    private final Differences differences;
    private final Function<TestClass, Path> logs;
    private int classes;
    private int classesDone;
    private int passed;
    private int failed;
    private int expected;

    Report(Differences differences, Function<TestClass, Path> logs) {
        this.differences = differences;
        this.logs = logs;
    }

    void begin(int ofClasses) {
        classes = ofClasses;
    }

    synchronized void add(TestClass type, List<TestResult> results, long nanos) {
        classesDone++;
        List<TestResult> counted =
                results.stream().filter(result -> result.outcome() != Outcome.SKIPPED).toList();
        long good = counted.stream().filter(result -> result.outcome() == Outcome.PASSED).count();
        System.out.printf(Locale.ROOT, "%3d of %d  %3d/%-3d passed %6.1f s  %s %s%n", classesDone, classes,
                good,
                counted.size(), nanos / 1e9, type.judge().id(), type.simpleName());
        int failedBefore = failed;
        for (TestResult result : counted) {
            count(type, result);
        }
        if (failed > failedBefore) {
            System.out.println("    log: " + logs.apply(type));
        }
    }

    private void count(TestClass type, TestResult result) {
        boolean listed = differences.expects(type, result.method());
        String test = type.simpleName() + "#" + result.name();
        if (result.outcome() == Outcome.PASSED) {
            passed++;
            if (listed) {
                System.out.println("    " + test + " passed; remove it from 'differences' if it always does");
            }
        } else if (listed) {
            expected++;
        } else {
            failed++;
            String message = result.message();
            System.out.println("    FAILED " + test + ": "
                    + message.substring(0, Math.min(message.length(), MESSAGE_MAX)));
        }
    }

    /** Prints the total, and returns whether all tests passed except for those that cannot. */
    synchronized boolean end() {
        System.out.printf("%d of %d tests passed; %d failed as tests/zookeeper/differences explains%n",
                passed, passed + failed + expected, expected);
        System.out.printf("%d passed, %d failed%n", passed, failed);
        return failed == 0;
    }
}
