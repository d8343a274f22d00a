package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.AgentNode;
import dev.synod.node.WholeMember;
import dev.synod.node.core.StartException;
import dev.synod.node.loop.ThreadPause;
import dev.synod.node.settings.Setting;
import dev.synod.state.tree.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.SetWatches;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clients that meet a pause, or need much memory at once, are slowed down or refused, and keep their
 * connections.
 */
@Tag("whole")
final class BusyClientsTest {
    private static final List<ACL> OPEN = Collections.singletonList(new ACL(31, new Id("world", "anyone")));
    private static final int TIMEOUT_MILLIS = 600_000;
    private static final int EPHEMERAL = 1;
    private static final String LONG_NAME = "x".repeat(4_000);

    enum Form {
        MEMBER, AGENT
    }

    private static WholeMember member;
    private static AgentNode agent;

    private final List<RawClient> clients = new ArrayList<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws StartException {
        member = new WholeMember(folder, Map.of(Setting.ZOOKEEPER_SESSION_MAX, "10m"));
        agent = member.agent();
    }

    @AfterAll
    static void end() {
        agent.close();
        member.close();
    }

    @AfterEach
    void endSessions() throws IOException {
        for (RawClient client : clients) {
            client.endSession();
        }
    }

    private static RawClient open(Form sidecar) throws IOException {
        return open(sidecar, TIMEOUT_MILLIS);
    }

    private static RawClient open(Form sidecar, int timeoutMillis) throws IOException {
        int port = sidecar == Form.AGENT
                ? agent.ports().port(Setting.LISTEN_ZOOKEEPER)
                : member.zooKeeperPort();
        return new RawClient(port, new ConnectRequest(0, 0, timeoutMillis, 0, new byte[16], false));
    }

    private RawClient connect(Form sidecar) throws IOException {
        clients.add(open(sidecar));
        return clients.getLast();
    }

    private static int watch(RawClient client, String path) throws IOException {
        return client.ask(Opcode.EXISTS, new ExistsRequest(path, true)).header().getErr();
    }

    @Test
    void clientsKeepTheirConnectionsThroughAPauseAfterWhichTheAgentLeavesItsMember() throws Exception {
        for (Form sidecar : Form.values()) {
            connect(sidecar);
        }
        ThreadPause pause = member.standStill();
        try {
            await().atMost(Duration.ofMinutes(1)).until(() -> !agent.connected());
        } finally {
            pause.end();
        }
        await().atMost(Duration.ofMinutes(1)).until(agent::connected);
        for (RawClient client : clients) {
            assertThat(watch(client, "/")).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void sixtyClientsReadOneLargeNodeAtOnce(Form sidecar) throws IOException {
        byte[] data = new byte[800_000];
        data[data.length - 1] = 1;
        connect(sidecar).ask(Opcode.CREATE, new CreateRequest("/large", data, OPEN, EPHEMERAL));
        for (int i = 0; i < 60; i++) {
            RawClient reader = connect(sidecar);
            reader.write(Opcode.GET_DATA, new GetDataRequest("/large", false));
            reader.flush();
        }
        for (RawClient reader : clients.subList(1, clients.size()).reversed()) {
            var got = new GetDataResponse();
            got.deserialize(reader.next().body(), "");
            assertThat(got.getData()).isEqualTo(data);
        }
    }

    @ParameterizedTest
    @EnumSource
    void clientsGetAllNotificationsWhenASessionWithManyNodesEnds(Form sidecar) throws IOException {
        int nodes = 1_000;
        RawClient owner = open(sidecar);
        for (int i = 0; i < nodes; i++) {
            owner.ask(Opcode.CREATE, new CreateRequest("/" + i + LONG_NAME, null, OPEN, EPHEMERAL));
        }
        for (int i = 0; i < 5; i++) {
            connect(sidecar).ask(Opcode.ADD_WATCH,
                    new AddWatchRequest("/", AddWatchMode.PERSISTENT_RECURSIVE.getMode()));
        }
        owner.endSession(); // twice the bytes that notifications have for themselves
        for (RawClient watcher : clients) {
            watcher.ping();
            assertThat(watcher.events()).hasSize(nodes).doesNotHaveDuplicates();
        }
    }

    @ParameterizedTest
    @EnumSource
    void theLimitOfWatchesHitsTheClientThatHasThem(Form sidecar) throws IOException {
        RawClient large = connect(sidecar);
        int error = ErrorCode.NO_NODE.number();
        for (int i = 0; error == ErrorCode.NO_NODE.number(); i++) {
            error = watch(large, "/" + i + LONG_NAME);
        }
        assertThat(error).isEqualTo(ErrorCode.SYSTEM_ERROR.number());
        RawClient small = connect(sidecar);
        for (int i = 0; i < 10; i++) {
            assertThat(watch(small, "/small" + i + LONG_NAME)).isEqualTo(ErrorCode.NO_NODE.number());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSessionWhoseWatchesCannotBeSetAgainEndsAfterItsClientsTrust(Form sidecar) throws IOException {
        RawClient other = connect(sidecar);
        try (RawClient large = open(sidecar, 6_000)) {
            large.ask(Opcode.CREATE, new CreateRequest("/lock", null, OPEN, EPHEMERAL));
            int error = 0;
            for (int round = 0; error == 0; round++) {
                String prefix = "/" + round + LONG_NAME;
                List<String> paths = IntStream.range(0, 100).mapToObj(i -> prefix + i).toList();
                error = large.ask(Opcode.SET_WATCHES, new SetWatches(0, List.of(), paths, List.of())).header()
                        .getErr();
            }
            assertThat(error).isEqualTo(ErrorCode.SYSTEM_ERROR.number());
            assertThat(watch(other, "/lock")).as("the client may still trust its session").isZero();
        }
        await().atMost(Duration.ofMinutes(1))
                .until(() -> watch(other, "/lock") == ErrorCode.NO_NODE.number());
    }
}
