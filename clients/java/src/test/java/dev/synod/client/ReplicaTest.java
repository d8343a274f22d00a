package dev.synod.client;

import static dev.synod.client.ScriptedHolds.PATIENCE;
import static dev.synod.client.ScriptedHolds.TTL;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_FAILED;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_LOST;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_NOT_STARTED;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_SUCCEEDED;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a replica sends to a scripted sidecar. The test kit has the tests with real ones. */
final class ReplicaTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScriptedHolds sidecar = new ScriptedHolds();
    private final Group group = sidecar.client.group("orders").shards(64);
    private final BlockingQueue<Shard> started = new LinkedBlockingQueue<>();
    private long place;
    private long waiting;

    ReplicaTest() throws IOException {}

    @AfterEach
    void stop() {
        threads.shutdownNow();
        sidecar.close();
    }

    @Test
    void theShardOfAKeyIsItsUnsignedCrc32ModuloTheCount() {
        assertThat(group.shardOf("tenant-17")).isEqualTo(6);
        assertThat(group.shards(1000).shardOf("tenant-17")).isEqualTo(806);
        assertThat(group.shards(1000).shardOf("größe-東京")).isEqualTo(571);
    }

    @Test
    void shardsAndTasksNeedEachOther() {
        assertThatThrownBy(group::join).hasMessageContaining("call start(task)");
        assertThatThrownBy(() -> group.shards(0).start(shard -> {})).hasMessageContaining("shards(count)");
        assertThatThrownBy(() -> group.shards(0).shardOf("a")).hasMessageContaining("shards(count)");
    }

    @Test
    void settingsBeyondTheirLimitsAreRefusedWithoutTheSidecar() {
        assertThatThrownBy(() -> group.shards(1025)).hasMessage("shards is 1025; allowed: 0 to 1024");
        assertThatThrownBy(() -> group.maxShards(-1)).hasMessage("maxShards is -1; allowed: 0 to 1024");
        assertThatThrownBy(() -> group.value(Value.of(new byte[513]))).hasMessageContaining("at most 512");
    }

    @Test
    void replicasWithAnotherNumberOfShardsOwnNoKey() {
        var previous = new ReplicaView("1", "a", Value.EMPTY, List.of(6), 32, false);
        var current = new ReplicaView("2", "b", Value.EMPTY, List.of(6), 64, false);

        assertThat(new GroupView("orders", 64, List.of(previous)).ownerOf("tenant-17")).isEmpty();
        assertThat(new GroupView("orders", 64, List.of(previous, current)).ownerOf("tenant-17"))
                .contains(current);
    }

    @Test
    void aViewHasNoOwnerForAShardBeyondTheNumberInForce() {
        var previous = new ReplicaView("1", "a", Value.EMPTY, List.of(40), 64, false);

        assertThat(new GroupView("orders", 32, List.of(previous)).owner(40)).isEmpty();
    }

    @Test
    void aServiceThatTheSidecarLacksEndsAReadAndAWatch() {
        assertThatThrownBy(group::replicas).hasMessageContaining("does not support this request");
        try (Watch watch = group.watch(view -> {})) {
            assertThatThrownBy(() -> watch.ended().get(1, MINUTES))
                    .hasMessageContaining("does not support this request");
        }
    }

    @Test
    void aReplicaOfAFullGroupKeepsTrying() throws Exception {
        Future<Replica> starting = threads.submit(() -> group.start(Shard::awaitSignal));

        sidecar.end(expectJoin(), "GROUP_FULL", Status.Code.RESOURCE_EXHAUSTED);

        Replica replica = starting.get(1, MINUTES);
        assertThat(replica.isJoined()).isFalse();
        admit(expectJoin());
        assertThat(replica.awaitJoined(PATIENCE)).isTrue();
    }

    @Test
    void theInterruptOfAMoveIsNoFailureButAnotherExceptionIs() throws Exception {
        start(shard -> {
            try {
                new CountDownLatch(1).await();
            } catch (InterruptedException signal) {
                throw shard.number() == 1 ? new IOException(signal) : new IOException("expected by the test");
            }
        });

        sidecar.confirm(move(grantShard(1)), JOB_OUTCOME_SUCCEEDED);
        sidecar.confirm(move(grantShard(2)), JOB_OUTCOME_FAILED);

        assertThat(sidecar.lastDrop.getError()).isEqualTo("java.io.IOException: expected by the test");
    }

    @Test
    void aLossDuringAMoveInterruptsTheTaskAgain() throws Exception {
        var moving = new CompletableFuture<Shard>();
        var interrupted = new CountDownLatch(1);
        start(shard -> {
            shard.awaitSignal();
            moving.complete(shard);
            try {
                new CountDownLatch(1).await();
            } finally {
                interrupted.countDown();
            }
        });
        long id = move(grantShard(1));
        Shard shard = moving.get(1, MINUTES);
        assertThat(shard.isMoving()).isTrue();

        sidecar.end(id, "BROKEN", Status.Code.ABORTED);

        assertThat(interrupted.await(1, MINUTES)).isTrue();
        assertThat(shard.isMoving()).isFalse();
        assertThat(shard.isHeld()).isFalse();
    }

    @Test
    void aReplicaJoinsAgainWithTheShardsThatItHasLost() throws Exception {
        Replica replica = start(Shard::awaitSignal);
        grantShard(7);
        sidecar.confirm(move(grantShard(8)), JOB_OUTCOME_SUCCEEDED);
        grantShard(9);

        sidecar.cut();
        sidecar.end(expectJoin(7, 9), "PERMISSION_DENIED", Status.Code.PERMISSION_DENIED);
        assertThat(replica.isJoined()).isFalse();
        admit(expectJoin(7, 9));
        sidecar.cut();
        admit(expectJoin(7, 9));
        grantShard(3);
        sidecar.cut();

        expectJoin(3);
    }

    @Test
    void afterTheEndOfItsGuaranteeAReplicaDropsItsPlaceAndJoinsAgain() throws Exception {
        start(Shard::awaitSignal);
        long shard = grantShard(7);

        sidecar.time.sleepMachine(TTL.toNanos());

        // The join does not wait for the end of the task, so it can come before the drop of the shard.
        List<HoldRequest> requests = List.of(sidecar.next(), sidecar.next(), sidecar.next(), sidecar.next());
        List<HoldRequest.Drop> drops =
                requests.stream().filter(HoldRequest::hasDrop).map(HoldRequest::getDrop).toList();
        assertThat(drops).extracting(HoldRequest.Drop::getId)
                .containsExactlyInAnyOrder(place, waiting, shard);
        assertThat(drops).filteredOn(drop -> drop.getId() == shard).extracting(HoldRequest.Drop::getOutcome)
                .containsExactly(JOB_OUTCOME_LOST);
        assertThat(requests).filteredOn(HoldRequest::hasHold).singleElement()
                .satisfies(request -> assertJoin(request.getHold(), 7));
    }

    @Test
    void aGrantThatCrossesALeaveIsNotStarted() throws Exception {
        Future<?> closing = threads.submit(start(Shard::awaitSignal)::close);
        sidecar.expectDrop(waiting, JOB_OUTCOME_NOT_STARTED);

        sidecar.grant(HoldResponse.Granted.newBuilder().setId(waiting));
        sidecar.end(waiting, "DROPPED", Status.Code.OK);
        sidecar.confirm(place, JOB_OUTCOME_NOT_STARTED);

        closing.get(1, MINUTES);
        assertThat(started).isEmpty();
        assertThat(sidecar.requests).isEmpty();
    }

    /** Its task exits the JVM for the shard 1, and waits for its signal otherwise. */
    static final class Exiting {
        private Exiting() {}

        public static void main(String[] arguments) {
            Coordination.builder().endpoint(arguments[0]).ttl(TTL).callTimeout(PATIENCE)
                    .connectTimeout(PATIENCE).connectLazily().group("orders").shards(64).start(shard -> {
                        if (shard.number() == 1) {
                            System.in.read();
                            System.exit(3);
                        }
                        System.out.println("running");
                        shard.awaitSignal();
                    });
        }
    }

    @Test
    @Tag("slow")
    void aJvmThatExitsHandsItsShardsOver() throws Exception {
        Process process = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                Exiting.class.getName(), sidecar.endpoint())
                .redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try {
            admit(expectJoin());
            long working = grant(0);
            long exiting = grant(1);
            assertThat(process.inputReader().readLine()).isEqualTo("running");

            process.getOutputStream().close();

            assertThat(List.of(sidecar.next(), sidecar.next(), sidecar.next())).map(HoldRequest::getDrop)
                    .extracting(HoldRequest.Drop::getId, HoldRequest.Drop::getOutcome)
                    .containsExactlyInAnyOrder(tuple(exiting, JOB_OUTCOME_FAILED),
                            tuple(waiting, JOB_OUTCOME_NOT_STARTED), tuple(place, JOB_OUTCOME_NOT_STARTED));
            sidecar.end(exiting, "DROPPED", Status.Code.OK);
            sidecar.end(waiting, "DROPPED", Status.Code.OK);
            sidecar.confirm(move(working), JOB_OUTCOME_SUCCEEDED);
            sidecar.end(place, "DROPPED", Status.Code.OK);
            await().atMost(PATIENCE).until(() -> !process.isAlive());
            assertThat(process.exitValue()).isEqualTo(3);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aTaskHasTheRestOfItsGuaranteeToStopAfterAReset() throws Exception {
        assertThat(timeToStopAfter(sidecar::cut)).isGreaterThan(TTL.dividedBy(2));
    }

    @Test
    void aTaskHasNoTimeToStopAfterTheEndOfItsSession() throws Exception {
        sidecar.resumeRefusal = ScriptedHolds.expired();

        assertThat(timeToStopAfter(sidecar::expire)).isZero();
    }

    @Test
    void aResumedSessionKeepsOnlyTheShardsWhoseTasksStillRun() throws Exception {
        List<CompletableFuture<Void>> mayEnd = List.of(new CompletableFuture<>(), new CompletableFuture<>());
        start(shard -> mayEnd.get(shard.number()).join());
        long first = grantShard(0);
        long second = grantShard(1);

        sidecar.cut();

        await().atMost(PATIENCE).untilAsserted(
                () -> assertThat(sidecar.keptTokens).containsExactlyInAnyOrder(first, second));
        mayEnd.get(0).complete(null);
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(sidecar.keptTokens).containsExactly(second));
        assertThat(sidecar.closedSessions).hasValue(0);
        mayEnd.get(1).complete(null);
        await().atMost(PATIENCE).until(() -> sidecar.closedSessions.get() == 1);
    }

    private Duration timeToStopAfter(Runnable fault) throws Exception {
        var left = new CompletableFuture<Duration>();
        start(shard -> {
            shard.awaitSignal();
            left.complete(shard.stoppingFor());
        });
        grantShard(0);
        fault.run();
        return left.get(1, MINUTES);
    }

    private Replica start(ShardTask task) throws Exception {
        Future<Replica> starting = threads.submit(() -> group.start(shard -> {
            started.add(shard);
            task.run(shard);
        }));
        admit(expectJoin());
        return starting.get(1, MINUTES);
    }

    private long expectJoin(Integer... previousShards) throws InterruptedException {
        HoldRequest.Hold hold = sidecar.next().getHold();
        assertJoin(hold, previousShards);
        return hold.getId();
    }

    private static void assertJoin(HoldRequest.Hold hold, Integer... previousShards) {
        assertThat(hold.getGroup().getName()).isEqualTo("orders");
        assertThat(hold.getGroup().getPreviousShardsList()).containsExactly(previousShards);
    }

    private void admit(long id) throws InterruptedException {
        place = id;
        sidecar.grant(HoldResponse.Granted.newBuilder().setId(id));
        expectWait();
    }

    private void expectWait() throws InterruptedException {
        HoldRequest.Hold hold = sidecar.next().getHold();
        assertThat(hold.getShardOf()).isEqualTo("orders");
        waiting = hold.getId();
    }

    private long grant(int shard) throws InterruptedException {
        long id = waiting;
        sidecar.grant(HoldResponse.Granted.newBuilder().setId(id).setShard(shard));
        expectWait();
        return id;
    }

    /** Returns the id of the hold when its task has started. */
    private long grantShard(int shard) throws InterruptedException {
        long id = grant(shard);
        assertThat(Objects.requireNonNull(started.poll(1, MINUTES)).number()).isEqualTo(shard);
        return id;
    }

    private long move(long id) {
        sidecar.send(HoldResponse.newBuilder()
                .setStop(HoldResponse.Stop.newBuilder().setId(id).setReason("MOVED")));
        return id;
    }
}
