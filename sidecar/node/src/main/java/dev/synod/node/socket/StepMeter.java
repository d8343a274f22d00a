package dev.synod.node.socket;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.IoRegistration;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures the processor time of the steps of an event loop. A step is all that the loop does between two
 * looks at its sockets, so each message waits for one. Unlike the time on a clock, the processor time does
 * not depend on other processes.
 */
public final class StepMeter {
    /** Reading the processor time is a system call, so shorter steps are measured together. */
    private static final long SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final Duration[] BUCKETS =
            LongStream.of(5, 10, 25, 50, 100, 250, 1_000).mapToObj(Duration::ofMillis)
                    .toArray(Duration[]::new);

    private volatile @Nullable Timer steps;
    private @Nullable ThreadMXBean threads;
    private long sampledNanos = System.nanoTime();
    private long usedNanos;

    /** Returns handlers for one event loop, whose steps are measured from {@link #bindTo} on. */
    public IoHandlerFactory measuring(IoHandlerFactory handlers) {
        return executor -> new Handler(handlers.newHandler(executor), this);
    }

    /** Registers the metric. Any thread may call it. */
    public void bindTo(MeterRegistry registry) {
        steps = Timer.builder("synod.loop.step.cpu").serviceLevelObjectives(BUCKETS)
                .description("processor time of one step of the event loop, for steps of 1 ms or more")
                .register(registry);
    }

    private void stepEnded() {
        Timer timer = steps;
        long now = System.nanoTime();
        if (timer == null || now - sampledNanos < SAMPLE_NANOS) {
            return;
        }
        sampledNanos = now;
        if (threads == null) {
            threads = ManagementFactory.getThreadMXBean();
            usedNanos = threads.getCurrentThreadCpuTime();
        }
        long nanos = threads.getCurrentThreadCpuTime() - usedNanos;
        usedNanos += nanos;
        if (nanos >= SAMPLE_NANOS) {
            timer.record(nanos, TimeUnit.NANOSECONDS);
        }
    }

    private record Handler(IoHandler sockets, StepMeter meter) implements IoHandler {
        @Override
        public int run(IoHandlerContext context) {
            meter.stepEnded();
            return sockets.run(context);
        }

        @Override
        public IoRegistration register(IoHandle handle) throws Exception {
            return sockets.register(handle);
        }

        @Override
        public void initialize() {
            sockets.initialize();
        }

        @Override
        public void prepareToDestroy() {
            sockets.prepareToDestroy();
        }

        @Override
        public void destroy() {
            sockets.destroy();
        }

        @Override
        public void wakeup() {
            sockets.wakeup();
        }

        @Override
        public boolean isCompatible(Class<? extends IoHandle> type) {
            return sockets.isCompatible(type);
        }
    }
}
