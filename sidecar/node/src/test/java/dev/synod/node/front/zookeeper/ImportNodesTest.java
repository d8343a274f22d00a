package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.admin.v1.ActivateRequest;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.FormatRequest;
import dev.synod.admin.v1.ImportNodesRequest;
import dev.synod.admin.v1.InitialMember;
import dev.synod.admin.v1.InitialState;
import dev.synod.node.Node;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.state.tree.TreeLevel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ImportNodesTest {
    @Test
    void aClusterThatHasNoTreeYetImportsNoNodes(@TempDir Path folder) throws Exception {
        FormatRequest.Builder format = FormatRequest.newBuilder().setClusterId(new UUID(0, 9).toString())
                .setMemberId(new UUID(0, 1).toString())
                .setInitialState(InitialState.newBuilder().setLevel(1).setRevision(1));
        for (int i = 1; i <= 3; i++) { // the other two never start, so the level is not raised
            format.addVoters(InitialMember.newBuilder().setMemberId(new UUID(0, i).toString())
                    .setAddress("member-" + i + ".invalid:7401"));
        }
        try (Node node = Node.start(LoopbackMember.settings(folder, "member", "127.0.0.1"),
                (code, message, cause) -> {})) {
            ManagedChannel channel =
                    NettyChannelBuilder.forAddress("127.0.0.1", node.ports().ofAdmin()).usePlaintext()
                            .build();
            try {
                var admin = AdminServiceGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
                assertThat(admin.format(format.build()).getAlready()).isFalse();
                var _ = admin
                        .activate(ActivateRequest.newBuilder().setClusterId(format.getClusterId()).build());
                assertThatThrownBy(() -> admin.importNodes(ImportNodesRequest.getDefaultInstance()))
                        .isInstanceOf(StatusRuntimeException.class)
                        .hasMessageContainingAll("FAILED_PRECONDITION",
                                "imports need level " + TreeLevel.IMPORTS,
                                "upgrade all members");
            } finally {
                channel.shutdownNow();
            }
        }
    }
}
