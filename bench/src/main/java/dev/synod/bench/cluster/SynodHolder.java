package dev.synod.bench.cluster;

import dev.synod.floods.SimulatedAgent;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.SidecarProcess;
import dev.synod.node.socket.Sockets;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An application of Synod and its agent, in this process. */
final class SynodHolder implements Holder {
    private static final EventLoopGroup LOOPS = new MultiThreadIoEventLoopGroup(
            Runtime.getRuntime().availableProcessors(), new DefaultThreadFactory("agents", true),
            Sockets.fastest().handlers());

    private final SimulatedAgent agent;

    SynodHolder(List<SidecarProcess> members, Certificate certificate, String lock) throws Exception {
        agent = new SimulatedAgent(members, certificate, LOOPS.next(), lock);
        agent.held().get(1, TimeUnit.MINUTES);
    }

    @Override
    public void watch(String key, Runnable changed) throws Exception {
        agent.watch(key, changed).get(1, TimeUnit.MINUTES);
    }

    @Override
    public Duration leastGuarantee() {
        return agent.loss() == null ? Duration.ofNanos(agent.leastGuaranteeNanos()) : Duration.ZERO;
    }

    @Override
    public void close() {
        agent.close();
    }
}
