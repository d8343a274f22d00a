package dev.synod.node.job;

import dev.synod.api.TextFile;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.job.HttpHeader;
import dev.synod.job.HttpJob;
import dev.synod.job.Report;
import dev.synod.job.Run;
import dev.synod.node.core.HostPort;
import dev.synod.node.http.Exchange;
import dev.synod.node.http.KubeletProbe;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.spec.inject.PodProbe;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.FullHttpRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** Sends the requests of one job, and describes their results without its secrets. */
final class JobRequests {
    private static final Logger LOG = LoggerFactory.getLogger(JobRequests.class);
    private static final int CHECK_SECONDS = 5;
    /** This status says that the work is not complete. */
    private static final int ACCEPTED = 202;
    private static final Pattern MARKUP =
            Pattern.compile("(?is)<(style|script)\\b.*?(</\\1>|\\z)|<[^<>]*>|&nbsp;");

    private final HttpJob job;
    private final Settings settings;
    private final EventLoopGroup loops;
    /** Loopback comes first, because a server may accept runs only from there. */
    private final List<InetAddress> hosts;
    /** The readiness probe, unless the job names another check. */
    private final Optional<PodProbe> probe;
    private final Map<String, String> secrets = new HashMap<>();

    JobRequests(HttpJob job, Settings settings, EventLoopGroup loops) {
        this.job = job;
        this.settings = settings;
        this.loops = loops;
        this.hosts = Stream.of("127.0.0.1", "::1", settings.text(Setting.POD_PROBES_ADDRESS))
                .map(InetAddress::ofLiteral).distinct().toList();
        this.probe = PodProbe.readiness(PodProbe.parseAll(settings.text(Setting.POD_PROBES)), job.port())
                .filter(it -> job.check().isEmpty() || job.check().equals(it.path()));
    }

    /** Reads the secrets for the next requests. Returns why one cannot be used, or an empty text. */
    private String readSecrets() {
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

    /** Reports why the application can take no run, or an empty text. */
    void check(Consumer<String> checked) {
        Consumer<Exchange.Result> done = result -> checked.accept(
                result.passes() ? "" : (result.wasSent() ? "the check has failed: " : "") + describe(result));
        String missing = readSecrets();
        if (!missing.isEmpty()) {
            checked.accept(missing);
        } else if (probe.isPresent()) {
            new KubeletProbe(loops, hosts, settings.text(Setting.POD_PROBES_ADDRESS)).send(probe.get(), done);
        } else {
            FullHttpRequest request = job.check().isEmpty() ? null : request("GET", job.check());
            Exchange.start(loops, hosts, job.port(), request, done)
                    .limit(loops, TimeUnit.SECONDS.toNanos(CHECK_SECONDS));
        }
    }

    Exchange run(HoldResponse.Granted granted, Consumer<Report> answered) {
        FullHttpRequest request = request(job.method(), job.path());
        request.headers().set("Synod-Job", job.name())
                .set("Synod-Planned-Time",
                        Instant.ofEpochSecond(granted.getPlanned().getSeconds()).toString())
                .set("Synod-Fencing-Token", Long.toString(granted.getFencingToken()))
                .set("Synod-Attempt", Integer.toString(granted.getAttempt()))
                .set("Synod-Triggered", Boolean.toString(granted.getTriggered()));
        LOG.info("the run of the job {} for {} starts, with the token {}", job.name(),
                Instant.ofEpochSecond(granted.getPlanned().getSeconds()), granted.getFencingToken());
        return Exchange.start(loops, hosts, job.port(), request,
                result -> answered.accept(new Report(outcome(result), describe(result), false)));
    }

    private Run.Outcome outcome(Exchange.Result result) {
        if (!result.failure().isEmpty()) {
            return result.wasSent() ? Run.Outcome.LOST : Run.Outcome.NOT_STARTED;
        }
        if (result.status() == ACCEPTED) {
            return Run.Outcome.LOST; // a retry would run beside the work
        }
        boolean hasSucceeded = result.status() < 300;
        LOG.atLevel(hasSucceeded ? Level.INFO : Level.WARN)
                .log("the run of the job {} has ended with the status {}", job.name(), result.status());
        return hasSucceeded ? Run.Outcome.SUCCEEDED : Run.Outcome.FAILED;
    }

    private FullHttpRequest request(String method, String path) {
        FullHttpRequest request = Exchange.request(method, new HostPort("localhost", job.port()), path,
                "synod-job", job.headers().stream().map(header -> header.with(secrets)).toList());
        if (!settings.text(Setting.JOB_SECRET).isEmpty()) {
            request.headers().set("Synod-Secret", settings.text(Setting.JOB_SECRET));
        }
        return request;
    }

    /** One line for the record and the log. */
    private String describe(Exchange.Result result) {
        if (!result.failure().isEmpty()) {
            return result.failure();
        }
        String text = hidden(result.body()).strip();
        if (result.status() == ACCEPTED) {
            text = "the work continues without its lock; answer only when it is done";
        } else if (!result.location().isEmpty()) {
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
        String ofPod = settings.text(Setting.JOB_SECRET);
        List<String> parts = Stream.concat(secrets.values().stream(), Stream.of(ofPod))
                .filter(value -> !value.isEmpty())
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
