package dev.synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code lib/caller.sh} of the folder distribution, which prepares the environment for Java. */
@Tag("slow")
final class CallerTest {
    private static final Path CALLER = Repository.path("sidecar/image/folder/lib/caller.sh");

    private static String after(String script, Map<String, String> environment)
            throws IOException, InterruptedException {
        ProcessBuilder shell =
                new ProcessBuilder(List.of("sh", "-euc", ". \"$0\"; " + script, CALLER.toString()));
        shell.environment().keySet().removeIf(name -> name.startsWith("LC_") || name.equals("LANG"));
        shell.environment().putAll(environment);
        Process process = shell.redirectErrorStream(true).start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(text).isZero();
        return text.strip();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "C", "POSIX", "xx_XX.UTF-8"})
    void javaGetsAUtf8LocaleForEveryLocaleOfTheCaller(String locale) throws Exception {
        assertThat(after("locale charmap", Map.of("LC_ALL", locale))).isEqualTo("UTF-8");
        assertThat(after("locale charmap", Map.of("LANG", locale))).isEqualTo("UTF-8");
    }

    @Test
    void theLocaleOfTheCallerIsAlsoPassedOn() throws Exception {
        assertThat(after("echo \"$locale\"", Map.of("LC_ALL", "C"))).isEqualTo("-Dsynod.caller.locale==C");
        assertThat(after("echo \"$locale\"", Map.of())).isEqualTo("-Dsynod.caller.locale=");
    }

    @Test
    void anArgumentWithInvalidEncodingIsRejected() throws Exception {
        String java = "'%s/bin/java' -cp '%s' %s".formatted(System.getProperty("java.home"),
                System.getProperty("java.class.path"), Main.class.getName());
        String script = java + " kv put key \"$(printf 'x\\377')\" --endpoint 127.0.0.1:1 || echo $?";
        assertThat(after(script, Map.of())).contains("not valid UTF-8 text", "standard input")
                .endsWith("64");
    }

    @Test
    void aClosedStandardInputIsNotReplacedByAnotherFile() throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-euc",
                "exec <&-; . \"$0\"; exec 3</dev/zero; if head -c 1 2>&1 | grep -q .; then echo failed; fi",
                CALLER.toString());
        Process process = shell.redirectErrorStream(true).start();
        String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(text.strip()).isEqualTo("failed");
    }
}
