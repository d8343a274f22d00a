package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Status;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The error of a task says whether one of its writes may have taken effect. */
class TaskWritesTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final ScriptedSidecar sidecar = new ScriptedSidecar().ttl(Duration.ofMinutes(5));
    private final Coordination coordination = sidecar.client().connect();
    private final Values values = coordination.values();

    @AfterEach
    void stop() {
        coordination.forceClose();
        sidecar.close();
    }

    @Test
    void aLossDuringAWriteSaysSoEvenIfTheTaskIgnoresItsError() {
        assertThat(lossOf(handle -> {
            sidecar.put.next((request, out) -> handle.signal("a test"));
            return assertThatThrownBy(() -> values.update("k", old -> Value.EMPTY));
        }).maybeApplied()).isTrue();
    }

    @Test
    void aLossDuringAnAsynchronousWriteSaysSo() {
        assertThat(lossOf(handle -> {
            sidecar.put.next((request, out) -> handle.signal("a test"));
            return values.putAsync("k", Value.EMPTY).get();
        }).maybeApplied()).isTrue();
    }

    @Test
    void aLossDuringTheWriteOfANestedTaskSaysSo() {
        assertThat(lossOf(handle -> {
            sidecar.put.next((request, out) -> handle.signal("a test"));
            return coordination.lock("b").call(LONG, inner -> values.put("k", Value.EMPTY));
        }).maybeApplied()).isTrue();
    }

    @Test
    void aLossDuringAReadLeavesNoDoubt() {
        assertThat(lossOf(handle -> {
            sidecar.get.next((request, out) -> handle.signal("a test"));
            return values.update("k", old -> Value.EMPTY);
        }).maybeApplied()).isFalse();
    }

    @Test
    void aLossThatDiscardsTheResultOfAWriteSaysSo() {
        assertThat(lossOf(handle -> {
            long revision = values.put("k", Value.EMPTY);
            handle.signal("a test");
            return revision;
        }).maybeApplied()).isTrue();
    }

    @Test
    void aLossAfterARefusedWriteLeavesNoDoubt() {
        sidecar.put.nextFailure(ScriptedSidecar.error(Status.Code.ABORTED, "REVISION_MISMATCH", false, 11));

        assertThat(lossOf(handle -> {
            values.putIf("k", Value.EMPTY, 5);
            handle.signal("a test");
            return 0;
        }).maybeApplied()).isFalse();
    }

    @Test
    void theInterruptOfTheCallerCarriesTheDoubt() {
        Thread caller = Thread.currentThread();
        sidecar.put.next((request, out) -> caller.interrupt());

        InterruptedException interrupted = catchThrowableOfType(InterruptedException.class,
                () -> coordination.lock("a").call(LONG, handle -> values.put("k", Value.EMPTY)));

        assertThat(interrupted.getSuppressed()).singleElement().isInstanceOfSatisfying(
                CoordinationException.class, failure -> assertThat(failure.maybeApplied()).isTrue());
    }

    private LockLostException lossOf(LockTask<Object, Exception> task) {
        return catchThrowableOfType(LockLostException.class, () -> coordination.lock("a").call(LONG, task));
    }
}
