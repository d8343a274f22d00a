package dev.synod.node.front.zookeeper;

import dev.synod.state.tree.AuthId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Settings of ZooKeeper's protocol.
 *
 * @param ttlMin shortest timeout of a session, whatever the client asks for
 * @param ttlMax longest one
 * @param grace how long a session lives at most after its client closed the connection; null for its timeout
 * @param superDigest the {@code digest} identity that may do everything; empty for none
 * @param podAddress the {@code ip} identity of clients on loopback; empty for the address of the connection
 */
public record ZooKeeperSettings(
        Duration ttlMin, Duration ttlMax, @Nullable Duration grace, String superDigest, String podAddress) {
    int ttlMillis(int wanted) {
        return Math.clamp(wanted, Math.toIntExact(ttlMin.toMillis()), Math.toIntExact(ttlMax.toMillis()));
    }

    boolean isSuper(AuthId identity) {
        return identity.scheme().equals("digest") && identity.id().equals(superDigest);
    }
}
