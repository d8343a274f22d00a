package dev.synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ParseResult;

/** The options of a command may stand before its name, as with etcdctl and kubectl. */
final class CommandFirstTest {
    /** The command that a line runs, with the values of its options and arguments. */
    private static String meaning(String line) {
        ParseResult parsed = Main.commandLine().parseArgs(line.split(" ")).asCommandLineList().getLast()
                .getParseResult();
        StringBuilder text = new StringBuilder(parsed.commandSpec().qualifiedName());
        parsed.matchedOptionsSet().stream()
                .map(option -> ' ' + option.longestName() + '=' + option.getValue())
                .sorted().forEach(text::append);
        parsed.matchedPositionals().forEach(each -> text.append(' ').append(each.<Object>getValue()));
        return text.toString();
    }

    @ParameterizedTest
    @CsvSource({
        "--endpoint x kv get a,                        kv get --endpoint x a",
        "kv --endpoint x get a,                        kv get --endpoint x a",
        "--endpoint=x kv -n team get a --stale,        kv get -n team a --stale --endpoint x",
        "-ojson --admin a:1 status,                    status --admin a:1 -o json",
        "--timeout 9s lock --ttl 8s run a -- ls -l,    lock run a --ttl 8s --timeout 9s -- ls -l",
        "lock --endpoint x --reason r break a,         lock break a --endpoint x --reason r",
        "--endpoint lock lock list,                    lock list --endpoint lock",
        "--endpoint x lock run a --wait 5s -- true,    lock run a --wait 5s --endpoint x -- true",
        "--endpoint x election show a,                 election show a --endpoint x",
        "--help kv get,                                kv get --help",
        "kv -h get,                                    kv get --help"})
    void anOptionBeforeTheCommandMeansTheSameAsAfterIt(String before, String after) {
        assertThat(meaning(before)).isEqualTo(meaning(after));
    }

    @Test
    void anOptionThatOnlyTheGroupHasStaysWithIt() {
        assertThat(Run.of("--version", "status").out()).startsWith("synodctl ").hasLineCount(1);
    }

    @Test
    void wordsBehindTheDashesStayInPlace() {
        assertThat(meaning("lock run a -- kv --endpoint x get")).endsWith("[kv, --endpoint, x, get]");
    }
}
