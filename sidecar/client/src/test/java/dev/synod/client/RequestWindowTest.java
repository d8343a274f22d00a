package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.client.Attempts.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class RequestWindowTest {
    private final RequestWindow window = new RequestWindow();
    private final List<Long> begun = new ArrayList<>();

    @Test
    void acknowledgesOnlyRequestsBelowTheOldestOneThatHasNotEnded() {
        begin(3, Kind.REMEMBERED);

        window.end(2);

        assertThat(window.ackedBelow(3)).isEqualTo(1);
        window.end(1);
        assertThat(window.ackedBelow(3)).isEqualTo(3);
    }

    @Test
    void aRequestDoesNotAcknowledgeItself() {
        begin(1, Kind.REMEMBERED);

        assertThat(window.ackedBelow(1)).isEqualTo(1);
    }

    @Test
    void delaysRequestsThatTheSessionWouldRefuse() {
        begin(RequestWindow.SPAN_MAX + 5, Kind.REMEMBERED);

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
            begin(1, Kind.REMEMBERED);
            window.end(id);
        }

        assertThat(begun).hasSize(3 * RequestWindow.SPAN_MAX - 1);
        assertThat(window.isOpen(1)).isFalse();
    }

    @Test
    void aWithdrawalStartsWhenItCanAcknowledgeAllEarlierRequests() {
        begin(1, Kind.WAITING);
        begin(1, Kind.REMEMBERED);
        begin(1, Kind.WAITING);
        List<Long> acknowledged = new ArrayList<>();

        window.begin(Kind.WITHDRAWAL, id -> acknowledged.add(window.ackedBelow(id)));

        begin(1, Kind.WAITING);
        assertThat(begun).as("later requests do not wait").containsExactly(1L, 2L, 3L, 4L);
        assertThat(acknowledged).isEmpty();
        assertThat(window.isOpen(3)).as("no request could acknowledge it yet").isTrue();
        window.end(2);
        assertThat(acknowledged).containsExactly(4L);
        assertThat(window.isOpen(3)).isFalse();
        assertThat(window.isOpen(4)).isTrue();
    }

    @Test
    void requestsThatEndAsSoonAsTheyStartDoNotFillTheStack() {
        begin(RequestWindow.SPAN_MAX, Kind.REMEMBERED);
        int held = 100_000;
        for (int i = 0; i < held; i++) {
            window.begin(Kind.REMEMBERED, id -> {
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
        Thread slow = new Thread(() -> window.begin(Kind.REMEMBERED, id -> {
            starting.countDown();
            awaitUninterrupted(goOn);
        }));
        slow.start();
        starting.await();

        begin(1, Kind.REMEMBERED);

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
