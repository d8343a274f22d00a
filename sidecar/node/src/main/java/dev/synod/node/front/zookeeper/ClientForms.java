package dev.synod.node.front.zookeeper;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import dev.synod.member.tree.TreeRequest.Watch;
import dev.synod.node.front.zookeeper.RequestForms.Part;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The client's side of the protocol: writes requests and reads their answers. {@link RequestForms} and
 * {@link AnswerForms} are the side of the server.
 */
public final class ClientForms {
    /** The xid of a notification. */
    public static final int NOTIFICATION = -1;
    /** The xid of a ping and its answer. */
    public static final int PING = -2;
    /** The xid of credentials and their answer. */
    public static final int AUTH = -4;
    /** The scheme of credentials that are the token of a container. Only Synod has it. */
    public static final String TOKEN_SCHEME = "token";

    /** Largest frame that servers of ZooKeeper read with their default settings. */
    public static final int REQUEST_BYTES_MAX = 1_048_575;

    private static final int PERSISTENT_WATCH = 0;
    private static final int RECURSIVE_WATCH = 1;

    /**
     * A session that a server granted.
     *
     * @param timeoutMillis time without a request after which it ends; 0 if there is no session
     * @param session its number
     */
    public record Granted(int timeoutMillis, long session) {}

    /**
     * The header of each answer and notification.
     *
     * @param xid the number of the request, or one of the constants of this class
     * @param revision the zxid of the state or of the change
     * @param error 0 for none; a server of ZooKeeper has more errors than {@link ErrorCode}
     */
    public record Head(int xid, long revision, int error) {}

    private ClientForms() {}

    /** Returns a whole frame: the length of its content, and the content. */
    public static ByteBuf frame(Consumer<ByteBuf> content) {
        ByteBuf frame = Unpooled.buffer().writeInt(0);
        content.accept(frame);
        return frame.setInt(0, frame.readableBytes() - Integer.BYTES);
    }

    /** Writes the first frame, which asks for a new session. */
    public static void writeConnect(ByteBuf out, int timeoutMillis) {
        out.writeInt(0).writeLong(0).writeInt(timeoutMillis).writeLong(0);
        Jute.writeBytes(out, Bytes.of(new byte[ConnectFrame.PASSWORD_BYTES]));
        out.writeBoolean(false);
    }

    /** Reads the answer to the first frame. */
    public static Granted readGranted(ByteBuf in) {
        int _ = Jute.readInt(in); // the version of the protocol, which is always 0
        return new Granted(Jute.readInt(in), Jute.readLong(in));
    }

    /** Writes a request that keeps the session. */
    public static void writePing(ByteBuf out) {
        out.writeInt(PING).writeInt(Opcode.PING);
    }

    /** Writes a proof of who the client is. */
    public static void writeCredentials(ByteBuf out, String scheme, Bytes credentials) {
        out.writeInt(AUTH).writeInt(Opcode.AUTH).writeInt(0);
        Jute.writeText(out, scheme);
        Jute.writeBytes(out, credentials);
    }

    /**
     * Writes a request.
     *
     * @throws IllegalArgumentException for a request that this client does not send
     */
    public static void writeRequest(ByteBuf out, int xid, TreeRequest request) {
        out.writeInt(xid).writeInt(opcodeOf(request));
        switch (request) {
            case TreeRequest.Change r when isTransaction(r) -> {
                for (TreeOperation operation : r.operations()) {
                    new Part(opcodeOf(operation), false, Opcode.ERROR).write(out);
                    writeOperation(out, operation);
                }
                new Part(Opcode.ERROR, true, Opcode.ERROR).write(out);
            }
            case TreeRequest.Change r -> writeOperation(out, r.operations().getFirst());
            case TreeRequest.Exists r -> writeRead(out, r.path(), r.watch());
            case TreeRequest.GetData r -> writeRead(out, r.path(), r.watch());
            case TreeRequest.GetChildren r -> writeRead(out, r.path(), r.watch());
            case TreeRequest.GetAcl r -> Jute.writeText(out, r.path());
            case TreeRequest.CountDescendants r -> Jute.writeText(out, r.path());
            case TreeRequest.Sync r -> Jute.writeText(out, r.path());
            case TreeRequest.AddWatch r -> {
                Jute.writeText(out, r.path());
                out.writeInt(r.kind() == Watch.RECURSIVE ? RECURSIVE_WATCH : PERSISTENT_WATCH);
            }
            default -> {} // the end of a session
        }
    }

    private static int opcodeOf(TreeRequest request) {
        return switch (request) {
            case TreeRequest.Change r when isTransaction(r) -> Opcode.MULTI;
            case TreeRequest.Change r -> opcodeOf(r.operations().getFirst());
            case TreeRequest.Exists r -> Opcode.EXISTS;
            case TreeRequest.GetData r -> Opcode.GET_DATA;
            case TreeRequest.GetChildren r -> Opcode.GET_CHILDREN_2;
            case TreeRequest.GetAcl r -> Opcode.GET_ACL;
            case TreeRequest.CountDescendants r -> Opcode.GET_ALL_CHILDREN_NUMBER;
            case TreeRequest.Sync r -> Opcode.SYNC;
            case TreeRequest.AddWatch r -> Opcode.ADD_WATCH;
            case TreeRequest.CloseSession r -> Opcode.CLOSE_SESSION;
            default -> throw new IllegalArgumentException("no client sends " + request);
        };
    }

    private static boolean isTransaction(TreeRequest.Change request) {
        return request.operations().size() != 1;
    }

