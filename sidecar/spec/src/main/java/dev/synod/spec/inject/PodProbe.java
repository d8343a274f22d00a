package dev.synod.spec.inject;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.job.HttpHeader;
import dev.synod.job.InvalidJobException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A probe of the application with plain HTTP, which its agent repeats because it cannot see the results of
 * the kubelet. The agent gets the probes in a variable, which earlier releases ignore.
 *
 * @param isLiveness false for a readiness probe
 * @param headers those of the manifest
 */
public record PodProbe(boolean isLiveness, int port, String path, int timeoutSeconds, int periodSeconds,
        int failureThreshold, List<HttpHeader> headers) {
    static final String VARIABLE = "SYNOD_POD_PROBES";

    private static final Pattern TEXT =
            Pattern.compile("(liveness|readiness) [1-9]\\d{0,4} /[!-~]*( [1-9]\\d{0,8}){3}( .*)?");
    private static final int FIRST_HEADER = 6;

    /** The value of the variable for these containers. It leaves out what an agent cannot repeat. */
    static String text(List<Object> containers) {
        return containers.stream()
                .flatMap(container -> Stream.of(text(container, "readiness"), text(container, "liveness")))
                .filter(text -> !text.contains(";") && !text.contains("$") && parse(text).isPresent())
                .collect(Collectors.joining(";"));
    }

    private static String text(Object container, String kind) {
        Map<String, Object> probe = Fields.object(container, kind + "Probe");
        Map<String, Object> get = Fields.object(probe, "httpGet");
        if (get.containsKey("host") || Fields.text(get, "scheme").equals("HTTPS")) {
            return "";
        }
        String port = Fields.text(get, "port");
        Object named = Fields.named(Fields.list(container, "ports"), port);
        var text = new StringBuilder("%s %s /%s %s %s %s".formatted(kind,
                named == null || port.isEmpty() ? port : Fields.text(named, "containerPort"),
                Fields.text(get, "path").replaceFirst("^/", ""), probe.getOrDefault("timeoutSeconds", 1),
                probe.getOrDefault("periodSeconds", 10), probe.getOrDefault("failureThreshold", 3)));
        for (Object header : Fields.list(get, "httpHeaders")) {
            text.append(' ').append(
                    URLEncoder.encode(Fields.text(header, "name") + ":" + Fields.text(header, "value"),
                            UTF_8));
        }
        return text.toString();
    }

    /** Reads the variable. It skips other forms of probes, which a later operator may add. */
    public static List<PodProbe> parseAll(String text) {
        return Stream.of(text.split(";", -1)).flatMap(one -> parse(one).stream()).toList();
    }

    private static Optional<PodProbe> parse(String text) {
        if (!TEXT.matcher(text).matches()) {
            return Optional.empty();
        }
        String[] words = text.split(" ", -1);
        List<HttpHeader> headers = new ArrayList<>();
        try {
            for (int i = FIRST_HEADER; i < words.length; i++) {
                headers.add(HttpHeader.parse(URLDecoder.decode(words[i], UTF_8)));
            }
        } catch (InvalidJobException | IllegalArgumentException e) {
            return Optional.empty(); // the agent cannot send this header
        }
        return Optional.of(new PodProbe(words[0].equals("liveness"), Integer.parseInt(words[1]), words[2],
                Integer.parseInt(words[3]), Integer.parseInt(words[4]), Integer.parseInt(words[5]), headers))
                .filter(probe -> probe.port <= 65_535);
    }

    /** The readiness probe of a port. */
    public static Optional<PodProbe> readiness(List<PodProbe> all, int port) {
        return all.stream().filter(probe -> !probe.isLiveness && probe.port == port).findFirst();
    }
}
