package dev.synod.claim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.claim.RequestWindow.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class RequestWindowTest {
    private final RequestWindow window = new RequestWindow(RequestWindow.SPAN_MAX, Thread::currentThread);
    private final List<Long> begun = new ArrayList<>();

    @Test
    void acknowledgesOnlyRequestsBelowTheOldestOneThatHasNotEnded() {
        begin(3, Kind.SHORT);

        window.end(2);

        assertThat(window.ackedBelow(3)).isEqualTo(1);
        window.end(1);
        assertThat(window.ackedBelow(3)).isEqualTo(3);
    }

    @Test
    void aRequestDoesNotAcknowledgeItself() {
        begin(1, Kind.SHORT);

        assertThat(window.ackedBelow(1)).isEqualTo(1);
    }

    @Test
    void delaysRequestsThatTheSessionWouldRefuse() {
        begin(RequestWindow.SPAN_MAX + 5, Kind.SHORT);

        assertThat(begun).hasSize(RequestWindow.SPAN_MAX);
        window.end(1);
        assertThat(begun).hasSize(RequestWindow.SPAN_MAX + 1);
        window.end(3);
        assertThat(begun).hasSize(RequestWindow.SPAN_MAX + 1);
        window.end(2);
        assertThat(begun).hasSize(RequestWindow.SPAN_MAX + 3);
    }

    @Test
    void givesUpTheResponseOfAWaitingRequestWhenOthersNeedSpace() {
        begin(1, Kind.WAITING);

        for (long id = 2; id < 3 * RequestWindow.SPAN_MAX; id++) {
            begin(1, Kind.SHORT);
            window.end(id);
        }

        assertThat(begun).hasSize(3 * RequestWindow.SPAN_MAX - 1);
        assertThat(window.ackedBelow(2)).isEqualTo(2);
    }

    @Test
    void aWithdrawalStartsWhenItCanAcknowledgeAllEarlierRequests() {
        begin(1, Kind.WAITING);
        begin(1, Kind.SHORT);
        begin(1, Kind.WAITING);
        List<Long> acknowledged = new ArrayList<>();

        window.begin(Kind.WITHDRAWAL, id -> acknowledged.add(window.ackedBelow(id)));

        begin(1, Kind.WAITING);
        assertThat(begun).as("later requests do not wait").containsExactly(1L, 2L, 3L, 4L);
        assertThat(acknowledged).isEmpty();
        assertThat(window.ackedBelow(4)).isEqualTo(2);
        window.end(2);
        assertThat(acknowledged).containsExactly(4L);
    }

    @Test
    void requestsThatEndAsSoonAsTheyStartDoNotFillTheStack() {
        begin(RequestWindow.SPAN_MAX, Kind.SHORT);
        int held = 100_000;
        for (int i = 0; i < held; i++) {
            window.begin(Kind.SHORT, id -> {
                begun.add(id);
                window.end(id);
            });
        }

        for (long id = RequestWindow.SPAN_MAX; id > 0; id--) {
            window.end(id);
        }

        assertThat(begun).hasSize(RequestWindow.SPAN_MAX + held);
    }

    @Test
    void aRequestStartsWhileAnotherThreadIsStillStartingOne() throws Exception {
        CountDownLatch starting = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        Thread slow = new Thread(() -> window.begin(Kind.SHORT, id -> {
            starting.countDown();
            awaitUninterrupted(goOn);
        }));
        slow.start();
        starting.await();

        begin(1, Kind.SHORT);

        assertThat(begun).containsExactly(2L);
        goOn.countDown();
        slow.join();
    }

    private static void awaitUninterrupted(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interrupted) {
            throw new IllegalStateException(interrupted);
        }
    }

    private void begin(int count, Kind kind) {
        for (int i = 0; i < count; i++) {
            window.begin(kind, begun::add);
        }
    }
}
