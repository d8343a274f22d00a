package dev.synod.node.front.zookeeper;

import dev.synod.bytes.MalformedException;
import dev.synod.member.tree.TreeRequest;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * A request of a client, with what its answer needs.
 *
 * @param xid the number that the client gave it
 * @param opcode see {@link Opcode}
 * @param operations the opcodes of the operations of a transaction; otherwise empty
 * @param client what the client had proved about itself before it sent the request
 * @param request the request for the member
 */
record Call(int xid, int opcode, List<Integer> operations, List<AuthId> client, TreeRequest request) {
    /**
     * Reads a frame.
     *
     * @param client what the client has proved about itself
     * @throws MalformedException when it has no header; a body that cannot be read is answered by an error
     */
    static Call read(ByteBuf in, List<AuthId> client) {
        int xid = Jute.readInt(in);
        int opcode = Jute.readInt(in);
        List<Integer> operations = new ArrayList<>();
        TreeRequest request;
        try {
            request = RequestForms.read(opcode, operations, in);
        } catch (MalformedException e) {
            request = new TreeRequest.Settled(ErrorCode.MARSHALLING_ERROR, false);
        }
        return new Call(xid, opcode, operations, client, request);
    }

    /** The same call without what its answer does not need, such as the data of a change. */
    Call forAnswer() {
        return request instanceof TreeRequest.Sync
                ? this
                : new Call(xid, opcode, operations, client, new TreeRequest.Settled(ErrorCode.OK, false));
    }

    /** The same call with another request for the member. */
    Call with(TreeRequest other) {
        return new Call(xid, opcode, List.of(), client, other);
    }
}
