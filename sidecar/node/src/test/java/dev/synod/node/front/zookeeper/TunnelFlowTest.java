package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class TunnelFlowTest {
    private final TunnelFlow.Pool pool = new TunnelFlow.Pool();

    /** One direction of a tunnel. */
    private final class Transfer {
        private final TunnelFlow sender = new TunnelFlow(new TunnelFlow.Pool());
        private final TunnelFlow receiver = new TunnelFlow(pool);
        private int waiting;

        Transfer(int bytes) {
            waiting = bytes;
        }

        /** Sends all that the credit allows, and returns the number of bytes. */
        int send() {
            int before = waiting;
            while (waiting > 0 && sender.sendable() > 0) {
                int bytes = Math.min(waiting, sender.sendable());
                waiting -= bytes;
                sender.sent(bytes);
                receiver.received(bytes, 0, waiting);
                assertThat(receiver.mayReceive()).isTrue();
            }
            return before - waiting;
        }

        void roundTrip() {
            sender.received(0, receiver.consumed(send()), 0);
        }

        int roundTripsToTheEnd() {
            int trips = 0;
            for (; waiting > 0 && trips < 10_000; trips++) {
                roundTrip();
            }
            return trips;
        }
    }

    @Test
    void aMegabyteNeedsFewRoundTripsHoweverManyTunnelsHaveCarriedOneBefore() {
        for (int i = 0; i < 100; i++) {
            assertThat(new Transfer(1_000_000).roundTripsToTheEnd()).isEqualTo(5);
        }
    }

    @Test
    void aThousandTunnelsThatAreNotReadHoldTheirWindowsAndThePool() {
        long held = 0;
        for (int i = 0; i < 1_000; i++) {
            var unread = new Transfer(10_000_000);
            unread.roundTrip();
            held += unread.send();
        }

        assertThat(held).isLessThanOrEqualTo(1_000L * TunnelFlow.WINDOW_BYTES + TunnelFlow.POOL_BYTES);
        assertThat(new Transfer(100 * TunnelFlow.WINDOW_BYTES).roundTripsToTheEnd()).isLessThanOrEqualTo(100);
    }

    @Test
    void aClosedTunnelReturnsWhatItHasTaken() {
        for (int i = 0; i < 100; i++) {
            var unread = new Transfer(10_000_000);
            unread.roundTrip();
            unread.receiver.close();
        }

        assertThat(new Transfer(1_000_000).roundTripsToTheEnd()).isEqualTo(5);
    }

    @Test
    void anEndThatIgnoresItsCreditIsReadOnlyAsFastAsItsBytesAreConsumed() {
        var flow = new TunnelFlow(pool);

        flow.received(TunnelFlow.MESSAGE_BYTES, 0, 0);

        assertThat(flow.mayReceive()).isFalse();
        flow.consumed(TunnelFlow.MESSAGE_BYTES);
        assertThat(flow.mayReceive()).isTrue();
    }
}
