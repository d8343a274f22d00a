package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.synod.node.AgentNode;
import dev.synod.node.WholeMember;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of ZooKeeper in the pod of an agent. */
@Tag("whole")
final class TunnelTest {
    private static final List<ACL> OPEN = Collections.singletonList(new ACL(31, new Id("world", "anyone")));

    private static WholeMember member;
    private static AgentNode agent;

    @BeforeAll
    static void start(@TempDir Path folder) throws StartException {
        member = new WholeMember(folder, Map.of(Setting.POD_ADDRESS, "10.1.2.3",
                Setting.ZOOKEEPER_SESSION_MAX, "60m", Setting.ZOOKEEPER_GRACE, "100ms"));
        agent = member.agent();
    }

    @AfterAll
    static void end() {
        agent.close();
        member.close();
    }

    private static RawClient connect() throws IOException {
        return new RawClient(agent.ports().port(Setting.LISTEN_ZOOKEEPER));
    }

    @Test
    void aClientHasTheAddressOfItsAgentAndNotThatOfTheMember() throws IOException {
        try (RawClient client = connect()) {
            var who = new WhoAmIResponse();
            who.deserialize(client.ask(Opcode.WHO_AM_I).body(), "");
            assertThat(who.getClientInfo()).containsExactly(new ClientInfo("ip", "127.0.0.1"));
        }
    }

    @Test
    @Tag("long")
    void theConnectionsOfOnePodLeavePlacesForAnother(@TempDir Path folder) throws Exception {
        var lasting = new ConnectRequest(0, 0, Integer.MAX_VALUE, 0, new byte[16], false);
        List<RawClient> greedy = new ArrayList<>();
        try (var full = new WholeMember(folder, Map.of(Setting.ZOOKEEPER_SESSION_MAX, "60m"));
                AgentNode other = full.agent()) {
            while (greedy.size() < ZooKeeperPort.CONNECTIONS_MAX) {
                greedy.add(new RawClient(full.zooKeeperPort(), lasting));
            }
            assertThatIOException().isThrownBy(() -> greedy.add(new RawClient(full.zooKeeperPort())));

            try (var client = new RawClient(other.ports().port(Setting.LISTEN_ZOOKEEPER))) {
                assertThat(client.session).isNotZero();
            }
        } finally {
            for (RawClient client : greedy) {
                client.close();
            }
        }
    }

    @Test
    void aClientThatReadsLateGetsAllAnswersInTheirOrder() throws IOException {
        int reads = 64;
        byte[] data = new byte[1_000_000];
        try (RawClient client = connect()) {
            assertThat(client.ask(Opcode.CREATE, new CreateRequest("/large", data, OPEN, 0)).header()
                    .getErr()).isZero();
            for (int i = 0; i < reads; i++) {
                client.send(new RequestHeader(1_000 + i, Opcode.GET_DATA),
                        new GetDataRequest("/large", false));
            }
            for (int i = 0; i < reads; i++) {
                RawClient.Reply reply = client.next();
                assertThat(reply.header().getXid()).isEqualTo(1_000 + i);
                var got = new GetDataResponse();
                got.deserialize(reply.body(), "");
                assertThat(got.getData()).hasSize(data.length);
            }
        }
    }

    @Test
    void clientsThatReadNothingDoNotStopAClientWithLargeNodes() throws IOException {
        var create = new CreateRequest("/unread", new byte[1_000_000], OPEN, 0);
        List<RawClient> paused = new ArrayList<>();
        try (RawClient client = connect()) {
            client.ask(Opcode.CREATE, create);
            for (int i = 0; i < 4; i++) {
                RawClient next = connect();
                paused.add(next);
                for (int xid = 1; xid <= 20; xid++) {
                    next.send(new RequestHeader(xid, Opcode.GET_DATA), new GetDataRequest("/unread", false));
                }
            }

            var got = new GetDataResponse();
            got.deserialize(client.ask(Opcode.GET_DATA, new GetDataRequest("/unread", false)).body(), "");
            assertThat(got.getData()).hasSize(1_000_000);
        } finally {
            for (RawClient next : paused) {
                next.close();
            }
        }
    }

    @Test
    void theMemberLearnsThatAClientHasLeft() throws IOException {
        var first = new ConnectRequest(0, 0, Integer.MAX_VALUE, 0, new byte[16], false);
        try (RawClient other = connect()) {
            try (RawClient client = new RawClient(agent.ports().port(Setting.LISTEN_ZOOKEEPER), first)) {
                client.ask(Opcode.CREATE, new CreateRequest("/tunnelled", null, OPEN, 1));
                other.ask(Opcode.EXISTS, new ExistsRequest("/tunnelled", true));
            }
            assertThat(other.next().header().getXid()).as("a notification, an hour before the timeout")
                    .isEqualTo(-1);
        }
    }

    @Test
    void aConnectionThatTheMemberClosesEndsAtTheClient() throws IOException {
        RawClient client = connect();
        assertThat(client.endSession()).isPositive();
    }
}
