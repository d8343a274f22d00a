package dev.synod.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The part of a documentation page that contains the summary of the results. */
final class Document {
    static final String BEGIN = "<!-- summary: bench/run --write-docs -->\n";
    static final String END = "<!-- end of figures -->\n";

    private Document() {}

    static void replaceSummary(Path page, String summary) throws IOException {
        Files.writeString(page, replaced(Files.readString(page), summary, page));
    }

    static String replaced(String text, String summary, Path page) throws IOException {
        int begin = text.indexOf(BEGIN);
        int end = text.indexOf(END, begin);
        if (begin < 0 || end < begin) {
            throw new IOException(page + " has no place for results, which is between the lines '"
                    + BEGIN.strip() + "' and '" + END.strip() + "'");
        }
        return text.substring(0, begin + BEGIN.length()) + summary + text.substring(end);
    }
}
