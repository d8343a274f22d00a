package dev.synod.operator.health;

import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which of several operators is active: the one whose name is in the Lease. It may act for 10 s,
 * counted from before it sent its last renewal. Another operator takes the Lease after it has seen no change
 * for 15 s by its own monotonic clock. No operator compares the times in the Lease, so clocks may differ.
 *
 * <p>If the API server is not available, no operator acts, but the leadership does not end. An operator that
 * could not read the Lease starts to wait again, so the previous leader continues afterwards, and no process
 * has to restart.
 *
 * <p>An operator takes the Lease only when it can do the work at once, so that it does not keep another one
 * from it.
 */
public final class OperatorLease implements AutoCloseable {
    static final Duration ACTS = Duration.ofSeconds(10);
    static final Duration LASTS = Duration.ofSeconds(15);
    /**
     * A call fails within a minute or two, and a turn makes two calls. After this time a call is hanging
     * forever.
     */
    static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final Duration PERIOD = Duration.ofSeconds(2);
    /** For an operator that is not active. In a rollout, no label moves until it finds the Lease free. */
    private static final Duration WAITING_PERIOD = Duration.ofSeconds(1);
    /** A renewal that was already sent may cause one conflict. */
    private static final int RELEASES_MAX = 3;
    private static final Logger LOG = LoggerFactory.getLogger(OperatorLease.class);

    private final KubernetesClient client;
    private final String namespace;
    private final String name;
    private final String self;
    private final BooleanSupplier canWork;
    private final Runnable lost;
    private final LongSupplier nanoTime;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().name("synod-lease").daemon().factory());
    /**
     * The Lease of another operator, as last seen and since when it has not changed; null if the last read
     * failed.
     */
    private @Nullable LeaseSpec seen;
    private long seenNanos;
    private boolean failed;
    /** Null until this operator has led. */
    private volatile @Nullable Long renewedNanos;
    /** Null between two turns. */
    private volatile @Nullable Long turnNanos;

    /**
     * Creates it without joining the election.
     *
     * @param self identifies this operator; no two running operators have the same name
     * @param canWork whether this operator could do the work now
     * @param lost called when another operator has taken the Lease from this one
     */
    public OperatorLease(KubernetesClient client, String namespace, String name, String self,
            BooleanSupplier canWork, Runnable lost) {
        this(client, namespace, name, self, canWork, lost, System::nanoTime);
    }

    OperatorLease(KubernetesClient client, String namespace, String name, String self,
            BooleanSupplier canWork,
            Runnable lost, LongSupplier nanoTime) {
        this.client = client;
        this.namespace = namespace;
        this.name = name;
        this.self = self;
        this.canWork = canWork;
        this.lost = lost;
        this.nanoTime = nanoTime;
    }

    /** Joins the election. */
    public void start() {
        thread.execute(this::turnAndContinue);
    }

    /** After {@link #close}, the executor refuses the next turn. */
    private void turnAndContinue() {
        turn();
        var _ = thread.schedule(this::turnAndContinue, (holds() ? PERIOD : WAITING_PERIOD).toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Whether this operator may act now. Any thread. */
    public boolean holds() {
        Long renewed = renewedNanos;
        return renewed != null && nanoTime.getAsLong() - renewed < ACTS.toNanos();
    }

    /** A problem that only a restart solves; empty if there is none. Any thread. */
    public String problem() {
        Long began = turnNanos;
        Duration turn = Duration.ofNanos(began == null ? 0 : nanoTime.getAsLong() - began);
        return turn.compareTo(PATIENCE) <= 0
                ? ""
                : "a request for the Lease has not returned for " + turn.toSeconds() + " s";
    }

    /** Reads the Lease, and renews or takes it if possible. */
    void turn() {
        turnNanos = nanoTime.getAsLong();
        try {
            stand();
            failed = false;
        } catch (RuntimeException e) { // an exception from here would silently end all turns
            seen = null;
            boolean conflict = e instanceof KubernetesClientException answer
                    && answer.getCode() == HttpURLConnection.HTTP_CONFLICT;
            if (!conflict && !failed) {
                failed = true;
                LOG.warn("""
                        the Lease {} cannot be read or written; the operator tries again, and changes \
                        nothing without it""", name, e);
            }
        } finally {
            turnNanos = null;
        }
    }

    private void stand() {
        Lease stored = read();
        long now = nanoTime.getAsLong();
        LeaseSpec spec = stored == null ? null : stored.getSpec();
        String holder = holder(spec);
        if (spec != null && !holder.isEmpty() && !holder.equals(self)) {
            if (renewedNanos != null) {
                renewedNanos = null;
                LOG.error("{} has lost the Lease {}: {} is active now", self, name, holder);
                lost.run();
            }
            if (!spec.equals(seen)) {
                if (!holder.equals(holder(seen))) {
                    LOG.info("{} is the active operator", holder);
                }
                seen = spec;
                seenNanos = now;
            }
            if (now - seenNanos < LASTS.toNanos()) {
                return;
            }
        } else if (stored == null && seen != null && now - seenNanos < LASTS.toNanos()) {
            return; // it was deleted: the active operator continues, and creates it again
        }
        if (!holder.equals(self) && renewedNanos == null && !canWork.getAsBoolean()) {
            return;
        }
        write(stored, holder);
        seen = null;
        boolean goesOn = holds();
        renewedNanos = now;
        if (!goesOn) {
            LOG.info("{} is now the active operator", self);
        }
    }

    private @Nullable Lease read() {
        return client.leases().inNamespace(namespace).withName(name).get();
    }

    private static String holder(@Nullable LeaseSpec spec) {
        return spec == null ? "" : Objects.requireNonNullElse(spec.getHolderIdentity(), "");
    }

    /** The write contains the version that was read, so only one of two operators succeeds. */
    private void write(@Nullable Lease stored, String holder) {
        // Only for people: operators do not compare it with their clocks.
        ZonedDateTime time = ZonedDateTime.now(ZoneOffset.UTC);
        Lease wanted = (stored == null ? new LeaseBuilder() : new LeaseBuilder(stored))
                .editOrNewMetadata().withName(name).withNamespace(namespace).endMetadata()
                .editOrNewSpec().withHolderIdentity(self).withLeaseDurationSeconds((int) LASTS.toSeconds())
                .withRenewTime(time).endSpec().build();
        if (!holder.equals(self)) {
            LeaseSpec spec = wanted.getSpec();
            spec.setAcquireTime(time);
            spec.setLeaseTransitions(Objects.requireNonNullElse(spec.getLeaseTransitions(), 0) + 1);
        }
        if (stored == null) {
            client.resource(wanted).create();
        } else {
            client.resource(wanted).update();
        }
    }

    /**
     * Releases the Lease if this operator holds it, so that another one need not wait until it expires. Call
     * this when nothing acts any more. A failure is logged, and the Lease then expires.
     */
    public void release() {
        close();
        for (int attempt = 0; attempt < RELEASES_MAX; attempt++) {
            try {
                Lease lease = read();
                if (lease == null || !self.equals(holder(lease.getSpec()))) {
                    return;
                }
                client.resource(new LeaseBuilder(lease).editSpec().withHolderIdentity("").endSpec().build())
                        .update();
                LOG.info("{} has released the Lease {}", self, name);
                return;
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                    LOG.warn("the Lease {} could not be released, and will expire: {}", name,
                            e.getMessage());
                    return;
                }
            }
        }
    }

    /** Stops renewing the Lease. */
    @Override
    public void close() {
        thread.shutdownNow();
        renewedNanos = null;
    }
}
