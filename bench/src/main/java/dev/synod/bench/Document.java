package dev.synod.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The parts of a documentation page that contain results. */
enum Document {
    SUMMARY("<!-- summary: bench/run --write-docs -->\n"),
    OUTAGES("<!-- summary: bench/run --scenario killed,stopped --write-docs -->\n"),
    CLOUD("<!-- summary: bench/run --cloud --write-docs -->\n"),
    COLD("<!-- summary: bench/run --cold --write-docs -->\n"),
    LEASE("<!-- summary: bench/run --lease --write-docs -->\n"),
    GROUPS("<!-- summary: bench/run --groups --write-docs -->\n"),
    FLEET("<!-- summary: bench/run --fleet --write-docs -->\n"),
    SLOW("<!-- summary: bench/run --slow --write-docs -->\n");

    static final String END = "<!-- end of figures -->\n";

    final String firstLine;

    Document(String firstLine) {
        this.firstLine = firstLine;
    }

    void replace(Path page, String summary) throws IOException {
        Files.writeString(page, replaced(Files.readString(page), summary, page));
    }

    String replaced(String text, String summary, Path page) throws IOException {
        int begin = text.indexOf(firstLine);
        int end = text.indexOf(END, begin);
        if (begin < 0 || end < begin) {
            throw new IOException(page + " has no place for results, which is between the lines '"
                    + firstLine.strip() + "' and '" + END.strip() + "'");
        }
        return text.substring(0, begin + firstLine.length()) + summary + text.substring(end);
    }
}
