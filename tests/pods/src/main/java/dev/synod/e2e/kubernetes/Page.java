package dev.synod.e2e.kubernetes;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** A page of the documentation whose commands a scenario runs. */
public final class Page {
    private final String text;

    /** Reads the page. */
    public Page(Path file) {
        try {
            text = Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * The first block of commands after a text, one per line and without comments. On the page they use the
     * folder of a release; here they use the same files in the source tree.
     */
    public List<String> commandsAfter(String beginning) {
        String part = text.substring(text.indexOf("```sh\n", text.indexOf("\n" + beginning)));
        return part.substring(0, part.indexOf("\n```\n")).lines().skip(1)
                .map(line -> line.replaceFirst(" +# .*", "").replace(" synod-0.12.0.tgz ", " charts/synod ")
                        .replace(" examples/", " deploy/examples/"))
                .toList();
    }

    /** The blocks of commands between a heading and the next one, each as a script. */
    public List<String> scriptsUnder(String heading) {
        String section = text.substring(text.indexOf("\n" + heading + "\n") + 1).split("\n##+ ", 2)[0];
        return Pattern.compile("(?s)```sh\n(.*?)\n *```").matcher(section).results()
                .map(block -> block.group(1).stripIndent()).toList();
    }

    /** All blocks of YAML. */
    public List<String> manifests() {
        return Pattern.compile("(?s)```yaml\n(.*?)```").matcher(text).results().map(block -> block.group(1))
                .toList();
    }
}
