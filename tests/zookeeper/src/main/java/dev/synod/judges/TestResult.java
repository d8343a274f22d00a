package dev.synod.judges;

import java.util.List;

/**
 * The result of one test.
 *
 * @param name the method, with a number if it ran several times
 * @param millis how long it took
 * @param message the failure, or why the test was skipped; in one line, empty if it passed
 */
record TestResult(Outcome outcome, String name, long millis, String message) {
    enum Outcome {
        PASSED,
        FAILED,
        SKIPPED
    }

    private static final int FIELDS = 5;
    /** Starts the lines of results. Tests may print other lines. */
    private static final String MARK = "synod-judges";

    /** The line by which a process that runs tests reports this result. */
    String line() {
        return String.join("\t", MARK, outcome.name(), name, Long.toString(millis),
                message.replaceAll("\\s+", " ").strip());
    }

    /** The result in a line of such a process; nothing if there is none. */
    static List<TestResult> parse(String line) {
        String[] fields = line.split("\t", FIELDS);
        return fields.length == FIELDS && fields[0].equals(MARK)
                ? List.of(new TestResult(Outcome.valueOf(fields[1]), fields[2], Long.parseLong(fields[3]),
                        fields[4]))
                : List.of();
    }

    /** The name of the method alone. */
    String method() {
        int end = name.indexOf('[');
        return end < 0 ? name : name.substring(0, end);
    }
}
