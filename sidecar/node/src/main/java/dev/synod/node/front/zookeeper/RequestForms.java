package dev.synod.node.front.zookeeper;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.member.tree.TreeRequest;
import dev.synod.member.tree.TreeRequest.Watch;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.CreateMode;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.TreeLimits;
import dev.synod.state.tree.TreeOperation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.List;

/** Reads the bodies of requests, behind their header. */
final class RequestForms {
    /** Type, end and error, which stand before each part of a transaction. */
    record Part(int type, boolean isEnd, int error) {
        static Part read(ByteBuf in) {
            return new Part(Jute.readInt(in), Jute.readBoolean(in), Jute.readInt(in));
        }

        void write(ByteBuf out) {
            out.writeInt(type).writeBoolean(isEnd).writeInt(error);
        }
    }

    private static final int ACL_BYTES_MIN = 3 * Integer.BYTES;
    private static final int NO_TTL = -1;
    static final int CONTAINER_FLAGS = CreateMode.CONTAINER.ordinal();

    /** The modes of watches that stay, from 0. */
    private static final List<Watch> PERSISTENT = List.of(Watch.PERSISTENT, Watch.RECURSIVE);

    /** What a client means by the type of a watch, from 1. */
    private static final List<List<Watch>> WATCHES = List.of(List.of(Watch.CHILDREN), List.of(Watch.DATA),
            List.of(Watch.values()), List.of(Watch.PERSISTENT), List.of(Watch.RECURSIVE));

    private RequestForms() {}

    /**
     * Reads a request for the member.
     *
     * @param operations receives the opcodes of the operations of a transaction
     * @return the request, or its answer when there is no such request
     * @throws MalformedException when the body is not that of such a request
     */
    static TreeRequest read(int opcode, List<Integer> operations, ByteBuf in) {
        return switch (opcode) {
            case Opcode.CREATE, Opcode.CREATE_2, Opcode.CREATE_CONTAINER, Opcode.CREATE_TTL, Opcode.DELETE,
                    Opcode.SET_DATA, Opcode.SET_ACL -> new TreeRequest.Change(List.of(operation(opcode, in)));
            case Opcode.MULTI -> new TreeRequest.Change(transaction(operations, in));
            case Opcode.EXISTS -> new TreeRequest.Exists(Jute.readText(in), Jute.readBoolean(in));
            case Opcode.GET_DATA, Opcode.GET_CHILDREN, Opcode.GET_CHILDREN_2 -> readOne(opcode, in);
            case Opcode.MULTI_READ -> new TreeRequest.ReadAll(reads(in));
            case Opcode.GET_ACL -> new TreeRequest.GetAcl(Jute.readText(in));
            case Opcode.GET_ALL_CHILDREN_NUMBER -> new TreeRequest.CountDescendants(Jute.readText(in));
            case Opcode.GET_EPHEMERALS -> new TreeRequest.GetEphemerals(Jute.readText(in));
            case Opcode.SYNC -> new TreeRequest.Sync(Jute.readText(in));
            case Opcode.SET_WATCHES -> new TreeRequest.SetWatches(Jute.readLong(in), paths(in), paths(in),
                    paths(in), List.of(), List.of());
            case Opcode.SET_WATCHES_2 -> new TreeRequest.SetWatches(Jute.readLong(in), paths(in), paths(in),
                    paths(in), paths(in), paths(in));
            case Opcode.CHECK_WATCHES -> findWatch(in, false);
            case Opcode.REMOVE_WATCHES -> findWatch(in, true);
            case Opcode.PING -> new TreeRequest.Settled(ErrorCode.OK, false);
            case Opcode.CLOSE_SESSION -> new TreeRequest.CloseSession();
            // ZooKeeper has another code for it, which some clients do not know: kazoo would wait for ever.
            case Opcode.RECONFIG -> new TreeRequest.Settled(ErrorCode.UNIMPLEMENTED, false);
            case Opcode.ADD_WATCH -> addWatch(in);
            case Opcode.WHO_AM_I -> new TreeRequest.Settled(ErrorCode.OK, false);
            case Opcode.SASL -> new TreeRequest.Settled(ErrorCode.AUTH_FAILED, true);
            default -> new TreeRequest.Settled(ErrorCode.UNIMPLEMENTED, true);
        };
    }

    private static TreeRequest.Read readOne(int opcode, ByteBuf in) {
        String path = Jute.readText(in);
        boolean watch = Jute.readBoolean(in);
        return opcode == Opcode.GET_DATA
                ? new TreeRequest.GetData(path, watch)
                : new TreeRequest.GetChildren(path, watch);
    }

