package dev.synod.judges.programs;

/** Prints a line for each check, and their number at the end. */
final class Report {
    private int passed;
    private int failed;

    /** Prints a figure. */
    void note(String line) {
        System.out.println("     " + line);
    }

    void check(boolean holds, String what) {
        System.out.println((holds ? "ok   " : "FAIL ") + what);
        if (holds) {
            passed++;
        } else {
            failed++;
        }
    }

    /** Ends this program with status 1 if a check failed. */
    void end() {
        System.out.println(passed + " passed, " + failed + " failed");
        System.exit(failed == 0 && passed > 0 ? 0 : 1);
    }
}
