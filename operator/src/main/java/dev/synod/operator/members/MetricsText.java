package dev.synod.operator.members;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Joins the metrics of members into one text, with the labels that Prometheus gives to the pods of members.
 * The owner of a cluster chooses its image, so each line is checked: an invalid one would fail the scrape for
 * all clusters, and a label could claim another cluster. Thread-safe.
 */
final class MetricsText {
    /** A member names at most 500 jobs, 500 groups and 500 stuck holds, each with a few series. */
    static final int LINES_MAX = 20_000;

    private static final int COMMENTS_MAX = 200;
    /** More than the name of a metric and its entries in maps take. */
    private static final int FAMILY_BYTES = 256;
    private static final Pattern HISTOGRAM_PART = Pattern.compile("_(bucket|sum|count)$");
    private static final String NAME = "synod_[a-z0-9_]{1,100}+";
    private static final Pattern COMMENT = Pattern.compile(
            "(# HELP %1$s) [ -\\[\\]-~]{1,300}+|(# TYPE %1$s) (?:gauge|counter|histogram)".formatted(NAME));
    private static final Pattern SAMPLE = Pattern.compile(
            "(%s)(?:\\{(.+)})? (-?\\d{1,20}+(?:\\.\\d{1,20}+)?+(?:E-?\\d{1,2}+)?+|NaN)".formatted(NAME));
    private static final Pattern LABEL =
            Pattern.compile("([a-z][a-z_]*+)=\"(?:[^\"\\\\\\x00]|\\\\[\\\\\"n])*+\"(?:,(?!$)|$)");
    private static final Pattern RESERVED = Pattern.compile("namespace|pod|job|instance|synod_dev_.*");

    /**
     * The samples of one member.
     *
     * @param families the compressed lines of each metric
     */
    private record Part(Names names, Slot slot, Map<String, byte[]> families, long bytes) {}

    private final long bytesMax;
    private final PriorityQueue<Part> largestFirst =
            new PriorityQueue<>(Comparator.comparingLong(Part::bytes).reversed());
    private long bytes;
    /** The lines with a help or a type by their first three words, because each may appear only once. */
    private final Map<String, String> comments = new HashMap<>();
    private final List<String> missing = new ArrayList<>();

    /** @param bytesMax the memory for samples. Beyond it, the members with the most are left out */
    MetricsText(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Keeps the valid lines of a member. */
    synchronized void add(Names names, Slot slot, ByteString text) throws IOException {
        Map<String, byte[]> families = new HashMap<>();
        long size = 0;
        for (var family : samplesIn(text).entrySet()) {
            var compressed = new ByteArrayOutputStream();
            try (var lines = new OutputStreamWriter(new DeflaterOutputStream(compressed), UTF_8)) {
                lines.append(family.getValue());
            }
            families.put(family.getKey(), compressed.toByteArray());
            size += compressed.size() + FAMILY_BYTES;
        }
        largestFirst.add(new Part(names, slot, families, size));
        bytes += size;
        while (bytes > bytesMax) {
            Part largest = largestFirst.remove();
            bytes -= largest.bytes;
            addMissing(largest.names, largest.slot, "the scrape is too large");
        }
    }

    /** Each line has the name, a space, and the rest of the sample after the labels of its pod. */
    private Map<String, StringBuilder> samplesIn(ByteString text) throws IOException {
        Map<String, StringBuilder> families = new HashMap<>();
        var lines = new BufferedReader(new InputStreamReader(text.newInput(), UTF_8));
        int count = 0;
        for (String line = lines.readLine(); line != null && count++ < LINES_MAX; line = lines.readLine()) {
            Matcher sample = SAMPLE.matcher(line);
            Matcher comment = COMMENT.matcher(line);
            if (sample.matches() && (sample.group(2) == null || areValid(sample.group(2)))) {
                families.computeIfAbsent(familyOf(sample.group(1)), _ -> new StringBuilder())
                        .append(sample.group(1))
                        .append(sample.group(2) == null ? " " : " ," + sample.group(2))
                        .append("} ").append(sample.group(3)).append('\n');
            } else if (comment.matches() && comments.size() < COMMENTS_MAX) {
                comments.putIfAbsent(comment.group(comment.group(1) == null ? 2 : 1), line);
            }
        }
        return families;
    }

    private String familyOf(String sample) {
        String whole = HISTOGRAM_PART.matcher(sample).replaceFirst("");
        return comments.getOrDefault("# TYPE " + whole, "").endsWith(" histogram") ? whole : sample;
    }

    /** Adds a comment for a person who looks for the series of a member. */
    synchronized void addMissing(Names names, Slot slot, String reason) {
        missing.add("# missing %s/%s: %s\n".formatted(names.namespace(), names.pod(slot), reason));
    }

    /** Writes all lines of each metric together, as the format requires. */
    synchronized void writeTo(Writer out) throws IOException {
        for (String line : missing) {
            out.write(line);
        }
        Map<String, List<Part>> families = new TreeMap<>();
        largestFirst.forEach(part -> part.families.keySet()
                .forEach(name -> families.computeIfAbsent(name, _ -> new ArrayList<>()).add(part)));
        for (var family : families.entrySet()) {
            for (String kind : List.of("# HELP ", "# TYPE ")) {
                String comment = comments.get(kind + family.getKey());
                out.write(comment == null ? "" : comment + "\n");
            }
            for (Part part : family.getValue()) {
                write(part, family.getKey(), out);
            }
        }
    }

    private static void write(Part part, String family, Writer out) throws IOException {
        String own = "{namespace=\"%s\",pod=\"%s\",synod_dev_cluster=\"%s\",synod_dev_set=\"%s\"".formatted(
                part.names.namespace(), part.names.pod(part.slot), part.names.cluster(),
                part.slot.set() == PodSet.VOTERS ? "voter" : "observer");
        var compressed = new ByteArrayInputStream(Objects.requireNonNull(part.families.get(family)));
        try (var lines =
                new BufferedReader(new InputStreamReader(new InflaterInputStream(compressed), UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int space = line.indexOf(' ');
                out.write(line.substring(0, space) + own + line.substring(space + 1) + "\n");
            }
        }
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
