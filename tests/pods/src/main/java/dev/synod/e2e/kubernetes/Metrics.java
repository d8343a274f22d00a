package dev.synod.e2e.kubernetes;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The metrics of a process.
 *
 * @param values the values by name and labels, as written in the text
 */
public record Metrics(Map<String, Double> values) {
    private static final int TIMEOUT_MILLIS = 5_000;

    /** Reads the metrics from a port of this machine. */
    static Metrics at(int port) throws IOException {
        return at("127.0.0.1", port);
    }

    /** Reads the metrics from an address that this machine can reach, such as a pod of tests/pods/cluster. */
    public static Metrics at(String host, int port) throws IOException {
        var connection = URI.create("http://" + host + ":" + port + "/metrics").toURL().openConnection();
        connection.setConnectTimeout(TIMEOUT_MILLIS);
        connection.setReadTimeout(TIMEOUT_MILLIS);
        Map<String, Double> values = new HashMap<>();
        try (InputStream text = connection.getInputStream()) {
            new String(text.readAllBytes(), StandardCharsets.UTF_8).lines()
                    .filter(line -> !line.startsWith("#") && line.indexOf(' ') > 0).forEach(line -> {
                        int space = line.lastIndexOf(' ');
                        values.put(line.substring(0, space), Double.parseDouble(line.substring(space + 1)));
                    });
        }
        return new Metrics(values);
    }

    /** One value; NaN if there is no such metric. */
    double of(String nameAndLabels) {
        return values.getOrDefault(nameAndLabels, Double.NaN);
    }

    /** The sum of all matching metrics. */
    public long sum(Predicate<String> wanted) {
        return Math.round(values.entrySet().stream().filter(each -> wanted.test(each.getKey()))
                .mapToDouble(Map.Entry::getValue).sum());
    }
}
