package dev.synod.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Rules for source files that the formatter does not enforce. */
final class SourceTreeTest {

    private static final int LINES_MAX = 600;
    /** Each of these files is one algorithm, which would be harder to check in several pieces. */
    private static final List<String> MAY_BE_LONGER = List.of("member/tree/TreeClients.java");
    private static final int COLUMNS_MAX = 110;

    private static final List<String> FOLDERS =
            List.of("bench", "clients", "crds", "operator", "sidecar", "tests");

    // Spelled apart, so that this file does not find itself.
    private static final Pattern UNFINISHED = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b");

    /** A comment, a text block, a character or a string. Group 1 is a plus sign between two strings. */
    static final Pattern STRING = Pattern.compile("""
            //.*|/\\*(?s:.*?)\\*/|\"""(?s:.*?)(?<!\\\\)\"""|'(?:[^'\\\\]|\\\\.)+'|\
            "[^"\\\\\\n]*+(?:\\\\.[^"\\\\\\n]*+)*+"(\\s*\\+\\s*(?="))?""");

    @Test
    void onlyNamedFilesHaveMoreThan600Lines() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : javaFiles()) {
            int lines = Files.readAllLines(file).size();
            if (lines > LINES_MAX && MAY_BE_LONGER.stream().noneMatch(file::endsWith)) {
                found.add(file + " has " + lines + " lines, more than " + LINES_MAX);
            }
        }
        assertThat(found).as("split these files by job, or name them in MAY_BE_LONGER").isEmpty();
    }

    @Test
    void aLineFitsItsColumnsAndNothingIsLeftForLater() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : javaFiles()) {
            List<String> lines = Files.readAllLines(file);
            for (int i = 0; i < lines.size(); i++) {
                String line = lines.get(i);
                int columns = line.codePointCount(0, line.length());
                if (columns > COLUMNS_MAX) {
                    found.add(
                            file + ":" + (i + 1) + " has " + columns + " columns, more than " + COLUMNS_MAX);
                }
                if (UNFINISHED.matcher(line).find()) {
                    found.add(file + ":" + (i + 1) + " leaves something for later: " + line.strip());
                }
            }
        }
        assertThat(found).isEmpty();
    }

    @Test
    void aMessageIsOneStringSoThatASearchFindsIt() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : javaFiles()) {
            if (!file.toString().contains("/src/main/")) {
                continue;
            }
            String text = Files.readString(file);
            STRING.matcher(text).results().filter(string -> string.group(1) != null).forEach(string -> found
                    .add(file + ":" + text.substring(0, string.end()).lines().count() + " joins strings"));
        }
        assertThat(found).as("use a text block with \\ at the ends of its lines").isEmpty();
    }

    @Test
    void everyFolderOfMainSourcesSaysWhatItIsFor() throws IOException {
        assertThat(javaFiles())
                .filteredOn(file -> file.toString().contains("/src/main/"))
                .allSatisfy(file -> assertThat(file.resolveSibling("package-info.java")).exists());
    }

    static List<Path> javaFiles() throws IOException {
        Path tree = Repository.root();
        List<Path> files = new ArrayList<>();
        for (String folder : FOLDERS) {
            List<Path> found = sources(tree.resolve(folder));
            assertThat(found).as("Java sources of %s in %s", folder, tree.toAbsolutePath()).isNotEmpty();
            files.addAll(found);
        }
        return files;
    }

    /** The Java sources in a folder, without generated ones. */
    static List<Path> sources(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(file -> file.toString().endsWith(".java"))
                    .filter(file -> !file.toString().contains("/target/"))
                    .sorted()
                    .toList();
        }
    }
}
