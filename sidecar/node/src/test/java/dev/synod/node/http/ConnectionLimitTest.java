package dev.synod.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.http.ConnectionLimit.Place;
import dev.synod.node.http.ConnectionLimit.WhenAllAreServed;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.junit.jupiter.api.Test;

class ConnectionLimitTest {
    private final ConnectionLimit connectionLimit = new ConnectionLimit(4, 3, WhenAllAreServed.REPLACE);

    /** A connection from that address. */
    private static final class From extends EmbeddedChannel {
        private final String address;

        From(String address) {
            this.address = address;
        }

        @Override
        protected SocketAddress remoteAddress0() {
            return new InetSocketAddress(address, 1);
        }
    }

    private Place take(ConnectionLimit of, From channel) {
        Place place = of.take(channel);
        assertThat(place).isNotNull();
        return place;
    }

    @Test
    void theConnectionThatHasWaitedForItsClientTheLongestMakesSpace() {
        From first = new From("10.0.0.1");
        From second = new From("10.0.0.1");
        Place ofFirst = take(connectionLimit, first);
        take(connectionLimit, second);
        take(connectionLimit, new From("10.0.0.1"));
        ofFirst.served(true);
        ofFirst.served(false);

        take(connectionLimit, new From("10.0.0.1"));

        assertThat(second.isOpen()).isFalse();
        assertThat(first.isOpen()).isTrue();
    }

    @Test
    void manyConnectionsOfOneAddressCostAnotherAddressNothing() {
        From kubelet = new From("10.0.0.2");
        take(connectionLimit, kubelet);
        for (int i = 0; i < 100; i++) {
            take(connectionLimit, new From("10.0.0.1"));
        }
        take(connectionLimit, new From("10.0.0.3"));

        assertThat(kubelet.isOpen()).isTrue();
    }

    @Test
    void aConnectionThatIsServedKeepsItsPlaceWhileAnotherWaitsForItsClient() {
        From served = new From("10.0.0.1");
        take(connectionLimit, served).served(true);
        take(connectionLimit, new From("10.0.0.1"));
        for (int i = 0; i < 10; i++) {
            take(connectionLimit, new From("10.0.0.1"));
        }

        assertThat(served.isOpen()).isTrue();
    }

    @Test
    void whenAllAreServedAPortReplacesTheOldestOrRefusesTheNewOne() {
        ConnectionLimit refusing = new ConnectionLimit(1, 1, WhenAllAreServed.REFUSE);
        From kept = new From("10.0.0.1");
        take(refusing, kept).served(true);
        ConnectionLimit replacing = new ConnectionLimit(1, 1, WhenAllAreServed.REPLACE);
        From replaced = new From("10.0.0.1");
        take(replacing, replaced).served(true);

        assertThat(refusing.take(new From("10.0.0.1"))).isNull();
        take(replacing, new From("10.0.0.1"));

        assertThat(kept.isOpen()).isTrue();
        assertThat(replaced.isOpen()).isFalse();
    }

    @Test
    void aClosedConnectionLeavesItsPlace() {
        From kept = new From("10.0.0.1");
        take(connectionLimit, kept);
        for (int i = 0; i < 10; i++) {
            From passing = new From("10.0.0.1");
            take(connectionLimit, passing);
            passing.close();
        }

        assertThat(kept.isOpen()).isTrue();
    }
}
