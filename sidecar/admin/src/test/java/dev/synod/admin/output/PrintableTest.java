package dev.synod.admin.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

final class PrintableTest {
    /**
     * Clears the screen with a 7-bit and an 8-bit sequence, changes the text direction, and begins another
     * line.
     */
    private static final String HOSTILE = "a\033[2Jb\u009B2Jc\u202Ed\u2066e\nf\tgrüße 值 👩‍💻";

    private static String printed(boolean terminal, Format format, boolean oneOfMany) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        OutputOption option = new OutputOption();
        option.format = format;
        option.command = CommandSpec.create();
        new CommandLine(option.command).setOut(new Output(bytes, StandardCharsets.UTF_8, terminal));
        Tree tree = new Tree().with("value", HOSTILE);
        if (oneOfMany) {
            option.printOne(tree, () -> HOSTILE);
        } else {
            option.print(tree, () -> new Table("value", "next").row(HOSTILE, "x").toString());
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    @Test
    void aTerminalGetsNoControlCharacters() {
        for (Format format : Format.values()) {
            for (boolean oneOfMany : new boolean[] {false, true}) {
                assertThat(printed(true, format, oneOfMany)).as("%s", format)
                        .doesNotContain("\033", "\u009B", "\u202E", "\u2066").contains("grüße 值 👩‍💻");
            }
        }
        assertThat(printed(true, Format.TABLE, true)).isEqualTo("a?[2Jb?2Jc?d?e?f\tgrüße 值 👩‍💻\n");
    }

    @Test
    void jsonOnATerminalHasTheSameMeaning() {
        String json = printed(true, Format.JSON, false);
        assertThat(JsonParser.parseString(json).getAsJsonObject().get("value").getAsString())
                .isEqualTo(HOSTILE);
    }

    @Test
    void aProgramGetsEveryCharacterUnchanged() {
        assertThat(printed(false, Format.TABLE, true)).isEqualTo(HOSTILE + "\n");
        assertThat(printed(false, Format.JSON, true))
                .isEqualTo(Format.JSON.ofMany(Map.of("value", HOSTILE), () -> ""));
    }

    @Test
    void onlyTheColoursOfSynodctlRemain() {
        assertThat(Printable.colouredLine("\033[31m! \033[0ma\033[8mb\033[2J\n\033[1mc"))
                .isEqualTo("\033[31m! \033[0ma?[8mb?[2J?\033[1mc");
    }

    @Test
    void aCarriageReturnMayEndALineButNotOverwriteIt() {
        assertThat(Printable.text("a\r\nb\rc\n")).isEqualTo("a\r\nb?c\n");
    }

    @Test
    void aTableKeepsItsColumns() {
        String[] lines = printed(true, Format.TABLE, false).split("\n", -1);
        assertThat(lines[1].indexOf(" x")).isEqualTo(lines[0].indexOf(" NEXT"));
    }
}
