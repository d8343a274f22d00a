package dev.synod.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** All links between pages work, and all pages exist that messages, scripts and comments name. */
final class PagesTest {

    private static final Path TREE = Repository.root();
    private static final Set<String> NO_SOURCES = Set.of(".git", "target", "node_modules");
    private static final int FILE_BYTES_MAX = 1 << 20;

    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern ELSEWHERE = Pattern.compile("[a-z]+:.*");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+?) *$");
    private static final Pattern NAMED_PAGE = Pattern.compile("\\bdocs/[\\w/-]+\\.md(#[\\w-]+)?");

    @Test
    void everyRelativeLinkOfAPageLeadsToAFileAndAHeading() throws IOException {
        List<String> broken = new ArrayList<>();
        int links = 0;
        for (Path page : files()) {
            if (!page.toString().endsWith(".md")) {
                continue;
            }
            Matcher link = LINK.matcher(FENCED.matcher(Files.readString(page)).replaceAll(""));
            while (link.find()) {
                String target = link.group(1);
                if (!ELSEWHERE.matcher(target).matches()) {
                    links++;
                    if (!leadsSomewhere(page, target)) {
                        broken.add(TREE.relativize(page) + " links to " + target);
                    }
                }
            }
        }
        assertThat(links).as("relative links of all pages").isGreaterThan(100);
        assertThat(broken).isEmpty();
    }

    @Test
    void everyPageThatATextNamesExists() throws IOException {
        List<String> broken = new ArrayList<>();
        for (Path file : files()) {
            Matcher named = NAMED_PAGE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            while (named.find()) {
                if (!leadsSomewhere(TREE.resolve("README.md"), named.group())) {
                    broken.add(TREE.relativize(file) + " names " + named.group());
                }
            }
        }
        assertThat(broken).isEmpty();
    }

    /**
     * After an installation from a registry, the nodes neither have nor pull such an image. Commands that
     * build it first are exempt.
     */
    @Test
    void noCommandOfTheManualNamesAnImageWithoutItsRegistry() throws IOException {
        Pattern image = Pattern.compile("(?<![\\w/])synod/(sidecar|operator):\\d");
        for (Path page : files()) {
            if (page.startsWith(TREE.resolve("docs/use")) || page.startsWith(TREE.resolve("docs/operate"))) {
                assertThat(FENCED.matcher(Files.readString(page)).results().map(MatchResult::group))
                        .filteredOn(commands -> !commands.contains("docker build --target"))
                        .as("commands in %s", TREE.relativize(page))
                        .noneMatch(image.asPredicate());
            }
        }
    }

    /** The files replace only the placeholders for the reader's image and programs. */
    @Test
    void theReadmeLinksToAFileWithTheLinesOfEachManifest() throws IOException {
        String readme = Files.readString(TREE.resolve("README.md"));
        List<String> manifests = matchesOf("(?s)```yaml\n(.*?)```", readme);
        List<String> files = matchesOf("\\((deploy/examples/readme/[\\w.-]+)\\)", readme);

        assertThat(files).isNotEmpty().hasSameSizeAs(manifests);
        for (int i = 0; i < files.size(); i++) {
            List<String> lines = manifests.get(i).lines()
                    .filter(line -> !line.contains("example.com") && !line.contains("./")).toList();
            assertThat(Files.readAllLines(TREE.resolve(files.get(i)))).as(files.get(i))
                    .containsSubsequence(lines).noneMatch(line -> line.contains("example.com"));
        }
    }

    private static List<String> matchesOf(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static boolean leadsSomewhere(Path page, String target) throws IOException {
        int hash = target.indexOf('#');
        String path = hash < 0 ? target : target.substring(0, hash);
        Path file = path.isEmpty() ? page : page.resolveSibling(path).normalize();
        return Files.exists(file) && (hash < 0 || anchors(file).contains(target.substring(hash + 1)));
    }

    /** The anchors that GitHub gives to the headings of a page. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        Matcher heading = HEADING.matcher(FENCED.matcher(Files.readString(page)).replaceAll(""));
        while (heading.find()) {
            String text = LINK.matcher(heading.group(1)).replaceAll("]").toLowerCase(Locale.ROOT);
            String anchor = text.replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
            String unique = anchor;
            for (int i = 1; !anchors.add(unique); i++) {
                unique = anchor + "-" + i;
            }
        }
        return anchors;
    }

    private static List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(TREE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                return NO_SOURCES.contains(String.valueOf(folder.getFileName()))
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (attributes.isRegularFile() && attributes.size() <= FILE_BYTES_MAX) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }
}
