package dev.synod.simulation.mutants;

import java.util.ArrayList;
import java.util.List;

/**
 * A change to a source file: some of its lines, and the lines that replace them.
 *
 * @param file path from the top of the source tree
 * @param old must occur exactly once in the file; indentation does not matter
 * @param changed the new lines
 */
record Edit(String file, List<String> old, List<String> changed) {
    /**
     * Returns the lines of the file with this change.
     *
     * @throws IllegalArgumentException if the old lines do not occur exactly once
     */
    List<String> applyTo(List<String> lines) {
        int found = -1;
        for (int at = 0; at + old.size() <= lines.size(); at++) {
            if (standsAt(at, lines)) {
                if (found >= 0) {
                    throw new IllegalArgumentException(
                            file + " has these lines more than once; add lines around them:\n" + text());
                }
                found = at;
            }
        }
        if (found < 0) {
            throw new IllegalArgumentException(file + " does not have these lines any more:\n" + text());
        }
        List<String> result = new ArrayList<>(lines.subList(0, found));
        result.addAll(changed);
        result.addAll(lines.subList(found + old.size(), lines.size()));
        return result;
    }

    private boolean standsAt(int at, List<String> lines) {
        for (int i = 0; i < old.size(); i++) {
            if (!lines.get(at + i).strip().equals(old.get(i).strip())) {
                return false;
            }
        }
        return true;
    }

    private String text() {
        return String.join("\n", old);
    }
}
