package dev.synod.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The two parts of a documentation page that contain the results. */
final class Document {
    static final String BEGIN_SUMMARY = "<!-- summary: bench/run --write-docs -->\n";
    static final String BEGIN = "<!-- figures: bench/run --write-docs -->\n";
    static final String END = "<!-- end of figures -->\n";

    private Document() {}

    /** Replaces the results in a page. */
    static void replaceFigures(Path page, String summary, String figures) throws IOException {
        String text = replaced(Files.readString(page), BEGIN_SUMMARY, summary, page);
        Files.writeString(page, replaced(text, BEGIN, figures, page));
    }

    static String replaced(String text, String mark, String figures, Path page) throws IOException {
        int begin = text.indexOf(mark);
        int end = text.indexOf(END, begin);
        if (begin < 0 || end < begin) {
            throw new IOException(page + " has no place for results, which is between the lines '"
                    + mark.strip() + "' and '" + END.strip() + "'");
        }
        return text.substring(0, begin + mark.length()) + figures + text.substring(end);
    }
}
