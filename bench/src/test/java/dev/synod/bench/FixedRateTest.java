package dev.synod.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Cluster;
import dev.synod.bench.cluster.Holder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class FixedRateTest {
    private static final Load WRITES = new Load(Load.Work.WRITE, 1, 1, 1).atRate(1_000);

    private static double median(Supplier<CompletableFuture<?>> write) throws Exception {
        Cluster cluster = new OneMember(write);
        Figures figures = new Figures();
        new LoadRun(WRITES, new Clients(cluster, Scenario.Protocol.OWN))
                .measure(cluster, Duration.ofMillis(200), Scenario.WRITES_AT_200, figures);
        return figures.median(Scenario.WRITES_AT_200, Quantity.P50, cluster.name());
    }

    @Test
    void operationsStartAlthoughEarlierOnesHaveNotEnded() throws Exception {
        AtomicInteger underWay = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        median(() -> {
            most.accumulateAndGet(underWay.incrementAndGet(), Math::max);
            return new CompletableFuture<Boolean>().completeOnTimeout(true, 100, TimeUnit.MILLISECONDS)
                    .thenRun(underWay::decrementAndGet);
        });
        assertThat(most).hasValueGreaterThan(1);
    }

    @Test
    void theTimeCountsFromWhenAnOperationShouldHaveStarted() throws Exception {
        // A thousand writes should start each second, but the client can start only a hundred.
        double median = median(() -> {
            long began = System.nanoTime();
            while (System.nanoTime() - began < 10_000_000) {
                Thread.onSpinWait();
            }
            return CompletableFuture.completedFuture(null);
        });
        assertThat(median).isGreaterThan(50);
    }

    /** A cluster in memory that can only write. Its only member is this process. */
    private record OneMember(Supplier<CompletableFuture<?>> write) implements Cluster, Client {
        @Override
        public int members() {
            return 1;
        }

        @Override
        public String name() {
            return "memory";
        }

        @Override
        public String version() {
            return "1";
        }

        @Override
        public void create() {
            // It always runs.
        }

        @Override
        public void start(int member) {
            // It always runs.
        }

        @Override
        public ProcessHandle process(int member) {
            return ProcessHandle.current();
        }

        @Override
        public boolean serves(int member) {
            return true;
        }

        @Override
        public boolean leads(int member) {
            return true;
        }

        @Override
        public long term(int member) {
            return 0;
        }

        @Override
        public long syncs(int member) {
            return 0;
        }

        @Override
        public Client connect(int member) {
            return this;
        }

        @Override
        public AutoCloseable openSessions(int member, int count) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Holder openHolder(String lock) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void leaveSessions(int member, int count) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<?> create(String key, byte[] value) {
            return write.get();
        }

        @Override
        public CompletableFuture<?> write(String key, byte[] value) {
            return write.get();
        }

        @Override
        public CompletableFuture<?> read(String key) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Held lock(String name) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Held lead(String election) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void watch(String key, Runnable changed) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            // Nothing is open.
        }
    }
}
