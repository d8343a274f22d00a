package dev.synod.simulation.mutants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.simulation.port.Counters;
import dev.synod.simulation.port.History;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.RunResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class MutantCatalogueTest {
    private final MutantCatalogue catalogue = MutantCatalogue.read();

    private record Group(List<Mutant> mutants, Set<String> files) {}

    /** Mutants that change different files are compiled together, because each compilation takes a while. */
    static List<List<Mutant>> together() {
        List<Group> groups = new ArrayList<>();
        for (Mutant mutant : MutantCatalogue.read().all()) {
            Set<String> files = mutant.edits().stream().map(Edit::file).collect(Collectors.toSet());
            Group group = groups.stream().filter(other -> Collections.disjoint(other.files(), files))
                    .findFirst().orElse(null);
            if (group == null) {
                group = new Group(new ArrayList<>(), new HashSet<>());
                groups.add(group);
            }
            group.mutants().add(mutant);
            group.files().addAll(files);
        }
        return groups.stream().map(Group::mutants).toList();
    }

    /** If this fails, adapt the named file of {@code src/main/mutants} to the source that it changes. */
    @ParameterizedTest
    @MethodSource("together")
    void everyMutantAppliesToTheSourcesAndCompiles(List<Mutant> group) {
        assertThat(MutantCompiler.compile(group)).isNotEmpty();
    }

    @Test
    void everyMutantHasItsOwnShortNameAndNamesKnobsThatExist() {
        assertThat(catalogue.all()).extracting(Mutant::id).doesNotHaveDuplicates();
        for (Mutant mutant : catalogue.all()) {
            assertThatCode(() -> Knobs.draw(1).with(mutant.knobs())).as(mutant.id())
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void theSharesTogetherAreTheCatalogue() {
        Set<Mutant> together = new HashSet<>();
        int sum = 0;
        for (int share = 1; share <= 7; share++) {
            together.addAll(catalogue.share(share, 7));
            sum += catalogue.share(share, 7).size();
        }
        assertThat(together).containsExactlyInAnyOrderElementsOf(catalogue.all());
        assertThat(sum).isEqualTo(catalogue.all().size());
    }

    @Test
    void aMutantIsFoundByItsShortAndItsWholeName() {
        assertThat(catalogue.named(List.of("m01", "E04_REMOVED_MEMBERS_COUNTED")))
                .extracting(Mutant::id)
                .containsExactly("M01", "E04");
        assertThatThrownBy(() -> catalogue.named(List.of("M99"))).hasMessageContaining("M01");
    }

    @Test
    void theChangeOfAMutantIsReadAsGitPrintsIt() {
        Mutant mutant = MutantFile.read("X01_SAMPLE", """
                Says b instead of a.
                subject: coordination
                found by: reply

                diff --git a/one/A.java b/one/A.java
                index 1234567..89abcde 100644
                --- a/one/A.java
                +++ b/one/A.java
                @@ -7,2 +7,2 @@ class A {
                     void say() {
                -        a();
                +        b();
                """.lines().toList());
        Edit edit = mutant.edits().getFirst();
        assertThat(edit.file()).isEqualTo("one/A.java");
        assertThat(edit.applyTo(List.of("class A {", "  void say() {", "    a();", "  }", "}")))
                .containsExactly("class A {", "    void say() {", "        b();", "  }", "}");
        assertThatThrownBy(() -> edit.applyTo(List.of("void say() {", "c();")))
                .hasMessageContaining("one/A.java does not have these lines any more");
        assertThatThrownBy(() -> edit.applyTo(List.of("void say() {", "a();", "void say() {", "a();")))
                .hasMessageContaining("more than once");
    }

    @Test
    void anInvalidMutantFileIsRefusedWithTheLine() {
        assertThatThrownBy(() -> MutantFile.read("X01", List.of("A bug.", "seed: 5", "", "--- a/A.java")))
                .hasMessageContaining("X01.patch has 'seed: 5'");
        assertThatThrownBy(() -> MutantFile.read("X01", List.of("A bug.", "found by: reply", "", "nonsense")))
                .hasMessageContaining("'nonsense'");
    }

    private static RunResult result(long seed, boolean passes) {
        return new RunResult(
                seed,
                Knobs.draw(seed),
                List.of(),
                passes ? null : new RunResult.Failure("I4", "broke", 1, 1),
                false,
                1,
                1,
                1,
                new Counters(),
                new History());
    }

    @Test
    void aHuntEndsWithTheFirstSeedThatFailsOnlyWithTheBug() {
        Mutant mutant = catalogue.all().getFirst();
        Hunt hunt = Hunt.of(mutant, 10, seed -> seed < 13 ? "" : "I4", seed -> result(seed, seed != 13));
        assertThat(hunt.killed()).isTrue();
        assertThat(hunt.seeds()).isEqualTo(5);
        assertThat(hunt.unsound()).isNotNull();
        assertThat(hunt.passed()).as("a run that fails without the bug is a failure of its own").isFalse();
        assertThat(hunt.invariant()).isEqualTo("I4");
    }

    @Test
    void aMutantThatNoSeedFindsSurvives() {
        Mutant mutant = catalogue.all().getFirst();
        Hunt hunt = Hunt.of(mutant, 10, seed -> "", seed -> result(seed, true));
        assertThat(hunt.killed()).isFalse();
        assertThat(hunt.seeds()).isEqualTo(mutant.seedsMax());
    }
}
