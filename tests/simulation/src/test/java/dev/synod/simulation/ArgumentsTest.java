package dev.synod.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArgumentsTest {
    private static Arguments parse(String... arguments) throws UsageException {
        return Arguments.parse(List.of(arguments));
    }

    private static void assertRefused(String because, String... arguments) {
        assertThatThrownBy(() -> parse(arguments)).isInstanceOf(UsageException.class)
                .hasMessageContaining(because);
    }

    @Test
    void secondsAndSeedsBothLimitABatch() throws UsageException {
        Arguments line = parse("--seconds", "60", "--seeds=5", "--from", "0xff", "--threads", "3");
        assertThat(line.mode()).isEqualTo(Arguments.Mode.BATCH);
        assertThat(line.seconds()).isEqualTo(60);
        assertThat(line.seeds()).isEqualTo(5);
        assertThat(line.from()).isEqualTo(255);
        assertThat(line.threads()).isEqualTo(3);
    }

    @Test
    void aSeedIsReadInDecimalAndInHexadecimal() throws UsageException {
        assertThat(parse("--seed", "4711").seed()).isEqualTo(4711);
        assertThat(parse("--seed", "0xffffffffffffffff").seed()).isEqualTo(-1);
    }

    @Test
    void mutantsTakesNamesUpToTheNextFlag() throws UsageException {
        Arguments line = parse("--mutants", "M01", "E04", "--threads", "1");
        assertThat(line.mode()).isEqualTo(Arguments.Mode.MUTANTS);
        assertThat(line.mutants()).containsExactly("M01", "E04");
        assertThat(parse("--mutants").mutants()).isEmpty();
    }

    @Test
    void aShareIsAPartOfTheMutants() throws UsageException {
        Arguments line = parse("--mutants", "--share", "2/7");
        assertThat(line.share()).isEqualTo(2);
        assertThat(line.shares()).isEqualTo(7);
        assertRefused("between 1 and N", "--mutants", "--share", "8/7");
        assertRefused("K/N", "--mutants", "--share", "7");
    }

    @Test
    void invalidArgumentsAreRefusedWithAReason() {
        assertRefused("use one of --seconds");
        assertRefused("'--sedes'", "--sedes", "5");
        assertRefused("Missing required parameter for option '--seconds'", "--seconds");
        assertRefused("is '0'", "--seconds", "0");
        assertRefused("is 'many'", "--seeds", "many");
        assertRefused("such as 4711 or 0x1f3a", "--seed", "abc");
        assertRefused("cannot be used together", "--seed", "1", "--exhaustive");
        assertRefused("--trace needs --seed", "--seeds", "3", "--trace");
        assertRefused("--faults needs --seed", "--seeds", "3", "--faults", "f");
        assertRefused("--seed runs one seed", "--seed", "3", "--seconds", "4");
        assertRefused("--share needs --mutants", "--seeds", "3", "--share", "1/2");
    }

    private record Ended(int status, String out, String err) {}

    private static Ended run(String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = new Main(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8))
                .run(List.of(arguments));
        return new Ended(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    @Test
    void anInvalidCommandLineEndsWithStatus64AndAMessageOnStandardError() {
        Ended ended = run("--frobnicate");
        assertThat(ended.status()).isEqualTo(64);
        assertThat(ended.out()).isEmpty();
        assertThat(ended.err()).contains("--frobnicate").contains("--help");
    }

    @Test
    void anUnknownKnobOrMutantOrFileIsAWrongCommandLine() {
        assertThat(run("--seed", "1", "--knobs", "colour=red").err()).contains("is not a knob");
        assertThat(run("--mutants", "M99").err()).contains("'M99' is not a mutant");
        assertThat(run("--seed", "1", "--faults", "no/such/file").err()).contains("cannot be read");
    }

    @Test
    void helpShowsExamplesAndSucceeds() {
        Ended ended = run("--help");
        assertThat(ended.status()).isZero();
        assertThat(ended.out()).contains("Examples:").contains("--mutants");
    }
}
