package dev.synod.node.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.member.Failure;
import dev.synod.node.Form;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.CallLimits;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Applications behind one agent share its connection to a member, and do not notice each other. */
@Timeout(120)
@Tag("slow")
final class SharedLinkTest {
    private static final ByteString VALUE = ByteString.copyFrom(new byte[50_000]);

    private final ServedCoordinator served = new ServedCoordinator(Form.AGENT);

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    /** Opens watches whose application reads only their first message. */
    private List<Received<WatchValuesResponse>> paused(int number) {
        return paused(number, _ -> "config");
    }

    private List<Received<WatchValuesResponse>> paused(int number, IntFunction<String> keys) {
        ManagedChannel application = served.connect();
        List<Received<WatchValuesResponse>> watches = new ArrayList<>();
        for (int i = 0; i < number; i++) {
            watches.add(paused(application, KeyRange.newBuilder().setKey(keys.apply(i))));
        }
        return watches;
    }

    private static Received<WatchValuesResponse> paused(ManagedChannel application, KeyRange.Builder range) {
        var watch = new Received<WatchValuesResponse>(false);
        ValueServiceGrpc.newStub(application)
                .watchValues(WatchValuesRequest.newBuilder().setRange(range).build(), watch);
        watch.read(1);
        watch.next();
        return watch;
    }

    private List<Long> put(int times) {
        var request = PutValueRequest.newBuilder().setKey("config").setValue(VALUE).build();
        return Stream.generate(() -> served.values().putValue(request).getRevision()).limit(times).toList();
    }

    @Test
    void equalWatchesOfOneApplicationShareAWatchAtTheMemberUntilTheLastOneEnds() {
        List<Received<WatchValuesResponse>> watches = paused(100);
        await().until(() -> served.coordinator.watches() == 1);
        watches.getFirst().cancel();

        List<Long> revisions = put(3);

        for (Received<WatchValuesResponse> watch : watches.subList(1, watches.size())) {
            watch.read(revisions.size());
            revisions.forEach(revision -> assertThat(watch.next().getRevision()).isEqualTo(revision));
            watch.cancel();
        }
        await().until(() -> served.coordinator.watches() == 0);
    }

    @Test
    void equalMessagesOfPausedWatchesWaitOnceAndNoneIsLost() {
        List<Received<WatchValuesResponse>> watches = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            watches.add(paused(served.connect(), KeyRange.newBuilder()
                    .setBounds(KeyRange.Bounds.newBuilder().setEnd("d" + i)))); // so they share no call
        }

        List<Long> revisions = put(30); // 30 MB in all, and 8 MiB are allowed

