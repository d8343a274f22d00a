package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.FormatRequest;
import dev.synod.bytes.Bytes;
import dev.synod.member.Answer;
import dev.synod.node.core.Resolver;
import dev.synod.node.loop.NodeStatus;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.paxos.Configuration;
import dev.synod.state.Command;
import dev.synod.state.InitialState;
import dev.synod.state.Level;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("whole")
@Timeout(120)
final class InitialStateTest {
    private static final long REVISION = 1_795_000_000_000_000L;

    @TempDir Path folder;

    private final List<LoopbackMember> members = new ArrayList<>();
    private final List<String> halts = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        members.forEach(LoopbackMember::close);
    }

    @Test
    void theFirstWriteHasTheLevelAndTheRevisionAlthoughAVoterIsLate() throws Exception {
        for (int i = 0; i < 3; i++) {
            members.add(new LoopbackMember(Cluster.settings(folder.resolve("m" + i), "m" + i),
                    (code, message, cause) -> halts.add(message), Resolver.SYSTEM));
        }
        Configuration initial = Configuration.initial(members.stream().map(LoopbackMember::id).toList(),
                members.stream().map(member -> member.address(Setting.LISTEN_PEERS)).toList());
        UUID cluster = UUID.randomUUID();
        InitialState state = new InitialState(Level.KNOWN, REVISION);
        LoopbackMember late = members.getLast();
        late.node().format(cluster, late.id(), initial, state);
        late.node().close();
        LoopbackMember.createCluster(cluster, initial, state, members.subList(0, 2), Cluster.PATIENCE);

        Node first = members.getFirst().node();
        await().atMost(Cluster.PATIENCE).until(() -> first.status().ready());
        Command put = Command.Commit.of(Request.NONE, new Operation.Put("key", Bytes.of(new byte[1])));
        assertThat(first.coordinator().submit(put, Cluster.PATIENCE).join())
                .isInstanceOf(Answer.Replied.class);
        NodeStatus written = first.status();
        assertThat(written.revision()).isEqualTo(REVISION + 1);
        assertThat(written.level()).isEqualTo(Level.KNOWN);

        Node restarted = late.restart();
        assertThat(restarted.status().applied()).as("before it may vote").isPositive();
        restarted.activate(Cluster.PATIENCE);
        await().atMost(Cluster.PATIENCE).until(() -> restarted.status().digest() == first.status().digest());
        assertThat(restarted.status().revision()).isEqualTo(REVISION + 1);
        assertThat(halts).isEmpty();
    }

    @Test
    void anInvalidInitialStateIsRefusedWithTheAllowedValues() throws Exception {
        LoopbackMember member = new LoopbackMember(Cluster.settings(folder, "m"),
                (code, message, cause) -> halts.add(message), Resolver.SYSTEM);
        members.add(member);
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", member.node().ports().ofAdmin())
                .usePlaintext().build();
        try {
            var admin = AdminServiceGrpc.newBlockingStub(channel);
            String self = member.id().toString();
            FormatRequest.Builder format = FormatRequest.newBuilder().setClusterId(self).setMemberId(self);
            format.getInitialStateBuilder().setLevel(999);
            assertThatThrownBy(() -> admin.format(format.build()))
                    .hasMessageContaining("INVALID_ARGUMENT: initial_state is set without voters");
            format.addVotersBuilder().setMemberId(self).setAddress(member.address(Setting.LISTEN_PEERS));
            assertThatThrownBy(() -> admin.format(format.build()))
                    .hasMessageContaining("INVALID_ARGUMENT: initial_state.level is 999; allowed: 1 to");
            format.getInitialStateBuilder().setLevel(1);
            assertThatThrownBy(() -> admin.format(format.build()))
                    .hasMessageContaining("INVALID_ARGUMENT: initial_state.revision is 0; allowed: 1 to");
            assertThatThrownBy(() -> admin.format(format.clearInitialState().build()))
                    .hasMessageContaining("INVALID_ARGUMENT: initial_state is not set");
        } finally {
            channel.shutdownNow();
        }
    }
}
