package dev.synod.operator.members;

import com.google.protobuf.ByteString;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.GetMetricsRequest;
import dev.synod.admin.v1.GetStatusRequest;
import dev.synod.operator.members.MemberAdmin.Target;
import dev.synod.operator.plan.Slot;
import io.grpc.Deadline;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * One scrape of the metrics with names at all members. Only a few answers are read at once, and each is
 * compressed when it arrives, so the memory is bounded for any number of clusters.
 */
final class MemberMetrics {
    /** The answers in memory, for all scrapes together. gRPC limits each one to 4 MiB. */
    static final int READS_MAX = 6;

    /** For the compressed answers of one scrape. */
    private static final long BYTES_MAX = 8 << 20;

    /** By default, Prometheus waits for 10 s. */
    private static final long SCRAPE_MILLIS = 7_000;
    private static final long CALL_MILLIS = 2_000;

    private final Channels channels;
    private final Semaphore reads;
    private final Writer out;
    private final MetricsText text = new MetricsText(BYTES_MAX);
    private final Deadline end = Deadline.after(SCRAPE_MILLIS, TimeUnit.MILLISECONDS);

    MemberMetrics(Channels channels, Semaphore reads, Writer out) {
        this.channels = channels;
        this.reads = reads;
        this.out = out;
    }

    void write(List<Target> targets) throws IOException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> copies = new ArrayList<>();
            for (Target target : targets) {
                target.hosts().keySet().forEach(slot -> copies.add(threads.submit(() -> {
                    copy(target, slot);
                    return slot;
                })));
            }
            for (Future<?> copy : copies) {
                copy.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("the metrics of members cannot be written", e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the scrape was interrupted");
        }
        text.writeTo(out);
    }

    private void copy(Target target, Slot slot) throws IOException, InterruptedException {
        try {
            var member = AdminServiceGrpc.newBlockingStub(channels.to(target, slot));
            // This small call needs no place among the reads, so the members of a lost zone delay no other.
            var _ = member.withDeadline(deadline()).getStatus(GetStatusRequest.getDefaultInstance());
            if (!reads.tryAcquire(end.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)) {
                text.addMissing(target.names(), slot, "the time of the scrape is over");
                return;
            }
            try {
                ByteString answer = member.withDeadline(deadline())
                        .getMetrics(GetMetricsRequest.getDefaultInstance()).getText();
                text.add(target.names(), slot, answer);
            } finally {
                reads.release();
            }
        } catch (StatusRuntimeException e) {
            text.addMissing(target.names(), slot, e.getStatus().getCode().name());
        } catch (MemberException e) {
            text.addMissing(target.names(), slot, "the operator cannot use its certificates");
        }
    }

    private Deadline deadline() {
        return end.minimum(Deadline.after(CALL_MILLIS, TimeUnit.MILLISECONDS));
    }
}
