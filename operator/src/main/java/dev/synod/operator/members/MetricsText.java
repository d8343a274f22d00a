package dev.synod.operator.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Joins the metrics of members into one text, with the labels that Prometheus gives to the pods of members.
 * The owner of a cluster chooses its image, so each line is checked: an invalid one would fail the scrape for
 * all clusters, and a label could claim another cluster. Thread-safe.
 */
final class MetricsText {
    /** A member names at most 500 jobs, 500 groups and 500 stuck holds, each with a few series. */
    static final int LINES_MAX = 20_000;

    private static final int COMMENTS_MAX = 200;
    private static final String NAME = "synod_[a-z0-9_]{1,100}+";
    private static final Pattern COMMENT = Pattern.compile(
            "(# HELP %1$s) [ -\\[\\]-~]{1,300}+|(# TYPE %1$s) (?:gauge|counter|histogram)".formatted(NAME));
    private static final Pattern SAMPLE = Pattern.compile(
            "(%s)(?:\\{(.+)})? (-?\\d{1,20}+(?:\\.\\d{1,20}+)?+(?:E-?\\d{1,2}+)?+|NaN)".formatted(NAME));
    private static final Pattern LABEL =
            Pattern.compile("([a-z][a-z_]*+)=\"(?:[^\"\\\\\\x00]|\\\\[\\\\\"n])*+\"(?:,(?!$)|$)");
    private static final Pattern RESERVED = Pattern.compile("namespace|pod|job|instance|synod_dev_.*");

    private final Writer out;
    /** The metrics whose help or type was written, because each may appear only once. */
    private final Set<String> described = new HashSet<>();

    MetricsText(Writer out) {
        this.out = out;
    }

    /** Writes the valid lines of a member. */
    synchronized void add(Names names, Slot slot, ByteString text) throws IOException {
        String own = "{namespace=\"%s\",pod=\"%s\",synod_dev_cluster=\"%s\",synod_dev_set=\"%s\"".formatted(
                names.namespace(), names.pod(slot), names.cluster(),
                slot.set() == PodSet.VOTERS ? "voter" : "observer");
        var lines = new BufferedReader(new InputStreamReader(text.newInput(), UTF_8));
        int count = 0;
        for (String line = lines.readLine(); line != null && count++ < LINES_MAX; line = lines.readLine()) {
            Matcher sample = SAMPLE.matcher(line);
            if (sample.matches()) {
                String labels = sample.group(2);
                if (labels == null || areValid(labels)) {
                    out.write(sample.group(1) + own + (labels == null ? "" : "," + labels) + "} "
                            + sample.group(3) + "\n");
                }
            } else if (isNewComment(line)) {
                out.write(line + "\n");
            }
        }
    }

    /** Writes a comment for a person who looks for the series of a member. */
    synchronized void addMissing(Names names, Slot slot, String reason) throws IOException {
        out.write("# missing %s/%s: %s\n".formatted(names.namespace(), names.pod(slot), reason));
    }

    private boolean isNewComment(String line) {
        Matcher comment = COMMENT.matcher(line);
        return comment.matches() && described.size() < COMMENTS_MAX
                && described.add(comment.group(comment.group(1) == null ? 2 : 1));
    }

    private static boolean areValid(String labels) {
        Set<String> seen = new HashSet<>();
        Matcher label = LABEL.matcher(labels);
        for (int start = 0; start < labels.length(); start = label.end()) {
            if (!label.region(start, labels.length()).lookingAt() || !seen.add(label.group(1))
                    || RESERVED.matcher(label.group(1)).matches()) {
                return false;
            }
        }
        return true;
    }
}
