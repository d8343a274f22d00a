package dev.synod.spec.inject;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.job.HttpHeader;
import dev.synod.job.InvalidJobException;
import java.net.URI;
import java.net.URISyntaxException;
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
 * the kubelet. The agent gets the probes in a variable.
 *
 * @param isLiveness false for a readiness probe
 * @param headers those of the manifest
 */
public record PodProbe(boolean isLiveness, int port, String path, int timeoutSeconds, int periodSeconds,
        int failureThreshold, List<HttpHeader> headers) {
    static final String VARIABLE = "SYNOD_POD_PROBES";

    private static final Pattern TEXT =
            Pattern.compile("(liveness|readiness) [1-9]\\d{0,4} /[!-~]*( [1-9]\\d{0,8}){3}( .*)?");
    private static final Pattern UNESCAPED = Pattern.compile("[ \"<>\\\\^`{|}\\x80-\\xff]");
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

    /**
     * The next request of a kubelet after this response; empty if the response is the result. A kubelet
     * follows redirects only to the address of the pod.
     *
     * <p>An agent sends no HTTPS. To the same port, that fails at the kubelet, and here the redirects do not
     * end. A redirect to HTTPS at another port passes.
     */
    public Optional<PodProbe> redirected(String address, int status, String location) {
        if (!List.of(301, 302, 303, 307, 308).contains(status) || location.isEmpty()) {
            return Optional.empty();
        }
        String host = address.contains(":") ? "[" + address + "]" : address;
        // URI would drop the last part of the path before a query that stands alone.
        String target = location.startsWith("?") ? path.replaceFirst("\\?.*", "") + location : location;
        URI next;
        try {
            next = uri("http://" + host + ":" + port + path).resolve(uri(target));
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
        int nextPort = next.getPort() < 0 ? 80 : next.getPort();
        boolean isPlain = "http".equalsIgnoreCase(next.getScheme());
        if (!host.equals(next.getHost()) || nextPort > 65_535 || !isPlain && next.getPort() != port) {
            return Optional.empty();
        }
        String nextPath = (next.getRawPath().isEmpty() ? "/" : next.getRawPath())
                + (next.getRawQuery() == null ? "" : "?" + next.getRawQuery());
        return Optional.of(new PodProbe(isLiveness, nextPort, nextPath, timeoutSeconds, periodSeconds,
                failureThreshold, headers));
    }

    /** Escapes the characters that a kubelet accepts, but the class URI does not. */
    private static URI uri(String text) throws URISyntaxException {
        return new URI(UNESCAPED.matcher(text)
                .replaceAll(found -> "%%%02X".formatted((int) found.group().charAt(0))));
    }

    /** The readiness probe of a port. */
    public static Optional<PodProbe> readiness(List<PodProbe> all, int port) {
        return all.stream().filter(probe -> !probe.isLiveness && probe.port == port).findFirst();
    }
}
