package dev.synod.node.zookeeper;

import dev.synod.member.TreeAnswer;
import dev.synod.member.TreeOutput;
import dev.synod.member.TreeRequest;
import dev.synod.node.zookeeper.RequestForms.Part;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.TreeOutcome;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes answers and notifications, with their headers. */
final class AnswerForms {
    private static final int NOTIFICATION_XID = -1;
    private static final int CONNECTED = 3;

    private AnswerForms() {}

    /** Writes the answer to {@code call}. */
    static void write(ByteBuf out, Call call, long revision, TreeAnswer answer) {
        ErrorCode error = errorOf(call.opcode(), answer);
        out.writeInt(call.xid()).writeLong(revision).writeInt(error.number());
        if (error == ErrorCode.OK) {
            writeBody(out, call.opcode(), call.operations(), answer);
            if (call.request() instanceof TreeRequest.Sync sync) {
                Jute.writeText(out, sync.path());
            } else if (call.opcode() == Opcode.WHO_AM_I) {
                Jute.writeList(out, call.client(), AnswerForms::writeIdentity);
            }
        }
    }

    /** A transaction of several operations has no error of its own: each operation has one. */
    private static ErrorCode errorOf(int opcode, TreeAnswer answer) {
        return switch (answer) {
            case TreeAnswer.Nothing a -> a.error();
            case TreeAnswer.Changed(TreeOutcome.Failed failed) when opcode != Opcode.MULTI -> failed.error();
            default -> ErrorCode.OK;
        };
    }

    private static void writeBody(ByteBuf out, int opcode, List<Integer> operations, TreeAnswer answer) {
        switch (answer) {
            case TreeAnswer.Nothing a -> {}
            case TreeAnswer.Changed(TreeOutcome.Done done) when opcode != Opcode.MULTI ->
                    writeResult(out, opcode, done.results().getFirst());
            case TreeAnswer.Changed(TreeOutcome outcome) -> writeParts(out, operations, outcome);
            case TreeAnswer.OfNode a -> {
                if (opcode != Opcode.EXISTS) {
                    Jute.writeBytes(out, a.data());
                }
                writeStat(out, a.stat());
            }
            case TreeAnswer.OfChildren a -> {
                Jute.writeList(out, a.names(), Jute::writeText);
                if (opcode == Opcode.GET_CHILDREN_2) {
                    writeStat(out, a.stat());
                }
            }
            case TreeAnswer.OfAcl a -> {
                ClientForms.writeAcl(out, a.acl());
                writeStat(out, a.stat());
            }
            case TreeAnswer.OfNumber a -> out.writeInt(a.number());
            case TreeAnswer.OfPaths a -> Jute.writeList(out, a.paths(), Jute::writeText);
            case TreeAnswer.OfReads a -> writeReads(out, a.answers());
        }
    }

    private static void writeResult(ByteBuf out, int opcode, TreeOutcome.Result result) {
        switch (opcode) {
            case Opcode.CREATE -> Jute.writeText(out, result.path());
            case Opcode.CREATE_2, Opcode.CREATE_CONTAINER, Opcode.CREATE_TTL -> {
                Jute.writeText(out, result.path());
                writeStat(out, result.stat());
            }
            case Opcode.SET_DATA, Opcode.SET_ACL -> writeStat(out, result.stat());
            default -> {} // a node that was deleted or checked has nothing to show
        }
    }

    private static void writeParts(ByteBuf out, List<Integer> operations, TreeOutcome outcome) {
        for (int i = 0; i < operations.size(); i++) {
            switch (outcome) {
                case TreeOutcome.Done done -> {
                    int opcode = operations.get(i);
                    new Part(resultType(opcode), false, ErrorCode.OK.number()).write(out);
                    writeResult(out, opcode, done.results().get(i));
                }
                case TreeOutcome.Failed failed -> writeError(out, i < failed.operation()
                        ? ErrorCode.OK
                        : i == failed.operation() ? failed.error() : ErrorCode.RUNTIME_INCONSISTENCY);
            }
        }
        writeEnd(out);
    }

    /** Clients know results with a stat only as those of {@code create2}. */
    private static int resultType(int opcode) {
        return switch (opcode) {
            case Opcode.CREATE_CONTAINER, Opcode.CREATE_TTL -> Opcode.CREATE_2;
            default -> opcode;
        };
    }

    private static void writeReads(ByteBuf out, List<TreeAnswer> answers) {
        for (TreeAnswer answer : answers) {
            if (answer instanceof TreeAnswer.Nothing failed) {
                writeError(out, failed.error());
            } else {
                int opcode = answer instanceof TreeAnswer.OfNode ? Opcode.GET_DATA : Opcode.GET_CHILDREN;
                new Part(opcode, false, ErrorCode.OK.number()).write(out);
                writeBody(out, opcode, List.of(), answer);
            }
        }
        writeEnd(out);
    }

    private static void writeError(ByteBuf out, ErrorCode error) {
        new Part(Opcode.ERROR, false, error.number()).write(out);
        out.writeInt(error.number());
    }

    private static void writeEnd(ByteBuf out) {
        new Part(Opcode.ERROR, true, Opcode.ERROR).write(out);
    }

    /** Shows the user of a digest without the digest. */
    private static void writeIdentity(ByteBuf out, AuthId identity) {
        int end = identity.scheme().equals("digest") ? identity.id().indexOf(':') : -1;
        Jute.writeText(out, identity.scheme());
        Jute.writeText(out, end < 0 ? identity.id() : identity.id().substring(0, end));
    }

    private static void writeStat(ByteBuf out, @Nullable Stat stat) {
        if (stat == null) {
            throw new IllegalArgumentException("a node that exists has counters");
        }
        out.writeLong(stat.czxid()).writeLong(stat.mzxid());
        out.writeLong(stat.ctimeMillis()).writeLong(stat.mtimeMillis());
        out.writeInt(stat.version()).writeInt(stat.childrenVersion()).writeInt(stat.aclVersion());
        out.writeLong(stat.ephemeralOwner()).writeInt(stat.dataLength()).writeInt(stat.children());
        out.writeLong(stat.pzxid());
    }

    static void write(ByteBuf out, TreeOutput.Notified notice) {
        out.writeInt(NOTIFICATION_XID).writeLong(notice.revision()).writeInt(ErrorCode.OK.number());
        out.writeInt(notice.change().ordinal() + 1).writeInt(CONNECTED);
        Jute.writeText(out, notice.path());
    }
}
