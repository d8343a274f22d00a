package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.util.Durations;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.member.Answer;
import dev.synod.node.core.StartException;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.loop.ThreadPause;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.state.Command;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * One complete member with a client. It is the only one of its cluster, or its peers never start. Clients
 * connect to the member, or to an agent in front of it.
 */
public final class WholeMember implements AutoCloseable {
    final Path socket;
    final Node node;
    final ManagedChannel channel;
    private final Cluster cluster;
    private final Running sidecar;

    /** Starts the only member of a cluster. */
    public WholeMember(Path folder) throws StartException {
        this(Form.MEMBER, folder, Map.of());
    }

    /** Starts the only member of a cluster with other settings than usual. */
    public WholeMember(Path folder, Map<Setting, String> own) throws StartException {
        this(Form.MEMBER, folder, own);
    }

    /** The same with an agent, if that is the form. Both get the settings. */
    public WholeMember(Form form, Path folder, Map<Setting, String> own) throws StartException {
        this(form, folder, 1, own);
    }

    /** Starts a member of a cluster with this number of voters. */
    WholeMember(Form form, Path folder, int voters) throws StartException {
        this(form, folder, voters, Map.of());
    }

    private WholeMember(Form form, Path folder, int voters, Map<Setting, String> own) throws StartException {
        cluster = new Cluster(folder, voters, 1, null, own);
        node = cluster.nodes.getFirst();
        if (voters == 1) {
            cluster.awaitLeader();
        }
        socket = folder.resolve(form == Form.MEMBER ? "s0" : "agent");
        if (form == Form.MEMBER) {
            sidecar = node;
        } else {
            Map<Setting, String> ofAgent = new HashMap<>(own);
            ofAgent.put(Setting.NATIVE_SOCKET, socket.toString());
            ofAgent.remove(Setting.ACCESS_FILE); // only members check rights
            AgentNode agent = agent(ofAgent);
            await().atMost(Cluster.PATIENCE).pollInterval(Duration.ofMillis(10))
                    .until(() -> voters > 1 || agent.connected());
            sidecar = agent;
        }
        channel = NettyChannelBuilder.forAddress("127.0.0.1", ports().ofNative()).usePlaintext().build();
    }

    /** Stores a value in the default namespace without the API, which refuses records. */
    void store(String key, byte[] value) {
        var put = Command.Commit.of(Request.NONE, new Operation.Put("default/" + key, Bytes.of(value)));
        assertThat(node.coordinator().submit(put, Cluster.PATIENCE).join()).isInstanceOfSatisfying(
                Answer.Replied.class, it -> assertThat(it.reply()).isInstanceOf(Reply.Committed.class));
    }

    /** The ports to which clients connect. */
    Ports ports() {
        return sidecar.ports();
    }

    /** The API to which clients connect. */
    ServedApi api() {
        return sidecar instanceof AgentNode agent ? agent.api() : node.api();
    }

    /** Where clients of ZooKeeper connect. */
    public int zooKeeperPort() {
        return ports().port(Setting.LISTEN_ZOOKEEPER);
    }

    /** See {@link Node#standStill}. */
    public ThreadPause standStill() throws InterruptedException {
        return node.standStill();
    }

    /** Starts an agent that uses this member alone. */
    public AgentNode agent() throws StartException {
        return agent(Map.of());
    }

    AgentNode agent(Map<Setting, String> own) throws StartException {
        Settings settings = Cluster.settings(Path.of("unused"), "agent").with(Setting.FORM, "agent")
                .with(Setting.MEMBERS, "127.0.0.1:" + node.ports().ofPeers());
        for (Map.Entry<Setting, String> setting : own.entrySet()) {
            settings = settings.with(setting.getKey(), setting.getValue());
        }
        return AgentNode.start(settings, (code, message, cause) -> cluster.halts.add(code + ": " + message));
    }

    /**
     * Creates a session with its stream, over the native API of a sidecar. It lives for a minute, because it
     * sends heartbeats only when the test does.
     */
    static AttachedSession session(ManagedChannel channel) {
        CreateSessionResponse created = SessionServiceGrpc.newBlockingStub(channel).withWaitForReady()
                .createSession(CreateSessionRequest.newBuilder().setIdentity("pod-1")
                        .setTtl(Durations.fromSeconds(60)).build());
        var received = new Received<AttachSessionResponse>();
        var requests = SessionServiceGrpc.newStub(channel).attachSession(received);
        var session = new AttachedSession(created.getSessionId(), created, requests, received);
        requests.onNext(AttachSessionRequest.newBuilder()
                .setAttach(AttachSessionRequest.Attach.newBuilder()
                        .setSessionId(created.getSessionId()).setSecret(created.getSecret()))
                .build());
        received.next();
        return session;
    }

    /** Lets a candidate of a session be elected, and returns its token. */
    static long lead(ManagedChannel channel, AttachedSession session, String election, String candidate) {
        var received = new Received<CampaignResponse>();
        ElectionServiceGrpc.newStub(channel).campaign(CampaignRequest.newBuilder()
                .setSessionId(session.id()).setName(election).setCandidateId(candidate).build(), received);
        return received.next().getElected().getFencingToken();
    }

    @Override
    public void close() {
        channel.shutdownNow();
        if (sidecar instanceof AgentNode agent) {
            agent.close();
        }
        cluster.close();
        if (!cluster.halts.isEmpty()) {
            throw new AssertionError(cluster.halts);
        }
    }
}
