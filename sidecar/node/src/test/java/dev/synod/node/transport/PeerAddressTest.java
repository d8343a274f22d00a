package dev.synod.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;

final class PeerAddressTest {
    private static final InetSocketAddress OLD = new InetSocketAddress(1);
    private static final InetSocketAddress NEW = new InetSocketAddress(2);

    private final PeerAddress peer = new PeerAddress();

    @Test
    void aCachedAnswerDoesNotReplaceAnAnnouncedAddress() {
        peer.announced(NEW);

        peer.resolved(OLD, true);
        peer.resolved(OLD, false);

        assertThat(peer.next()).isEqualTo(NEW);
    }

    @Test
    void aNewAnswerReplacesTheAddressOfAPeerThatIsGone() {
        peer.announced(OLD);

        peer.resolved(NEW, false);

        assertThat(peer.next()).isEqualTo(NEW);
    }

    @Test
    void failuresAlternateBetweenBothAddresses() {
        peer.resolved(OLD, false);
        peer.announced(NEW);

        peer.failed(NEW);
        peer.announced(NEW);
        assertThat(peer.next()).isEqualTo(OLD);
        peer.failed(OLD);

        assertThat(peer.next()).isEqualTo(NEW);
    }
}
