package dev.synod.bench.cluster;

import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The leases of one connection to etcd. Like the client libraries of etcd, it renews all of them over one
 * stream, each after a third of its time to live. It opens a failed stream again, at the next member if it
 * knows several, and treats a lease as lost after a time to live without a renewal.
 */
final class EtcdLeases implements AutoCloseable {
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> GRANT =
            EtcdClient.method("etcdserverpb.Lease/LeaseGrant");
    private static final MethodDescriptor<UnknownFieldSet, UnknownFieldSet> KEEP_ALIVE =
            EtcdClient.method("etcdserverpb.Lease/LeaseKeepAlive").toBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING).build();
    private static final long SECONDS = Renewals.TIMEOUT.toSeconds();
    private static final long REOPEN_MILLIS = 500;
    private static final ScheduledExecutorService TIMER = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("leases").daemon(true).factory());

    private final List<? extends Channel> members;
    private final Renewals renewals = new Renewals();
    private final AtomicInteger attempts = new AtomicInteger();
    private final List<Long> leases = new CopyOnWriteArrayList<>();
    private final ScheduledFuture<?> renewing;
    private volatile StreamObserver<UnknownFieldSet> stream;

    EtcdLeases(List<? extends Channel> members) {
        this.members = members;
        stream = open(members.getFirst());
        long millis = TimeUnit.SECONDS.toMillis(SECONDS) / 3;
        renewing = TIMER.scheduleAtFixedRate(this::renew, millis, millis, TimeUnit.MILLISECONDS);
    }

    private StreamObserver<UnknownFieldSet> open(Channel to) {
        return ClientCalls.asyncBidiStreamingCall(
                to.newCall(KEEP_ALIVE, CallOptions.DEFAULT.withWaitForReady()), new Answers());
    }

    /** Creates a lease, which is renewed from now on. */
    long grant() {
        long lease = grant(members.getFirst(), SECONDS);
        renewals.began();
        leases.add(lease);
        return lease;
    }

    /** Creates a lease that is not renewed. LeaseGrantRequest: TTL 1; LeaseGrantResponse: ID 2. */
    static long grant(Channel channel, long seconds) {
        UnknownFieldSet granted = ClientCalls.blockingUnaryCall(channel, GRANT,
                CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES).withWaitForReady(),
                EtcdClient.number(1, seconds).build());
        return granted.getField(2).getVarintList().getFirst();
    }

    /** LeaseKeepAliveRequest: ID 1. */
    private void renew() {
        leases.forEach(lease -> stream.onNext(EtcdClient.number(1, lease).build()));
    }

    /** See {@link Holder#leastGuarantee}. */
    Duration leastGuarantee() {
        return renewals.least();
    }

    /** Stops renewing the leases, which end after their time to live. */
    @Override
    public void close() {
        renewing.cancel(false);
    }

    /** LeaseKeepAliveResponse: TTL 3, which is missing if the lease has ended. */
    private final class Answers implements StreamObserver<UnknownFieldSet> {
        @Override
        public void onNext(UnknownFieldSet renewed) {
            if (renewed.hasField(3)) {
                renewals.renewed();
            } else {
                renewals.lost();
            }
        }

        @Override
        public void onError(Throwable failure) {
            var _ = TIMER.schedule(this::reopen, REOPEN_MILLIS, TimeUnit.MILLISECONDS);
        }

        private void reopen() {
            if (!renewing.isCancelled()) {
                stream = open(members.get(attempts.incrementAndGet() % members.size()));
                renew();
            }
        }

        @Override
        public void onCompleted() {
            // The channel is closed.
        }
    }
}
