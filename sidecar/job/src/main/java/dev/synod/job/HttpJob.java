package dev.synod.job;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A job whose work is a request of an agent to its own pod. The admission of pods and the agent read the same
 * text, such as {@code report schedule="0 3 * * *" port=8080 path=/jobs/report}.
 *
 * @param line that text without comments, and with the number of its port
 * @param check a path that must answer before a run is taken; empty if a connection is enough
 * @param finishWithinMillis {@link #UNSET} if the line leaves it to the grace period of the pod
 * @param signalsLoss whether the server is told of a lost lock, although it is not told of a stop
 * @param needsLeader whether only the pod that leads its election takes runs
 */
public record HttpJob(String line, String name, JobSettings settings, int port, String path, String check,
        long finishWithinMillis, boolean signalsLoss, String method, List<HttpHeader> headers,
        boolean needsLeader) {
    /** Stands for a time that the line does not have. */
    public static final long UNSET = -1;
    /** The time to finish in a pod with the default grace period of Kubernetes. */
    public static final long DEFAULT_FINISH_SECONDS = 25;

    private static final long FINISH_MILLIS_MAX = 24 * 3_600_000;
    private static final int JOBS_MAX = 16;
    private static final int TEXT_LENGTH_MAX = 16 << 10;
    private static final List<String> KEYS = List.of("schedule", "port", "path", "zone", "catch-up",
            "attempts", "retries", "time-limit", "finish-within", "check", "signal", "method", "header",
            "replica");
    private static final List<String> WITH_DURATIONS =
            List.of("schedule", "catch-up", "time-limit", "finish-within");
    private static final Pattern FIELD =
            Pattern.compile("\\s+([^\\s=]+)=(?:\"([^\"]*)\"|'([^']*)'|([^\\s\"']*))");
    /** A value in quotes, or else a comment or a semicolon. */
    private static final Pattern SEPARATOR = Pattern.compile("(=\"[^\"\n]*\"|='[^'\n]*')|(?<![^\\s;])#.*|;");

    /**
     * Reads jobs with line breaks or semicolons between them.
     *
     * @param ports the numbers of the pod's ports, by their names
     */
    public static List<HttpJob> parseAll(String text, Map<String, String> ports) throws InvalidJobException {
        List<String> lines = SEPARATOR.matcher(text).replaceAll(found -> found.group(1) == null ? "\n" : "$1")
                .replaceAll("(?<=\\s)\\\\\\h*\\R", "").lines().map(String::strip).filter(it -> !it.isEmpty())
                .toList();
        if (lines.isEmpty() || lines.size() > JOBS_MAX || text.length() > TEXT_LENGTH_MAX) {
            throw new InvalidJobException(
                    "there are %s jobs in %s characters; allowed: 1 to %s jobs in at most %s characters"
                            .formatted(lines.size(), text.length(), JOBS_MAX, TEXT_LENGTH_MAX));
        }
        List<HttpJob> jobs = new ArrayList<>();
        for (String line : lines) {
            String name = line.split("\\s", 2)[0];
            if (name.startsWith("@") && name.contains("/")) {
                throw new InvalidJobException("""
                        "%.200s" is a shared name, which HTTP jobs do not support; use a name without \
                        @NAMESPACE/, or run the job with a client or synodctl job run""".formatted(name));
            }
            if (!name.matches("[A-Za-z0-9._/-]{1,181}")) { // its record fits into any namespace
                throw new InvalidJobException("""
                        a line begins with "%.200s"; begin it with the name of the job: 1 to 181 \
                        characters of A-Z a-z 0-9 . _ / -""".formatted(name));
            }
            if (jobs.stream().anyMatch(other -> other.name.equals(name))) {
                throw new InvalidJobException("the job %s appears twice; rename one".formatted(name));
            }
            try {
                jobs.add(parse(line, name, ports));
            } catch (InvalidJobException e) {
                throw new InvalidJobException("in the job %s, %s".formatted(name, e.getMessage()), e);
            }
        }
        return List.copyOf(jobs);
    }

    private static HttpJob parse(String line, String name, Map<String, String> ports)
            throws InvalidJobException {
        Map<String, String> fields = new TreeMap<>();
        List<HttpHeader> headers = new ArrayList<>();
        var plain = new StringBuilder(name);
        for (Field field : fields(line, name.length())) {
            String number = field.key.equals("port") ? ports.get(field.value) : null;
            plain.append(' ').append(number == null ? field.text : "port=" + number);
            if (field.key.equals("header")) {
                headers.add(HttpHeader.parse(field.value));
            } else if (fields.put(field.key, number == null ? field.value : number) != null) {
                throw new InvalidJobException("%s appears twice; remove one".formatted(field.key));
            }
        }
        for (String key : KEYS.subList(0, 3)) {
            if (!fields.containsKey(key)) {
                throw new InvalidJobException("%s is missing; each job needs schedule, port and path"
                        .formatted(key));
            }
        }
        String signal = choice(fields, "signal", "loss", "close", "none");
        JobSettings settings = JobSettings
                .of(fields.getOrDefault("schedule", ""), fields.getOrDefault("zone", ""),
                        fields.containsKey("catch-up")
                                ? millis(fields, "catch-up") / 1_000
                                : JobSettings.DEFAULT_CATCH_UP,
                        number(fields, "attempts", 1, JobSettings.ATTEMPTS_MAX))
                .with(fields.containsKey("time-limit")
                        ? millis(fields, "time-limit")
                        : JobSettings.NO_TIME_LIMIT,
                        number(fields, "retries", 0, JobSettings.RETRIES_MAX))
                .withSignal(signal.equals("close"));
        long finishMillis = fields.containsKey("finish-within") ? millis(fields, "finish-within") : UNSET;
        if (finishMillis > FINISH_MILLIS_MAX) {
            throw invalid(fields, "finish-within", "at most 24h");
        }
        return new HttpJob(plain.toString(), name, settings, number(fields, "port", 1, 65_535),
                path(fields, "path"), path(fields, "check"), finishMillis, signal.equals("loss"),
                choice(fields, "method", "POST", "GET", "PUT", "PATCH", "DELETE"), List.copyOf(headers),
                choice(fields, "replica", "any", "leader").equals("leader"));
    }

    /** This job, with a time to finish unless it has one. */
    public HttpJob finishingByDefaultWithin(long seconds) {
        long millis = Math.min(seconds, FINISH_MILLIS_MAX / 1_000) * 1_000;
        return finishWithinMillis != UNSET
                ? this
                : new HttpJob("%s finish-within=%ss".formatted(line, millis / 1_000), name, settings, port,
                        path, check, millis, signalsLoss, method, headers, needsLeader);
    }

    /** The keys of Secrets in its headers, each as {@code NAME/KEY}. */
    public List<String> secrets() {
        return headers.stream().flatMap(header -> header.secrets().stream()).toList();
    }

    private record Field(String key, String value, String text) {}

    private static List<Field> fields(String line, int from) throws InvalidJobException {
        List<Field> fields = new ArrayList<>();
        Matcher field = FIELD.matcher(line);
        for (int at = from; at < line.length(); at = field.end()) {
            if (!field.region(at, line.length()).lookingAt()) {
                throw new InvalidJobException("""
                        the text "%.40s" is no setting; write KEY=VALUE, with quotes around a value with \
                        spaces, as in schedule="0 3 * * *\"""".formatted(line.substring(at).strip()));
            }
            String key = field.group(1);
            if (!KEYS.contains(key)) {
                throw new InvalidJobException("the setting \"%.40s\" is unknown; allowed: %s".formatted(key,
                        String.join(", ", KEYS)));
            }
            int value = field.group(2) != null ? 2 : field.group(3) != null ? 3 : 4;
            String given = field.group(value);
            String plain = WITH_DURATIONS.contains(key) ? DurationText.withoutDays(given) : given;
            fields.add(new Field(key, plain, field.group().strip().replace(given, plain)));
        }
        return fields;
    }

    /** Returns the first word if the field is missing. */
    private static String choice(Map<String, String> fields, String key, String... allowed)
            throws InvalidJobException {
        String word = fields.getOrDefault(key, allowed[0]);
        if (!List.of(allowed).contains(word)) {
            throw invalid(fields, key, String.join(", ", allowed));
        }
        return word;
    }

    /** Returns the lowest number if the field is missing. */
    private static int number(Map<String, String> fields, String key, int min, int max)
            throws InvalidJobException {
        String text = fields.getOrDefault(key, Integer.toString(min));
        int number = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : -1;
        if (number < min || number > max) {
            throw invalid(fields, key,
                    min + " to " + max + (key.equals("port") ? ", or the name of a port of the pod" : ""));
        }
        return number;
    }

    private static long millis(Map<String, String> fields, String key) throws InvalidJobException {
        long millis = DurationText.millis(fields.getOrDefault(key, "0s"));
        if (millis < 0 || millis % 1_000 != 0) {
            throw invalid(fields, key, "whole seconds, such as 90s, 5m or 1h30m");
        }
        return millis;
    }

    private static String path(Map<String, String> fields, String key) throws InvalidJobException {
        String path = fields.getOrDefault(key, "");
        if (fields.containsKey(key) && !isPath(path)) {
            throw invalid(fields, key,
                    "a path such as /jobs/report, with at most 512 ASCII characters and no spaces or quotes");
        }
        return path;
    }

    /** Whether a text can be the value of {@code path} or {@code check}. */
    private static boolean isPath(String text) {
        return text.matches("/[!-~&&[^;\"']]{0,511}");
    }

    private static InvalidJobException invalid(Map<String, String> fields, String key, String allowed) {
        return new InvalidJobException(
                "%s is \"%.80s\"; allowed: %s".formatted(key, fields.get(key), allowed));
    }
}
