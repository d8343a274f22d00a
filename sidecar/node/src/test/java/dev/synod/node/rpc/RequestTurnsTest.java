package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RequestTurnsTest {
    private static final int LARGEST = ApiSettings.REQUEST_BYTES_MAX;

    private final Queue<Runnable> timer = new ArrayDeque<>();
    private RequestTurns turns = new RequestTurns(LARGEST, timer::add);
    private final List<Request> admitted = new ArrayList<>();
    private final List<Request> refused = new ArrayList<>();

    private final class Request implements RequestTurns.Sender {
        private final String client;
        private final RequestTurns.Turn turn;
        private boolean isSilent;

        /** @param client a letter for its name, and one for its connection */
        Request(String client, int bytes) {
            this.client = client;
            this.turn = turns.await(List.of(client.charAt(0), client.charAt(1)), bytes, this);
        }

        @Override
        public void proceed() {
            admitted.add(this);
        }

        @Override
        public boolean wasHeard() {
            return !isSilent;
        }

        @Override
        public void refuse() {
            refused.add(this);
        }
    }

    private List<Request> send(String... clients) {
        return Stream.of(clients).map(client -> new Request(client, LARGEST)).toList();
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            timer.remove().run();
        }
    }

    @Test
    void namesTakeTurnsAndThenTheirConnections() {
        List<Request> all = send("c1", "a1", "a1", "a2", "a3", "b1", "b1");

        for (int i = 0; i < all.size(); i++) {
            assertThat(admitted).hasSize(i + 1);
            admitted.getLast().turn.end();
        }

        assertThat(admitted).map(request -> request.client)
                .containsExactly("c1", "a1", "b1", "a2", "b1", "a3", "a1");
    }

    @Test
    void oneClientLeavesRoomForAnother() {
        turns = new RequestTurns(3L * LARGEST, timer::add);

        send("a1", "a1", "a1", "a2");

        assertThat(admitted).map(request -> request.client).containsExactly("a1", "a1", "a2");
    }

    @Test
    void smallerRequestsDoNotPassOneWhoseTurnIsNext() {
        var first = new Request("a1", LARGEST / 2);
        var large = new Request("b1", LARGEST);
        var later = new Request("c1", LARGEST / 2);
        assertThat(admitted).containsExactly(first);

        large.turn.end();

        assertThat(admitted).containsExactly(first, later);
    }

    @Test
    void aSilentClientLosesItsTurnAndItsWaitingRequests() {
        List<Request> frozen = send("a1", "a1", "a1");
        frozen.getFirst().isSilent = true;
        Request healthy = send("a2").getFirst();

        check(RequestTurns.SILENT_CHECKS_MAX);

        assertThat(refused).containsExactlyInAnyOrderElementsOf(frozen);
        assertThat(admitted).containsExactly(frozen.getFirst(), healthy);
    }

    @Test
    void aSlowClientKeepsItsTurnUntilAnotherHasWaitedTooLong() {
        List<Request> slow = send("a1", "a1");
        check(2 * RequestTurns.CHECKS_MAX);
        Request other = send("b1").getFirst();
        check(RequestTurns.CHECKS_MAX - 1);
        assertThat(refused).isEmpty();

        check(1);

        assertThat(refused).containsExactlyInAnyOrderElementsOf(slow);
        assertThat(admitted).endsWith(other);
    }

    @Test
    void aRequestThatHasArrivedLosesItsTurnButIsNeverRefused() {
        List<Request> all = send("a1", "b1");
        all.getFirst().isSilent = true;
        all.getFirst().turn.arrived();

        check(RequestTurns.CHECKS_MAX);

        assertThat(admitted).isEqualTo(all);
        assertThat(refused).isEmpty();
    }
}