    private static List<TreeRequest.Read> reads(ByteBuf in) {
        List<TreeRequest.Read> reads = new ArrayList<>();
        for (Part part = Part.read(in); !part.isEnd(); part = Part.read(in)) {
            if (part.type() != Opcode.GET_DATA && part.type() != Opcode.GET_CHILDREN) {
                throw new MalformedException("request " + part.type() + " among several reads");
            }
            reads.add(readOne(part.type(), in));
        }
        return reads;
    }

    private static List<TreeOperation> transaction(List<Integer> opcodes, ByteBuf in) {
        List<TreeOperation> operations = new ArrayList<>();
        for (Part part = Part.read(in); !part.isEnd(); part = Part.read(in)) {
            if (part.type() == Opcode.SET_ACL) {
                throw new MalformedException("a transaction cannot change an access control list");
            }
            operations.add(operation(part.type(), in));
            opcodes.add(part.type());
        }
        return operations;
    }

    private static TreeOperation operation(int opcode, ByteBuf in) {
        String path = path(in);
        return switch (opcode) {
            case Opcode.CREATE, Opcode.CREATE_2, Opcode.CREATE_CONTAINER, Opcode.CREATE_TTL -> {
                Bytes data = Jute.readBytes(in);
                List<Acl> acl = acl(in);
                int flags = Jute.readInt(in);
                yield new TreeOperation.Create(path, data, acl, flags(opcode, flags),
                        opcode == Opcode.CREATE_TTL ? Jute.readLong(in) : NO_TTL);
            }
            case Opcode.DELETE -> new TreeOperation.Delete(path, Jute.readInt(in));
            case Opcode.SET_DATA -> new TreeOperation.SetData(path, Jute.readBytes(in), Jute.readInt(in));
            case Opcode.SET_ACL -> new TreeOperation.SetAcl(path, acl(in), Jute.readInt(in));
            case Opcode.CHECK -> new TreeOperation.Check(path, Jute.readInt(in));
            default -> throw new MalformedException("request " + opcode + " in a transaction");
        };
    }

    /**
     * A container is created by a request of its own, which does not look at the flags, nor does any other.
     */
    private static int flags(int opcode, int flags) {
        if (opcode == Opcode.CREATE_CONTAINER) {
            return flags >= 0 && flags <= CONTAINER_FLAGS ? CONTAINER_FLAGS : flags;
        }
        return flags == CONTAINER_FLAGS ? 0 : flags;
    }

    private static String path(ByteBuf in) {
        return text(in, TreeLimits.PATH_BYTES_MAX);
    }

    /**
     * A text that is too long for a command is sent as an empty one, which every operation refuses too. So is
     * one that is not UTF-8 and would become longer: the command could be three times as long as the request.
     */
    private static String text(ByteBuf in, int bytesMax) {
        int before = in.readableBytes() - Integer.BYTES;
        String text = Jute.readText(in);
        return ByteBufUtil.utf8Bytes(text) <= Math.min(before - in.readableBytes(), bytesMax) ? text : "";
    }

    /** A list that is too long for a command is sent as an empty one, which is refused too. */
    static List<Acl> acl(ByteBuf in) {
        List<Acl> acl = Jute.readList(in, ACL_BYTES_MIN,
                entry -> new Acl(Jute.readInt(entry), text(entry, TreeLimits.ACL_TEXT_BYTES_MAX),
                        text(entry, TreeLimits.ACL_TEXT_BYTES_MAX)));
        return acl.size() <= TreeLimits.ACL_ENTRIES_MAX ? acl : List.of();
    }

    private static List<String> paths(ByteBuf in) {
        return Jute.readList(in, Integer.BYTES, Jute::readText);
    }

    private static TreeRequest addWatch(ByteBuf in) {
        String path = Jute.readText(in);
        return new TreeRequest.AddWatch(path, constant(PERSISTENT, Jute.readInt(in)));
    }

    private static TreeRequest findWatch(ByteBuf in, boolean remove) {
        String path = Jute.readText(in);
        return new TreeRequest.FindWatch(path, constant(WATCHES, Jute.readInt(in) - 1), remove);
    }

    private static <T> T constant(List<T> constants, int number) {
        if (number < 0 || number >= constants.size()) {
            throw new MalformedException("an unknown kind of watch");
        }
        return constants.get(number);
    }
}
