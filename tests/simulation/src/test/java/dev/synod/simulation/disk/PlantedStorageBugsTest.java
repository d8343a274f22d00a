package dev.synod.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.simulation.mutants.MutantCatalogue;
import dev.synod.simulation.mutants.MutantLoader;
import dev.synod.storage.DiskFailedException;
import dev.synod.storage.DiskFullException;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each planted bug of storage must make one of this package's properties fail. */
@Tag("long")
final class PlantedStorageBugsTest {
    /**
     * Checks the property that a mutant breaks, among classes that contain the bug; returns whether it holds.
     */
    private static final class Property implements Predicate<String> {
        @Override
        public boolean test(String mutant) {
            try {
                check(mutant);
                return true;
            } catch (AssertionError | DiskFailedException | DiskFullException e) {
                return false;
            }
        }

        private static void check(String mutant) throws DiskFullException {
            switch (mutant) {
                case "M03", "R10", "S02" -> {
                    for (long seed = 100; seed < 160; seed++) {
                        CrashPointsTest.crashesOverAndOver(seed, 30);
                    }
                }
                case "M19", "S04" -> {
                    for (long seed = 1; seed <= 100; seed++) {
                        CrashPointsTest.syncErrors(seed, 10);
                    }
                }
                case "M16", "M17", "S03" -> DamageTest.everyFlipInASealedVolume(11);
                case "M18" -> MisdirectionTest.aPromiseWrittenOverAnything();
                case "R23" -> VolumeTest.aHintBeyondTheLog();
                case "S06" -> DamageTest.promisesAreWitnessed();
                default -> throw new IllegalArgumentException(mutant + " is not a bug of storage");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"M03", "M16", "M17", "M18", "M19", "R10", "R23", "S02", "S03", "S04", "S06"})
    void aPlantedBugBreaksAProperty(String name) {
        MutantLoader planted = MutantLoader.of(MutantCatalogue.read().named(List.of(name)).getFirst());
        Predicate<String> property = planted.create(Property.class);
        assertThat(property.test(name)).as("the property holds in spite of %s", name).isFalse();
    }
}
