package dev.synod.node.job;

import dev.synod.api.TextFile;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.job.HttpHeader;
import dev.synod.job.HttpJob;
import dev.synod.node.core.HostPort;
import dev.synod.node.http.Exchange;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.spec.inject.PodProbe;
import io.netty.handler.codec.http.FullHttpRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the requests of one job, and describes their results without its secrets. */
final class JobRequests {
    private static final int CHECK_SECONDS = 5;
    private static final Pattern MARKUP =
            Pattern.compile("(?is)<(style|script)\\b.*?(</\\1>|\\z)|<[^<>]*>|&nbsp;");

    private final HttpJob job;
    private final Settings settings;
    /** The readiness probe, unless the job names another check. */
    private final Optional<PodProbe> probe;
    private final Map<String, String> secrets = new HashMap<>();

    JobRequests(HttpJob job, Settings settings) {
        this.job = job;
        this.settings = settings;
        this.probe = PodProbe.readiness(PodProbe.parseAll(settings.text(Setting.POD_PROBES)), job.port())
                .filter(it -> job.check().isEmpty() || job.check().equals(it.path()));
    }

    InetSocketAddress server() {
        return new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), job.port());
    }

    /** Reads the secrets for the next requests. Returns why one cannot be used, or an empty text. */
    String readSecrets() {
        for (String key : job.secrets()) {
            try {
                String value = TextFile.read(Path.of(settings.text(Setting.JOBS_SECRETS), key)).strip();
                if (value.isEmpty() || !HttpHeader.isValue(value)) {
                    return "the Secret %s is not one line of printable ASCII; correct it".formatted(key);
                }
                secrets.put(key, value);
            } catch (IOException e) {
                return "the Secret %s is missing or is not text; create it in the namespace of the pod"
                        .formatted(key);
            }
        }
        return "";
    }

    /** Null if a connection is enough. */
    @Nullable
    FullHttpRequest check() {
        if (probe.isPresent()) {
            return Exchange.request(probe.get(), settings.text(Setting.POD_PROBES_ADDRESS));
        }
        return job.check().isEmpty() ? null : request("GET", job.check());
    }

    long checkNanos() {
        return TimeUnit.SECONDS
                .toNanos(Math.max(CHECK_SECONDS, probe.map(PodProbe::timeoutSeconds).orElse(0)));
    }

    FullHttpRequest run(HoldResponse.Granted granted) {
        FullHttpRequest request = request(job.method(), job.path());
        request.headers().set("Synod-Job", job.name())
                .set("Synod-Planned-Time",
                        Instant.ofEpochSecond(granted.getPlanned().getSeconds()).toString())
                .set("Synod-Fencing-Token", Long.toString(granted.getFencingToken()))
                .set("Synod-Attempt", Integer.toString(granted.getAttempt()))
                .set("Synod-Triggered", Boolean.toString(granted.getTriggered()));
        return request;
    }

    private FullHttpRequest request(String method, String path) {
        return Exchange.request(method, new HostPort("localhost", job.port()), path, "synod-job",
                job.headers().stream().map(header -> header.with(secrets)).toList());
    }

    /** One line for the record and the log. */
    String describe(Exchange.Result result) {
        if (!result.failure().isEmpty()) {
            return result.failure();
        }
        String text = hidden(result.body()).strip();
        if (!result.location().isEmpty()) {
            text = "a redirect to " + hidden(result.location());
        } else if (text.startsWith("<") || text.startsWith("{")) { // their first line says nothing
            text = MARKUP.matcher(text).replaceAll(" ").replaceAll("\\s+", " ").strip();
        }
        return "HTTP status %s%.200s".formatted(result.status(),
                text.lines().findFirst().map(line -> ": " + line).orElse(""));
    }

    /**
     * A response may repeat a header. HTML, JSON and URLs escape some characters, so each part is hidden too.
     */
    private String hidden(String text) {
        List<String> parts = secrets.values().stream()
                .flatMap(value -> Stream.concat(Stream.of(value),
                        Stream.of(value.split("\\W+", -1)).filter(part -> part.length() > 3)))
                .sorted(Comparator.comparingInt(String::length).reversed()).toList();
        String rest = text;
        for (String part : parts) {
            rest = rest.replace(part, "***");
        }
        return rest;
    }
}
