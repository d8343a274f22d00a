package dev.synod.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Fills the paragraphs of Javadoc and of line comments to 110 columns. Run it in the root of the repository,
 * with Java 17 or later: it needs no build.
 *
 * <pre>
 * java tests/rules/src/test/java/dev/synod/architecture/CommentFiller.java [FOLDER|FILE...]
 * </pre>
 *
 * <p>List items and block tags are filled as paragraphs of their own. Preformatted text, tables, snippets and
 * aligned text stay as they are, and so does everything between {@code spotless:off} and {@code spotless:on}.
 * The result depends on the text alone, and a second run changes nothing. The formatter of Spotless cannot do
 * this job, because it removes the indentation of lists in comments.
 */
final class CommentFiller {
    private static final int COLUMNS_MAX = 110;
    private static final int TAG_COLUMNS_MAX = 40;
    private static final List<String> FOLDERS =
            List.of("bench", "clients", "crds", "operator", "sidecar", "tests");

    private static final Pattern ONE_LINE = Pattern.compile("( *)/\\*\\* (.*) \\*/");
    private static final Pattern IN_JAVADOC = Pattern.compile(" *\\*( .*|)");
    private static final Pattern LINE_COMMENT = Pattern.compile("( *)//( .*|)");
    /** Text that ends the paragraph above it and begins a new one. */
    private static final Pattern BEGINS = Pattern.compile("@[a-z].*|</?(p|[oud]l|li|d[td]|h[1-6])>.*");
    /** Tags that stay on a separate line. */
    private static final Pattern ALONE = Pattern.compile("(</?([oud]l|p)>)+|.*<br>");
    private static final Pattern KEPT_FROM = Pattern.compile(".*(<pre>|<table|\\{@snippet).*");
    private static final Pattern KEPT_TO = Pattern.compile(".*(</pre>|</table>)|}");
    private static final Pattern BULLET = Pattern.compile("([-*•]|\\d+[.)])( .*|)");
    private static final Pattern ALIGNED = Pattern
            .compile("\\S.*  .*|.*----.*|(spotless|language|noinspection).*");

    private final List<String> filled = new ArrayList<>();
    /** The paragraph that is being read, without indentation and comment signs. */
    private final List<String> paragraph = new ArrayList<>();

    private CommentFiller() {}

    public static void main(String[] arguments) throws IOException {
        for (String place : arguments.length == 0 ? FOLDERS : List.of(arguments)) {
            for (Path file : sources(Path.of(place))) {
                String text = Files.readString(file);
                String filled = fill(text);
                if (!filled.equals(text)) {
                    Files.writeString(file, filled);
                    System.out.println(file);
                }
            }
        }
    }

    /** The Java sources in a folder, without generated ones; or the one file. */
    static List<Path> sources(Path place) throws IOException {
        try (Stream<Path> all = Files.walk(place)) {
            return all.filter(file -> file.toString().endsWith(".java"))
                    .filter(file -> !file.toString().contains("/target/"))
                    .sorted()
                    .toList();
        }
    }

    static String fill(String source) {
        CommentFiller filler = new CommentFiller();
        filler.read(source.lines().toList());
        return String.join("\n", filler.filled) + "\n";
    }

