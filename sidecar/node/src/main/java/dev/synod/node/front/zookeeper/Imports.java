package dev.synod.node.front.zookeeper;

import com.google.rpc.Code;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.ErrorReason;
import dev.synod.admin.v1.ImportNodesRequest;
import dev.synod.admin.v1.ImportNodesResponse;
import dev.synod.bytes.ByteReader;
import dev.synod.bytes.MalformedException;
import dev.synod.member.Answer;
import dev.synod.node.admin.AdminErrors;
import dev.synod.node.admin.AdminService;
import dev.synod.node.loop.MemberHost;
import dev.synod.state.Command;
import dev.synod.state.Reply;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeForms;
import dev.synod.state.tree.TreeImport;
import io.grpc.ServerMethodDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;

/** The method of the administration that writes nodes which were copied from ZooKeeper. */
final class Imports {
    private final MemberHost host;

    Imports(MemberHost host) {
        this.host = host;
    }

    ServerMethodDefinition<?, ?> method() {
        return ServerMethodDefinition.create(AdminServiceGrpc.getImportNodesMethod(),
                ServerCalls.asyncUnaryCall(this::importNodes));
    }

    private void importNodes(ImportNodesRequest request, StreamObserver<ImportNodesResponse> responses) {
        TreeImport nodes;
        try {
            ByteReader reader = new ByteReader(request.getNodes().toByteArray());
            nodes = TreeForms.readImport(reader);
            reader.expectEnd();
        } catch (MalformedException e) {
            responses.onError(AdminErrors.invalid(
                    "nodes cannot be read (%s): use synodctl of the same release as the member"
                            .formatted(e.getMessage())));
            return;
        }
        Command command = new TreeCommand.ImportTree(nodes).asCommand();
        host.coordinator().submit(command, AdminService.timeout()).thenAccept(answer -> {
            if (answer instanceof Answer.Replied(long _, Reply.Done(boolean written)) && !written) {
                responses.onError(AdminErrors.of(Code.ABORTED, ErrorReason.ERROR_REASON_NOT_ALLOWED, """
                        the nodes were changed, or another import has begun, since revision %s: read them \
                        again"""
                        .formatted(nodes.revision())));
                return;
            }
            if (answer instanceof Answer.Replied(long _, Reply.Done _)) {
                responses.onNext(ImportNodesResponse.getDefaultInstance());
                responses.onCompleted();
            } else {
                responses.onError(AdminErrors.of(answer, host.loop().status()));
            }
        });
    }
}