    private static int opcodeOf(TreeOperation operation) {
        return switch (operation) {
            case TreeOperation.Create o when o.ttlMillis() > 0 -> Opcode.CREATE_TTL;
            case TreeOperation.Create o when o.flags() == RequestForms.CONTAINER_FLAGS ->
                    Opcode.CREATE_CONTAINER;
            case TreeOperation.Create o -> Opcode.CREATE_2;
            case TreeOperation.Delete o -> Opcode.DELETE;
            case TreeOperation.SetData o -> Opcode.SET_DATA;
            case TreeOperation.SetAcl o -> Opcode.SET_ACL;
            case TreeOperation.Check o -> Opcode.CHECK;
        };
    }

    private static void writeRead(ByteBuf out, String path, boolean watch) {
        Jute.writeText(out, path);
        out.writeBoolean(watch);
    }

    private static void writeOperation(ByteBuf out, TreeOperation operation) {
        Jute.writeText(out, operation.path());
        switch (operation) {
            case TreeOperation.Create o -> {
                Jute.writeBytes(out, o.data());
                Jute.writeList(out, o.acl(), ClientForms::writeAclEntry);
                out.writeInt(o.flags());
                if (o.ttlMillis() > 0) {
                    out.writeLong(o.ttlMillis());
                }
            }
            case TreeOperation.Delete o -> out.writeInt(o.version());
            case TreeOperation.SetData o -> {
                Jute.writeBytes(out, o.data());
                out.writeInt(o.version());
            }
            case TreeOperation.SetAcl o -> {
                Jute.writeList(out, o.acl(), ClientForms::writeAclEntry);
                out.writeInt(o.version());
            }
            case TreeOperation.Check o -> out.writeInt(o.version());
        }
    }

    static void writeAclEntry(ByteBuf out, Acl entry) {
        out.writeInt(entry.permissions());
        Jute.writeText(out, entry.scheme());
        Jute.writeText(out, entry.id());
    }

    /** Reads the header of an answer or a notification. */
    public static Head readHead(ByteBuf in) {
        return new Head(Jute.readInt(in), Jute.readLong(in), Jute.readInt(in));
    }

    /** Reads the path of a notification behind its head. */
    public static String readNotification(ByteBuf in) {
        int _ = Jute.readInt(in); // what happened
        int _ = Jute.readInt(in); // the state of the connection
        return Jute.readText(in);
    }

    /**
     * Reads an answer without an error behind its head.
     *
     * @throws MalformedException when the bytes are no answer to this request
     */
    public static TreeAnswer readAnswer(ByteBuf in, TreeRequest request) {
        return switch (request) {
            case TreeRequest.Change r when isTransaction(r) ->
                    new TreeAnswer.Changed(readParts(in, r.operations()));
            case TreeRequest.Change r -> new TreeAnswer.Changed(
                    new TreeOutcome.Done(List.of(readResult(in, r.operations().getFirst()))));
            case TreeRequest.Exists r -> new TreeAnswer.OfNode(null, readStat(in));
            case TreeRequest.GetData r -> new TreeAnswer.OfNode(Jute.readBytes(in), readStat(in));
            case TreeRequest.GetChildren r ->
                    new TreeAnswer.OfChildren(Jute.readList(in, Integer.BYTES, Jute::readText), readStat(in));
            case TreeRequest.GetAcl r -> new TreeAnswer.OfAcl(RequestForms.acl(in), readStat(in));
            case TreeRequest.CountDescendants r -> new TreeAnswer.OfNumber(Jute.readInt(in));
            default -> new TreeAnswer.Nothing(ErrorCode.OK);
        };
    }

    private static TreeOutcome readParts(ByteBuf in, List<TreeOperation> operations) {
        List<TreeOutcome.Result> results = new ArrayList<>();
        TreeOutcome failed = null;
        for (int i = 0; i < operations.size(); i++) {
            Part part = Part.read(in);
            if (part.type() == Opcode.CREATE) { // ZooKeeper before 3.7.2 and 3.8.2 answers without a stat
                results.add(new TreeOutcome.Result(Jute.readText(in), null));
                continue;
            }
            if (part.type() != Opcode.ERROR) {
                results.add(readResult(in, operations.get(i)));
                continue;
            }
            int error = Jute.readInt(in);
            if (failed == null && error != ErrorCode.OK.number()
                    && error != ErrorCode.RUNTIME_INCONSISTENCY.number()) {
                failed = new TreeOutcome.Failed(i, ErrorCode.of(error));
            }
        }
        return failed == null ? new TreeOutcome.Done(results) : failed;
    }

    private static TreeOutcome.Result readResult(ByteBuf in, TreeOperation operation) {
        return switch (operation) {
            case TreeOperation.Create o -> new TreeOutcome.Result(Jute.readText(in), readStat(in));
            case TreeOperation.SetData o -> new TreeOutcome.Result(o.path(), readStat(in));
            case TreeOperation.SetAcl o -> new TreeOutcome.Result(o.path(), readStat(in));
            case TreeOperation.Delete o -> new TreeOutcome.Result(o.path(), null);
            case TreeOperation.Check o -> new TreeOutcome.Result(o.path(), null);
        };
    }

    private static Stat readStat(ByteBuf in) {
        return new Stat(Jute.readLong(in), Jute.readLong(in), Jute.readLong(in), Jute.readLong(in),
                Jute.readInt(in), Jute.readInt(in), Jute.readInt(in), Jute.readLong(in), Jute.readInt(in),
                Jute.readInt(in), Jute.readLong(in));
    }
}
