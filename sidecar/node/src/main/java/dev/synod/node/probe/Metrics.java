package dev.synod.node.probe;

import dev.synod.node.loop.BulkThread;
import dev.synod.node.loop.NodeStatus;
import dev.synod.paxos.Role;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.netty.util.internal.PlatformDependent;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All meters of a process, and their text. Those with names of applications have a separate text, because
 * everybody may read the others.
 */
public final class Metrics implements AutoCloseable {
    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final BulkThread bulk;
    private final Page open = new Page(registry);
    private final Page named = new Page(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
    private volatile boolean hasMember;
    private volatile @Nullable NodeStatus latest;
    private @Nullable JvmGcMetrics collections;
    private boolean bound;

    /** Metrics that are read together. */
    private final class Page {
        private final PrometheusMeterRegistry meters;
        private final List<Runnable> samplers = new CopyOnWriteArrayList<>();
        private @Nullable CompletableFuture<byte[]> text;
        private long textNanos;

        Page(PrometheusMeterRegistry meters) {
            this.meters = meters;
        }

        <T> void add(Supplier<List<T>> sample, Function<List<T>, MetricSnapshots> metrics) {
            AtomicReference<List<T>> copy = new AtomicReference<>(List.of());
            samplers.add(() -> copy.set(sample.get()));
            MultiCollector collector = () -> metrics.apply(Objects.requireNonNull(copy.get()));
            meters.getPrometheusRegistry().register(collector);
        }

        /** Runs {@code prepare} on the bulk thread before it creates a new text. */
        CompletableFuture<byte[]> text(Runnable prepare) {
            long now = System.nanoTime();
            CompletableFuture<byte[]> last = text;
            if (last != null && (!last.isDone() || now - textNanos < FRESH_NANOS)) {
                return last;
            }
            samplers.forEach(Runnable::run);
            CompletableFuture<byte[]> next = new CompletableFuture<>();
            text = next;
            textNanos = now;
            bulk.execute(() -> {
                prepare.run();
                next.complete(meters.scrape().getBytes(StandardCharsets.UTF_8));
            });
            return next;
        }
    }

    /** Creates a registry without metrics. */
    public Metrics(BulkThread bulk) {
        this.bulk = bulk;
    }

    /** The registry for the metrics of other classes. Their labels must not have names of applications. */
    public PrometheusMeterRegistry registry() {
        return registry;
    }

    /**
     * Adds the status of the member.
     *
     * @param now called on the event loop
     */
    public void ofMember(Supplier<@Nullable NodeStatus> now) {
        hasMember = true;
        open.samplers.add(() -> latest = now.get());
    }

    private void bindMember() {
        for (Role role : Role.values()) {
            Gauge.builder("synod.member.role", this, metrics -> metrics.value(s -> s.role() == role ? 1 : 0))
                    .tag("role", role.name().toLowerCase(Locale.ROOT))
                    .description("1 for the current role of the member").register(registry);
        }
        for (NodeStatus.Phase phase : NodeStatus.Phase.values()) {
            Gauge.builder("synod.member.phase", this,
                    metrics -> metrics.value(s -> s.phase() == phase ? 1 : 0))
                    .tag("phase", phase.name().toLowerCase(Locale.ROOT))
                    .description("1 for the current phase of the process").register(registry);
        }
        gauge("synod.member.ready", "1 while the member is ready", s -> s.ready() ? 1 : 0);
        gauge("synod.member.has.leader", "1 while a leader is known", s -> s.leader() == null ? 0 : 1);
        gauge("synod.member.epoch", "epoch of the configuration", s -> s.configuration().epoch());
        gauge("synod.member.ballot.round", "highest ballot round promised in this epoch",
                s -> s.promised().round());
        gauge("synod.member.voters", "voters of the configuration", s -> s.configuration().voters().size());
        gauge("synod.member.incarnation", "number of starts of this member", NodeStatus::incarnation);
        gauge("synod.log.base", "entries up to this one are only in snapshots", NodeStatus::base);
        gauge("synod.log.last", "last entry of the log", NodeStatus::last);
        gauge("synod.log.decided", "last entry known to be decided", NodeStatus::decided);
        gauge("synod.log.applied", "last entry applied", NodeStatus::applied);
        gauge("synod.state.level", "level of the formats that all members share", NodeStatus::level);
        gauge("synod.state.revision", "revision of the state", NodeStatus::revision);
        gauge("synod.state.bytes", "size of the state that counts towards its quota", NodeStatus::stateBytes);
        gauge("synod.state.bytes.max", "maximum size of the state", NodeStatus::stateBytesMax);
        gauge("synod.state.memory.bytes", "memory used by the state",
                NodeStatus::stateMemoryBytes);
        gauge("synod.state.memory.bytes.max", "maximum memory for the state",
                NodeStatus::stateMemoryBytesMax);
        gauge("synod.state.memory.bytes.kept", "memory that is kept free for the shares of teams",
                NodeStatus::stateMemoryBytesKept);
        gauge("synod.sessions.attached", "sessions attached to this member",
                NodeStatus::sessionsAttached);
        gauge("synod.watches", "open watches on this member", NodeStatus::watches);
        gauge("synod.requests.waiting", "requests waiting on this member", NodeStatus::requestsWaiting);
        gauge("synod.disk.full", "1 while commands are refused because a disk is full",
                s -> s.diskFull() ? 1 : 0);
        gauge("synod.snapshot.failing", "1 while the disk has no space for a snapshot",
                s -> s.snapshotFailure() == null ? 0 : 1);
    }

    private void gauge(String name, String description, ToDoubleFunction<NodeStatus> value) {
        Gauge.builder(name, this, metrics -> metrics.value(value)).description(description)
                .register(registry);
    }

    private double value(ToDoubleFunction<NodeStatus> of) {
        NodeStatus seen = latest;
        return seen == null ? Double.NaN : of.applyAsDouble(seen);
    }

    /** Adds a gauge whose value can only be read on the event loop. */
    public void gaugeOfLoop(String name, String description, LongSupplier value) {
        AtomicLong sample = new AtomicLong();
        open.samplers.add(() -> sample.set(value.getAsLong()));
        Gauge.builder(name, sample::get).description(description).register(registry);
    }

    /**
     * Adds metrics whose values can only be read on the event loop.
     *
     * @param sample copies the values, on the event loop
     * @param metrics converts the copy, on the bulk thread
     */
    public <T> void ofLoop(Supplier<List<T>> sample, Function<List<T>, MetricSnapshots> metrics) {
        open.add(sample, metrics);
    }

    /** The same as {@link #ofLoop} for metrics whose labels have names of applications. */
    public <T> void withNames(Supplier<List<T>> sample, Function<List<T>, MetricSnapshots> metrics) {
        named.add(sample, metrics);
    }

    /** Adds the validity of the certificate in use, which ends when one certificate of its chain does. */
    public void ofCertificate(Supplier<List<X509Certificate>> chain) {
        Gauge.builder("synod.certificate.start.timestamp.seconds",
                () -> earliest(chain.get().stream().limit(1).map(it -> it.getNotBefore().toInstant())))
                .description("when the certificate in use became valid; NaN without TLS").register(registry);
        Gauge.builder("synod.certificate.end.timestamp.seconds",
                () -> earliest(chain.get().stream().map(it -> it.getNotAfter().toInstant())))
                .description("when the certificate in use or an intermediate expires; NaN without TLS")
                .register(registry);
    }

    private static double earliest(Stream<Instant> times) {
        return times.mapToDouble(Instant::getEpochSecond).min().orElse(Double.NaN);
    }

    /** Counts log lines that were dropped. */
    public void ofLog(LongSupplier dropped) {
        FunctionCounter.builder("synod.log.lines.dropped", dropped, LongSupplier::getAsLong)
                .description("log lines dropped because too much was logged").register(registry);
    }

    /**
     * The text for Prometheus. Call on the event loop, which provides the status of the member; the bulk
     * thread creates the text. It is created at most once a second, for any number of requests.
     */
    public CompletableFuture<byte[]> scrape() {
        return open.text(this::bind);
    }

    /** The same for the metrics with names, which only clients with a credential may get. */
    public CompletableFuture<byte[]> scrapeNames() {
        return named.text(() -> {});
    }

    /**
     * The metrics of the member and of the JVM take some time to set up, and are not needed before the first
     * request.
     */
    private void bind() {
        if (bound) {
            return;
        }
        bound = true;
        if (hasMember) {
            bindMember();
        }
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        collections = new JvmGcMetrics();
        collections.bindTo(registry);
        // gRPC has its own pool in addition to the default one of Netty. This counts both.
        Gauge.builder("synod.buffers.direct.bytes", PlatformDependent::usedDirectMemory)
                .description("memory of Netty's buffer pools outside the heap").register(registry);
    }

    @Override
    public void close() {
        if (collections != null) {
            collections.close();
        }
        registry.close();
        named.meters.close();
    }
}
