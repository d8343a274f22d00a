package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.settings.Setting;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Watches over gRPC and HTTP, each on a connection of its own, behind an agent of three members. */
@Tag("whole")
@Timeout(240)
final class SharedWatchesTest {
    private static final WatchValuesRequest REQUEST =
            WatchValuesRequest.newBuilder().setRange(KeyRange.newBuilder().setPrefix("config/")).build();

    @TempDir Path folder;

    private final List<Runnable> closers = new ArrayList<>();
    private Cluster cluster;
    private AgentNode agent;
    private ManagedChannel writer;

    /** A watch that has begun. It fails the test at an error, and at a second first message. */
    private static final class Watcher {
        private final Callable<WatchValuesResponse> messages;
        private final ArrayDeque<KeyValue> puts = new ArrayDeque<>();

        Watcher(Callable<WatchValuesResponse> messages) throws Exception {
            this.messages = messages;
            assertThat(messages.call().hasCreated()).isTrue();
        }

        KeyValue next() throws Exception {
            while (puts.isEmpty()) {
                WatchValuesResponse message = messages.call();
                assertThat(message.hasCreated()).isFalse();
                message.getChanges().getEventsList().forEach(event -> puts.add(event.getPut()));
            }
            return puts.remove();
        }
    }

    @BeforeEach
    void start() throws Exception {
        cluster = new Cluster(folder, 3);
        cluster.awaitLeader();
        agent = AgentNode.start(Cluster.settings(folder.resolve("none"), "agent").with(Setting.FORM, "agent")
                .with(Setting.MEMBERS, cluster.nodes.stream()
                        .map(node -> "127.0.0.1:" + node.ports().ofPeers()).collect(Collectors.joining(","))),
                (code, message, cause) -> cluster.halts.add(code + ": " + message));
        await().atMost(Cluster.PATIENCE).until(agent::connected);
        writer = connect();
    }

    @AfterEach
    void stop() {
        closers.forEach(Runnable::run);
        agent.close();
        cluster.close();
        assertThat(cluster.halts).isEmpty();
    }

    private ManagedChannel connect() {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", agent.ports().ofNative())
                .usePlaintext().flowControlWindow(65_535).build();
        closers.add(channel::shutdownNow);
        return channel;
    }

