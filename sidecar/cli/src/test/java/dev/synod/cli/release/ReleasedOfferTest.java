package dev.synod.cli.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Programs, scripts and files that were written for a release work with this build. */
final class ReleasedOfferTest {
    static final List<String> RELEASES = List.of("a1d1031", "54ddacb3", "ac45f682", "9220f511", "53940700",
            "7e443b3d", "e93c0fa3", "4c9633d1");
    private static final String MISSED =
            "this breaks users of %s; keep the old form, or see"
                    + " docs/internals/storage.md#what-earlier-releases-wrote";
    private static final Path TREE = Repository.root();

    private static Offer released(String file) throws IOException {
        try (InputStream in = Objects.requireNonNull(
                ReleasedOfferTest.class.getResourceAsStream("/released/" + file))) {
            return Offer.of(new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void methodsCommandsFieldsAndFlagsOfAReleaseStillExist(String commit) throws Exception {
        assertThat(released(commit + "/programs.txt").missingIn(WriteOffer.programs(TREE)))
                .as(MISSED, commit).isEmpty();
    }

    @Tag("whole")
    @Test
    void routesMetricsAndOutputOfEachReleaseStillExist(@TempDir Path folder) throws Exception {
        Offer answers = WriteOffer.answers(folder);
        for (String commit : RELEASES) {
            assertThat(released(commit + "/answers.txt").missingIn(answers)).as(MISSED, commit).isEmpty();
        }
    }

    @Test
    void additionsAndFewerRestrictionsAreAllowed() {
        Offer old = Offer.of(List.of("a | x", "a | only minimum 3", "a | only with b"));
        assertThat(
                old.missingIn(Offer.of(List.of("a | x", "a | y", "a | only minimum 2", "c | only with d"))))
                .isEmpty();
    }

    @Test
    void removalsAndNewRestrictionsAreReported() {
        Offer old = Offer.of(List.of("a | x", "a | only maximum 3", "b | x"));
        assertThat(old.missingIn(Offer.of(List.of("a | only maximum 2", "a | only with c"))))
                .containsExactly("a had: x", "a is now restricted: only maximum 2",
                        "a is now restricted: only with c", "b is gone");
    }
}
