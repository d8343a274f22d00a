package dev.synod.cli.dev;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.cli.Run;
import dev.synod.node.testing.PortBlock;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A second address of loopback takes the place of the address of a container. */
@Tag("whole")
@Timeout(180)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the address 127.0.0.2")
final class PublishedPortsTest {
    private static final InetAddress OUTSIDE = InetAddress.ofLiteral("127.0.0.2");

    @Test
    void applicationsAreServedButNotBrowsersPeersOrAdministrators() throws Exception {
        var said = new StringWriter();
        var console = new Console(new PrintWriter(said), true, false);
        try (PortBlock block = PortBlock.reserve();
                LocalCluster cluster = LocalCluster.of(StateFolder.temporary(),
                        ClusterFile.ofOneVoter().withZooKeeper(block.ports().getFirst()), console);
                PublishedPorts published = new PublishedPorts(console)) {
            cluster.start();
            published.open(List.of(OUTSIDE), cluster.applicationPorts());
            Ports ports = cluster.members().getFirst().plan().ports();
            int zookeeper = block.ports().getFirst();

            assertThat(said.toString()).contains("127.0.0.2", "full access");
            assertThat(cluster.applicationPorts()).containsExactly(ports.api(), ports.http(), zookeeper);
            Run put = Run.of("kv", "put", "a", "1", "--endpoint", "127.0.0.2:" + ports.api());
            assertThat(put.status()).as(put.err()).isZero();
            assertThat(get(ports, "Host: localhost:32768")).startsWith("HTTP/1.1 200");
            assertThat(get(ports, "Host: example.test")).startsWith("HTTP/1.1 403");
            assertThat(get(ports, "Host: localhost\r\nOrigin: null")).startsWith("HTTP/1.1 403");
            assertThat(ask(zookeeper, "ruok")).isEqualTo("imok");
            assertThatThrownBy(() -> published.open(List.of(OUTSIDE), List.of(ports.api())))
                    .hasMessageContaining("port " + ports.api() + " cannot be published on 127.0.0.2");
        }
    }

    private static String get(Ports ports, String headers) throws IOException {
        return ask(ports.http(), "GET /v1/values/a HTTP/1.1\r\nConnection: close\r\n" + headers + "\r\n\r\n");
    }

    private static String ask(int port, String request) throws IOException {
        try (Socket socket = new Socket(OUTSIDE, port)) {
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
