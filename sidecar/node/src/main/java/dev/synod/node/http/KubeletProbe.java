package dev.synod.node.http;

import dev.synod.node.core.HostPort;
import dev.synod.spec.inject.PodProbe;
import io.netty.channel.EventLoopGroup;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends probes with the headers, the redirects and the time limit of a kubelet.
 *
 * @param hosts where to connect
 * @param address the address of the pod, which the requests name
 */
public record KubeletProbe(EventLoopGroup loops, List<InetAddress> hosts, String address) {
    private static final int REQUESTS_MAX = 10;

    /** Reports the result of the last request. */
    public void send(PodProbe probe, Consumer<Exchange.Result> done) {
        send(probe, 1, System.nanoTime() + TimeUnit.SECONDS.toNanos(probe.timeoutSeconds()), done);
    }

    private void send(PodProbe probe, int number, long endNanos, Consumer<Exchange.Result> done) {
        var request = Exchange.request("GET", new HostPort(address, probe.port()), probe.path(),
                "kube-probe/1.0", probe.headers());
        Exchange.start(loops, hosts, probe.port(), request, result -> {
            Optional<PodProbe> next = probe.redirected(address, result.status(), result.location());
            if (next.isEmpty()) {
                done.accept(result);
            } else if (number == REQUESTS_MAX) {
                done.accept(new Exchange.Result(true, 0, "", "", "its redirects do not end"));
            } else {
                send(next.get(), number + 1, endNanos, done);
            }
        }).limit(loops, endNanos - System.nanoTime());
    }
}