        for (Received<WatchValuesResponse> watch : watches) {
            watch.read(revisions.size());
            revisions.forEach(revision -> assertThat(watch.next().getRevision()).isEqualTo(revision));
        }
    }

    @Test
    void aWatchThatFallsBehindEndsAndNamesTheLastRevisionThatItDelivered() {
        Received<WatchValuesResponse> watch = paused(1).getFirst();

        put(100);

        await().until(() -> served.coordinator.watches() == 0);
        watch.read(100);
        long last = 0;
        Object next = watch.any();
        for (; next instanceof WatchValuesResponse message; next = watch.any()) {
            last = message.getRevision();
        }
        Shown shown = Shown.of((Throwable) next);
        assertThat(shown.reason()).isEqualTo("SLOW_CONSUMER");
        assertThat(shown.metadata()).containsEntry("current", Long.toString(last));
    }

    @Test
    void anErrorOfTheMemberComesAfterTheMessagesBeforeIt() {
        Received<WatchValuesResponse> watch = paused(1).getFirst();
        List<Long> revisions = put(10);

        served.coordinator.endWatches(Failure.COMPACTED, 1);
        put(1); // its answer follows the error

        watch.read(revisions.size() + 1);
        revisions.forEach(revision -> assertThat(watch.next().getRevision()).isEqualTo(revision));
        assertThat(Shown.of(watch.error()).reason()).isEqualTo("REVISION_COMPACTED");
    }

    @Test
    void eachApplicationMayHaveAsManySessionsAndWatchesAsAtAMember() {
        for (int application = 0; application < 2; application++) {
            var sessions = SessionServiceGrpc.newBlockingStub(served.connect());
            for (int i = 0; i < CallLimits.DEFAULT.sessionsMax(); i++) {
                sessions.createSession(CreateSessionRequest.getDefaultInstance());
            }
            String prefix = "config-" + application + "-";
            paused(CallLimits.DEFAULT.watchesMax(), i -> prefix + i);
        }

        assertThat(served.coordinator.watches()).isEqualTo(2 * CallLimits.DEFAULT.watchesMax());
    }

    @Test
    void largeRequestsWaitWhileTooManyAreAtTheMemberAndFollowAfterwards() {
        served.coordinator.fallSilent();
        var large = PutValueRequest.newBuilder().setKey("a")
                .setValue(ByteString.copyFrom(new byte[1_000_000])).build();
        var values = ValueServiceGrpc.newStub(served.channel).withDeadlineAfter(2, TimeUnit.MINUTES);
        List<Received<PutValueResponse>> waiting = new ArrayList<>();
        int atOnce = (CallLimits.DEFAULT.turnBytesMax() - ApiSettings.REQUEST_BYTES_MAX)
                / large.getSerializedSize();
        while (waiting.size() < 3 * atOnce) {
            waiting.add(new Received<>());
            values.putValue(large, waiting.getLast());
            awaitCallsAtMember(Math.min(waiting.size(), atOnce));
        }
        await().until(() -> served.loop().submit(served.sidecar.common()::openCalls).get() == waiting.size());
        awaitCallsAtMember(atOnce);

        served.coordinator.speakAgain();
        waiting.subList(0, atOnce).forEach(Received::cancel);

        assertThat(waiting.subList(atOnce, waiting.size()))
                .allSatisfy(put -> assertThat(put.next().getRevision()).isPositive());
    }

    @Test
    void largeRequestsAreRefusedWhileTooManyWaitForTheMemberAndAcceptedAfterwards() {
        served.coordinator.fallSilent();
        int firstWindowBytes = 16 << 10;
        var large = PutValueRequest.newBuilder().setKey("a").setValue(VALUE).build();
        int admitted = CallLimits.DEFAULT.turnBytesMax() / VALUE.size()
                + CallLimits.DEFAULT.requestBytesMax() / firstWindowBytes;
        var values = ValueServiceGrpc.newStub(served.channel).withDeadlineAfter(2, TimeUnit.MINUTES);
        List<Received<PutValueResponse>> writes =
                Stream.generate(Received<PutValueResponse>::new).limit(2L * admitted).toList();
        writes.forEach(write -> values.putValue(large, write));

        Shown refused = Shown.of(writes.getLast().error());

        assertThat(refused.reason()).isEqualTo("OVERLOADED");
        assertThat(refused.metadata()).doesNotContainKey("maybe_applied");
        writes.forEach(Received::cancel);
        await().until(() -> served.loop().submit(served.sidecar.common()::openCalls).get() == 0);
        served.coordinator.speakAgain();
        assertThat(served.values().putValue(large).getRevision()).isPositive();
    }

    @Test
    void callsBeyondTheWindowWaitInTheAgentAndAreAnsweredLater() {
        served.coordinator.fallSilent();
        var values = ValueServiceGrpc.newStub(served.channel).withDeadlineAfter(2, TimeUnit.MINUTES);
        List<Received<PutValueResponse>> calls = new ArrayList<>();
        for (int i = 0; i <= CallWindow.CALLS_MAX; i++) {
            if (i == CallWindow.CALLS_MAX) {
                awaitCallsAtMember(i); // calls can overtake each other while the channel connects
            }
            calls.add(new Received<>());
            values.putValue(PutValueRequest.newBuilder().setKey("a").build(), calls.getLast());
        }
        await().until(() -> served.loop().submit(served.sidecar.common()::openCalls).get() == calls.size());
        awaitCallsAtMember(CallWindow.CALLS_MAX);

        served.coordinator.speakAgain();
        calls.getFirst().cancel();

        assertThat(calls.getLast().next().getRevision()).isPositive();
    }

    private void awaitCallsAtMember(int number) {
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> served.loop().submit(served.api.common()::openCalls).get() == number);
    }
}
