package dev.synod.simulation.mutants;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A planted bug, as a file of {@code src/main/mutants} describes it.
 *
 * @param name such as {@code M05_QUORUM_OF_HALF}
 * @param bug what the code does wrong
 * @param subject register for the core, coordination for the whole member
 * @param seedsMax the number of seeds within which it must be found
 * @param knobs changes to the knobs of the seed that make the necessary faults more frequent; they never
 *     weaken a check
 * @param foundBy the checks that are expected to find it, for people
 * @param notHunted why the simulation cannot find it, and which test does; null for bugs that the simulation
 *     must find
 * @param edits the changes to the sources
 */
public record Mutant(
        String name, String bug, String subject, int seedsMax, String knobs, String foundBy,
        @Nullable String notHunted, List<Edit> edits) {
    /** Short name: {@code M05}. */
    public String id() {
        int end = name.indexOf('_');
        return end < 0 ? name : name.substring(0, end);
    }

    /** Whether {@code text} is its short or its full name. */
    public boolean isNamed(String text) {
        return id().equalsIgnoreCase(text) || name.equalsIgnoreCase(text);
    }

    /** Returns a copy with another limit of seeds. */
    public Mutant within(int seeds) {
        return new Mutant(name, bug, subject, seeds, knobs, foundBy, notHunted, edits);
    }
}