    private BufferedReader get(int port, String path) throws IOException {
        var connection = (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL()
                .openConnection();
        connection.setReadTimeout((int) Cluster.PATIENCE.toMillis());
        closers.add(connection::disconnect);
        return new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8));
    }

    private static Watcher overGrpc(ManagedChannel channel) throws Exception {
        var received = new Received<WatchValuesResponse>(false);
        ValueServiceGrpc.newStub(channel).watchValues(REQUEST, received);
        return new Watcher(() -> {
            received.read(1);
            return received.next();
        });
    }

    private Watcher overHttp() throws Exception {
        BufferedReader lines = get(agent.ports().ofHttp(), "/v1/changes/config/");
        return new Watcher(() -> {
            String line = lines.readLine();
            assertThat(line).doesNotStartWith("{\"error\"");
            var message = WatchValuesResponse.newBuilder();
            JsonFormat.parser().merge(line, message);
            return message.build();
        });
    }

    private long put(int bytes, long boundSession) {
        return ValueServiceGrpc.newBlockingStub(writer).putValue(PutValueRequest.newBuilder()
                .setKey("config/a").setValue(ByteString.copyFrom(new byte[bytes]))
                .setBoundSessionId(boundSession).build()).getRevision();
    }

    private void awaitOneWatchAtTheMembers() {
        await().atMost(Cluster.PATIENCE).until(() -> {
            double watches = 0;
            for (Node member : cluster.nodes) {
                watches += get(member.ports().ofProbes(), "/metrics").lines()
                        .filter(line -> line.matches("synod_watches[ {].*"))
                        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ')))).sum();
            }
            return watches == 1;
        });
    }

    /** Sessions get keys once the new cluster has raised its level. */
    private static CreateSessionResponse createSession(ManagedChannel channel) {
        var request = CreateSessionRequest.newBuilder();
        request.getTtlBuilder().setSeconds(60);
        return await().atMost(Cluster.PATIENCE).until(
                () -> SessionServiceGrpc.newBlockingStub(channel).createSession(request.build()),
                created -> created.getSessionId() != created.getSessionNumber());
    }

    private static void attach(ManagedChannel channel, long id, ByteString secret) {
        var received = new Received<AttachSessionResponse>();
        var request = AttachSessionRequest.newBuilder();
        request.getAttachBuilder().setSessionId(id).setSecret(secret);
        SessionServiceGrpc.newStub(channel).attachSession(received).onNext(request.build());
        assertThat(received.next().hasAttached()).isTrue();
    }

    @Test
    void aHundredConnectionsShareOneWatchAtTheMember() throws Exception {
        List<Watcher> watchers = new ArrayList<>();
        while (watchers.size() < 100) {
            watchers.add(overGrpc(connect()));
            watchers.add(overHttp());
        }

        awaitOneWatchAtTheMembers();

        List<Long> revisions = List.of(put(1, 0), put(1, 0));
        for (Watcher watcher : watchers) {
            assertThat(List.of(watcher.next().getModRevision(), watcher.next().getModRevision()))
                    .isEqualTo(revisions);
        }
    }

    @Test
    void frozenListenersEndAloneEvenIfOneOfThemBeganTheCall() throws Exception {
        List<Watcher> frozen = List.of(overGrpc(connect()), overHttp());
        List<Watcher> healthy = List.of(overGrpc(connect()), overHttp());
        awaitOneWatchAtTheMembers();

        for (int i = 0; i < 24; i++) {
            long revision = put(500_000, 0);
            for (Watcher watcher : healthy) {
                assertThat(watcher.next().getModRevision()).isEqualTo(revision);
            }
        }

        for (Watcher watcher : frozen) {
            assertThatThrownBy(() -> {
                for (int i = 0; i < 24; i++) {
                    watcher.next();
                }
            }).hasStackTraceContaining("read faster");
        }
    }

    @Test
    void eachListenerSeesTheKeysOfItsOwnSessionsAndNoOthers() throws Exception {
        ManagedChannel creator = connect();
        ManagedChannel returner = connect();
        List<Watcher> watchers =
                List.of(overGrpc(creator), overGrpc(returner), overGrpc(writer), overHttp());
        CreateSessionResponse first = createSession(creator);
        CreateSessionResponse second = createSession(connect());
        attach(returner, second.getSessionId(), second.getSecret());
        awaitOneWatchAtTheMembers();

        put(1, first.getSessionId());
        put(1, second.getSessionId());

        List<List<Long>> seen = new ArrayList<>();
        for (Watcher watcher : watchers) {
            seen.add(List.of(watcher.next().getBoundSessionId(), watcher.next().getBoundSessionId()));
        }
        List<Long> numbers = List.of(first.getSessionNumber(), second.getSessionNumber());
        assertThat(seen).containsExactly(List.of(first.getSessionId(), second.getSessionNumber()),
                List.of(first.getSessionNumber(), second.getSessionId()), numbers, numbers);
    }

    @Test
    void anApplicationThatAttachesByNumberSeesTheKeyInAWatchOfItsOwn() throws Exception {
        ManagedChannel returner = connect();
        CreateSessionResponse session = createSession(connect());
        attach(returner, session.getSessionNumber(), session.getSecret());
        Watcher own = overGrpc(returner);
        Watcher other = overGrpc(writer);

        put(1, session.getSessionId());

        assertThat(own.next().getBoundSessionId()).isEqualTo(session.getSessionId());
        assertThat(other.next().getBoundSessionId()).isEqualTo(session.getSessionNumber());
    }

    private static Received<WatchLockResponse> watchLock(ManagedChannel channel) {
        var received = new Received<WatchLockResponse>();
        LockServiceGrpc.newStub(channel).watchLock(WatchLockRequest.newBuilder().setName("orders").build(),
                received);
        return received;
    }

    private static long nextHolder(Received<WatchLockResponse> watch) {
        WatchLockResponse message = watch.next();
        while (!message.hasState()) {
            message = watch.next();
        }
        return message.getState().getHolders(0).getClaimant().getSessionId();
    }

    private void restartMembers() throws Exception {
        for (int member = 0; member < cluster.nodes.size(); member++) {
            cluster.nodes.get(member).drain();
            cluster.restart(member);
            cluster.awaitLeader();
        }
    }

    @Test
    void watchesOfValuesHaveNoGapAndNoRepetitionWhileTheMembersAreRestarted() throws Exception {
        List<Watcher> watchers = List.of(overGrpc(connect()), overHttp());
        var isOver = new AtomicBoolean();
        var writing = new FutureTask<Void>(() -> {
            for (boolean isLast = false; !isLast;) {
                isLast = isOver.get();
                long revision = put(1, 0);
                for (Watcher watcher : watchers) {
                    assertThat(watcher.next().getModRevision()).isEqualTo(revision);
                }
            }
            return null;
        });
        Thread.startVirtualThread(writing);

        try {
            restartMembers();
        } finally {
            isOver.set(true);
        }

        writing.get();
        awaitOneWatchAtTheMembers();
    }

    @Test
    void aWatchOfALockContinuesWithTheStateAndTheRightKeys() throws Exception {
        ManagedChannel owner = connect();
        CreateSessionResponse _ = createSession(connect());
        AttachedSession session = WholeMember.session(owner);
        LockServiceGrpc.newBlockingStub(owner).acquireLock(AcquireLockRequest.newBuilder()
                .setSessionId(session.id()).setName("orders").setOwnerId("worker").build());
        Received<WatchLockResponse> own = watchLock(owner);
        Received<WatchLockResponse> other = watchLock(writer);
        List<Long> holders = List.of(session.id(), session.created().getSessionNumber());
        assertThat(List.of(nextHolder(own), nextHolder(other))).isEqualTo(holders);

        restartMembers();

        assertThat(List.of(nextHolder(own), nextHolder(other))).isEqualTo(holders);
    }
}
