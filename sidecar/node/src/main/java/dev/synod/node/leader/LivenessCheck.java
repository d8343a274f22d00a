package dev.synod.node.leader;

import dev.synod.node.http.KubeletProbe;
import dev.synod.spec.inject.PodProbe;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Repeats a liveness probe. While a kubelet stops a hung container, it refreshes no file of the pod, so the
 * operator cannot ask for a handover. Runs on one event loop.
 */
final class LivenessCheck {
    private final EventLoopGroup loop;
    private final PodProbe probe;
    private final String address;
    private final Consumer<Boolean> hangs;
    /** Until then, the container may still be starting. */
    private boolean hasPassed;
    private long failures;

    /** @param hangs gets the verdict after each request */
    LivenessCheck(EventLoopGroup loop, PodProbe probe, String address, Consumer<Boolean> hangs) {
        this.loop = loop;
        this.probe = probe;
        this.address = address;
        this.hangs = hangs;
    }

    /** Continues until the event loop ends. */
    void repeat() {
        if (!loop.isShuttingDown()) {
            var _ = loop.schedule(this::check, probe.periodSeconds(), TimeUnit.SECONDS);
        }
    }

    private void check() {
        new KubeletProbe(loop, List.of(InetAddress.ofLiteral(address)), address).send(probe, result -> {
            hasPassed |= result.passes();
            failures = result.passes() ? 0 : failures + 1;
            hangs.accept(hasPassed && failures >= probe.failureThreshold());
            repeat();
        });
    }
}
