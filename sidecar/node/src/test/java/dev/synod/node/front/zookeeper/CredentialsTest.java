package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.state.tree.AuthId;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Credentials prove the same identities as at a ZooKeeper server. */
final class CredentialsTest {
    private static final AuthId ADDRESS = new AuthId("ip", "10.1.2.3");

    private static @Nullable AuthId read(String scheme, byte @Nullable [] shown) {
        return Credentials.read(RequestFormsTest.written(new AuthPacket(0, scheme, shown)), ADDRESS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"anna:secret", "anna:", "anna:a:b", "anna", ":secret", ""})
    void aDigestIsThatOfZooKeeper(String text) throws Exception {
        assertThat(read("digest", text.getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(new AuthId("digest", DigestAuthenticationProvider.generateDigest(text)));
    }

    @Test
    void unknownSchemesAndMissingCredentialsProveNothing() {
        assertThat(read("kerberos", new byte[1])).isNull();
        assertThat(read("digest", null)).isNull();
        assertThat(Credentials.read(Unpooled.EMPTY_BUFFER, ADDRESS)).isNull();
    }
}