    private void read(List<String> lines) {
        boolean off = false;
        boolean inTextBlock = false;
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Matcher comment = LINE_COMMENT.matcher(line);
            off = line.contains("// spotless:off") || off && !line.contains("// spotless:on");
            if (off || inTextBlock) {
                filled.add(line);
                inTextBlock ^= togglesTextBlock(line);
            } else if (line.strip().equals("/**")) {
                i = javadoc(lines, i);
            } else if (ONE_LINE.matcher(line).matches()) {
                oneLine(line);
            } else if (comment.matches()) {
                i = lineComments(lines, i, comment.group(1) + "// ");
            } else {
                filled.add(line);
                inTextBlock = togglesTextBlock(line);
            }
        }
    }

    private static boolean togglesTextBlock(String line) {
        return line.split("\"\"\"", -1).length % 2 == 0;
    }

    /** Returns the last line of the comment that begins at {@code first}. */
    private int javadoc(List<String> lines, int first) {
        String prefix = " ".repeat(lines.get(first).indexOf('/')) + " * ";
        filled.add(lines.get(first));
        boolean kept = false;
        int i = first + 1;
        for (; !lines.get(i).strip().equals("*/"); i++) {
            String line = lines.get(i);
            String text = line.replaceFirst("^ *\\* ?", "");
            if (!kept && KEPT_FROM.matcher(text).matches()) {
                flush(prefix);
                kept = true;
            }
            if (kept || !IN_JAVADOC.matcher(line).matches()) {
                flush(prefix);
                filled.add(line);
                kept &= !KEPT_TO.matcher(text).matches();
                continue;
            }
            if (text.isBlank() || BEGINS.matcher(text.strip()).matches()) {
                flush(prefix);
            }
            if (text.isBlank()) {
                filled.add(line);
            } else {
                paragraph.add(text);
                if (ALONE.matcher(text.strip()).matches()) {
                    flush(prefix);
                }
            }
        }
        flush(prefix);
        filled.add(lines.get(i));
        return i;
    }

    private void oneLine(String line) {
        Matcher text = ONE_LINE.matcher(line);
        if (columns(line) <= COLUMNS_MAX || !text.matches()) {
            filled.add(line);
            return;
        }
        filled.add(text.group(1) + "/**");
        paragraph.add(text.group(2));
        flush(text.group(1) + " * ");
        filled.add(text.group(1) + " */");
    }

    private int lineComments(List<String> lines, int first, String prefix) {
        int column = prefix.indexOf('/');
        boolean continued = first > 0 && lines.get(first - 1).indexOf("//") == column;
        int i = first;
        for (; i < lines.size(); i++) {
            Matcher comment = LINE_COMMENT.matcher(lines.get(i));
            if (!comment.matches() || comment.group(1).length() != column) {
                break;
            }
            String text = comment.group(2);
            if (continued || text.isBlank()) {
                flush(prefix);
                filled.add(lines.get(i));
            } else {
                paragraph.add(text.substring(1));
            }
        }
        flush(prefix);
        return i - 1;
    }

    private void flush(String prefix) {
        if (paragraph.isEmpty()) {
            return;
        }
        if (aligned()) {
            paragraph.forEach(text -> filled.add(prefix + text));
        } else {
            String start = paragraph.get(0);
            String indent = " ".repeat(start.length() - start.stripLeading().length());
            String following = start.startsWith("@") ? "    " : indent;
            StringBuilder line = new StringBuilder(prefix).append(indent);
            int empty = line.length();
            for (String word : words(String.join(" ", paragraph))) {
                if (line.length() > empty && columns(line) + 1 + columns(word) > COLUMNS_MAX) {
                    filled.add(line.toString());
                    line = new StringBuilder(prefix).append(following);
                    empty = line.length();
                }
                line.append(line.length() > empty ? " " : "").append(word);
            }
            filled.add(line.toString());
        }
        paragraph.clear();
    }

    /** Whether the lines of the paragraph mean something: columns, a list, an indented line. */
    private boolean aligned() {
        String above = ":";
        for (String text : paragraph) {
            String stripped = text.strip();
            boolean item = BULLET.matcher(stripped).matches() && above.endsWith(":");
            boolean indented = text.startsWith(" ") && !BEGINS.matcher(paragraph.get(0).strip()).matches();
            if (item || indented || ALIGNED.matcher(stripped).matches()) {
                return true;
            }
            above = stripped;
        }
        return false;
    }

    /**
     * Splits a text into parts that may begin a line. A word that would become a block tag or the start of a
     * list there stays with the word before it.
     */
    private static List<String> words(String text) {
        List<String> words = new ArrayList<>();
        for (String word : text.strip().split("\\s+", -1)) {
            int last = words.size() - 1;
            boolean joined = last >= 0 && (inTag(words.get(last)) || word.startsWith("@")
                    || BEGINS.matcher(word).matches() || BULLET.matcher(word).matches());
            if (joined) {
                words.set(last, words.get(last) + " " + word);
            } else {
                words.add(word);
            }
        }
        return words;
    }

    /** Whether an inline tag is open, which is kept on one line unless it is long. */
    private static boolean inTag(String word) {
        int tag = word.lastIndexOf("{@");
        return tag >= 0 && word.indexOf('}', tag) < 0
                && (word.length() - tag <= TAG_COLUMNS_MAX || word.indexOf(' ', tag) < 0);
    }

    private static int columns(CharSequence text) {
        return text.toString().codePointCount(0, text.length());
    }
}
