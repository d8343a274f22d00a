package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.Form;
import dev.synod.node.WholeMember;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Monitoring of a member that listens on localhost. */
@Tag("whole")
@ParameterizedClass
@EnumSource(Form.class)
final class FourLetterWordTest {
    private static final List<ACL> OPEN = Collections.singletonList(new ACL(31, new Id("world", "anyone")));

    @SuppressWarnings("NullAway.Init") // JUnit calls start
    private static WholeMember member;

    private final Form form;

    FourLetterWordTest(Form form) {
        this.form = form;
    }

    @BeforeParameterizedClassInvocation
    static void start(Form form, @TempDir Path folder) throws StartException {
        member = new WholeMember(form, folder, Map.of(Setting.LISTEN_ZOOKEEPER, "localhost:0"));
    }

    @AfterParameterizedClassInvocation
    static void end() {
        member.close();
    }

    private static String ask(String host, String word) throws IOException {
        try (var socket = new Socket(InetAddress.getByName(host), member.zooKeeperPort())) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    private static String ask(String word) throws IOException {
        return ask("127.0.0.1", word);
    }

    @Test
    void aMemberThatIsAskedOnAnyAddressOfLocalhostIsOk() throws IOException {
        List<String> hosts = new ArrayList<>(List.of("127.0.0.1"));
        if (NetworkInterface.getByInetAddress(NetUtil.LOCALHOST6) != null) {
            hosts.add("::1");
        }
        for (String host : hosts) {
            assertThat(ask(host, "ruok")).isEqualTo("imok");
            assertThat(ask(host, "ruok\n")).as("with a line break that nobody reads").isEqualTo("imok");
        }
        assertThat(ask("isro")).isEqualTo("rw");
        assertThat(ask("gtmk")).isEqualTo("306");
    }

    @Test
    void versionAndModeAreWhereScriptsLookForThem() throws IOException {
        assertThat(ask("srvr")).startsWith("Zookeeper version: 3.9.5-")
                .containsPattern("^[^,]+, built on \\d\\d/\\d\\d/\\d{4} \\d\\d:\\d\\d UTC\nLatency")
                .containsPattern("\nMode: standalone\n")
                .containsPattern("\nNode count: \\d+\n");
        assertThat(ask("envi")).containsPattern("\nzookeeper.version=3.9.5-");
        assertThat(ask("conf")).contains(
                form == Form.MEMBER ? "clientPort=" + member.zooKeeperPort() + "\n" : "clientPort=",
                "maxSessionTimeout=40000\n");
        assertThat(ask("nope")).startsWith("nope is unknown").contains("mntr");
    }

    @Test
    void theActivityOfClientsIsCountedAndListed() throws IOException {
        try (var client = new RawClient(member.zooKeeperPort())) {
            client.ask(Opcode.CREATE, new CreateRequest("/mine", null, OPEN, 1));
            client.ask(Opcode.EXISTS, new ExistsRequest("/mine", true));
            client.ask(Opcode.EXISTS, new ExistsRequest("/none", true));
            String session = "0x" + Long.toHexString(client.session);
            assertThat(ask("mntr")).contains("zk_watch_count\t2\n", "zk_ephemerals_count\t1\n",
                    "zk_znode_count\t5\n", "zk_outstanding_requests\t0\n", "zk_server_state\tstandalone\n")
                    .containsPattern("zk_packets_received\t[1-9]");
            assertThat(ask("wchs")).isEqualTo("1 connections watching 2 paths\nTotal watches:2\n");
            assertThat(ask("wchc")).isEqualTo(session + "\n\t/mine\n\t/none\n");
            assertThat(ask("wchp")).isEqualTo("/mine\n\t" + session + "\n/none\n\t" + session + "\n");
            assertThat(ask("dump")).startsWith("Sessions with Ephemerals (1):\n" + session + "\n\t/mine\n")
                    .contains("Connections (2):\n", "sid=" + session);
            assertThat(ask("cons")).matches("""
                     /127.0.0.1:\\d+\\[1]\\(queued=0,recved=3,sent=4,sid=%s,lop=EXIS,est=\\d+,to=[1-9]\\d+,\
                    lcxid=0x3,lzxid=0x\\w+,lresp=\\d+,llat=\\d+,minlat=\\d+,avglat=\\d+,maxlat=\\d+\\)

                    """.formatted(session));
            assertThat(ask("crst")).isEqualTo("Connection stats reset.\n");
            assertThat(ask("cons")).contains("[1](queued=0,recved=0,sent=0,sid=" + session + ",");
            assertThat(ask("stat")).contains("Clients:\n /127.0.0.1:");
            assertThat(ask("srst")).isEqualTo("Server stats reset.\n");
            assertThat(ask("srvr")).contains("Received: 0\n");
        }
    }

    @Test
    void aClientThatClosesItsOutputAfterTheWordGetsTheAnswer() throws IOException {
        for (int i = 0; i < 20; i++) { // the word and the end do not always arrive together
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), member.zooKeeperPort())) {
                socket.getOutputStream().write("dump".getBytes(StandardCharsets.US_ASCII));
                socket.shutdownOutput();
                assertThat(socket.getInputStream()).asString(StandardCharsets.US_ASCII)
                        .startsWith("Sessions with Ephemerals");
            }
        }
    }

    @Test
    void manyEphemeralNodesAreCutButConnectionsFollow() throws IOException {
        try (var many = new RawClient(member.zooKeeperPort());
                var later = new RawClient(member.zooKeeperPort())) {
            String name = "/" + "x".repeat(4_000);
            for (int i = 0; i < 300; i++) {
                many.ask(Opcode.CREATE, new CreateRequest(name + i, null, OPEN, 1));
            }
            later.ask(Opcode.CREATE, new CreateRequest("/later", null, OPEN, 1));
            String dump = ask("dump");
            assertThat(dump.length()).isBetween(1 << 20, (1 << 20) + 5_000);
            assertThat(dump.contains("/later")).isFalse();
            assertThat(dump.substring(dump.lastIndexOf('\t'))).contains("\nConnections (3):\n");
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), member.zooKeeperPort())) {
                socket.getOutputStream().write("dump".getBytes(StandardCharsets.US_ASCII));
                socket.shutdownOutput();
                assertThat(socket.getInputStream().readAllBytes().length).as("after a half-close")
                        .isGreaterThan(1 << 20);
            }
            many.endSession();
            later.endSession();
        }
    }
}
