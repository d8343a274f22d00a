package dev.synod.node.front.zookeeper;

import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import dev.synod.node.front.zookeeper.RequestForms.Part;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.TreeOutcome;
import io.netty.buffer.ByteBuf;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the frames of answers and notifications. */
final class AnswerForms {
    private static final int NOTIFICATION_XID = -1;
    private static final int CONNECTED = 3;

    private AnswerForms() {}

    /** The answer to {@code call}. */
    static OutgoingFrame of(Call call, long revision, TreeAnswer answer) {
        ErrorCode error = errorOf(call.opcode(), answer);
        var frame = new OutgoingFrame()
                .add(out -> out.writeInt(call.xid()).writeLong(revision).writeInt(error.number()));
        if (error == ErrorCode.OK) {
            addBody(frame, call.opcode(), call.operations(), answer);
            if (call.request() instanceof TreeRequest.Sync sync) {
                frame.add(out -> Jute.writeText(out, sync.path()));
            } else if (call.opcode() == Opcode.WHO_AM_I) {
                frame.addList(call.client(), AnswerForms::writeIdentity);
            }
        }
        return frame;
    }

    static OutgoingFrame of(TreeOutput.Notified notice) {
        return new OutgoingFrame().add(out -> {
            out.writeInt(NOTIFICATION_XID).writeLong(notice.revision()).writeInt(ErrorCode.OK.number());
            out.writeInt(notice.change().ordinal() + 1).writeInt(CONNECTED);
            Jute.writeText(out, notice.path());
        });
    }

    /** A transaction of several operations has no error of its own: each operation has one. */
    private static ErrorCode errorOf(int opcode, TreeAnswer answer) {
        return switch (answer) {
            case TreeAnswer.Nothing a -> a.error();
            case TreeAnswer.Changed(TreeOutcome.Failed failed) when opcode != Opcode.MULTI -> failed.error();
            default -> ErrorCode.OK;
        };
    }

    private static void addBody(OutgoingFrame frame, int opcode, List<Integer> operations,
            TreeAnswer answer) {
        switch (answer) {
            case TreeAnswer.Nothing a -> {}
            case TreeAnswer.Changed(TreeOutcome.Done done) when opcode != Opcode.MULTI ->
                    frame.add(out -> writeResult(out, opcode, done.results().getFirst()));
            case TreeAnswer.Changed(TreeOutcome outcome) -> frame
                    .add(operations.size(), (out, i) -> writePart(out, i, operations.get(i), outcome))
                    .add(AnswerForms::writeEnd);
            case TreeAnswer.OfNode a -> {
                if (opcode != Opcode.EXISTS) {
                    frame.addData(a.data());
                }
                frame.add(out -> writeStat(out, a.stat()));
            }
            case TreeAnswer.OfChildren a -> {
                frame.addList(a.names(), Jute::writeText);
                if (opcode == Opcode.GET_CHILDREN_2) {
                    frame.add(out -> writeStat(out, a.stat()));
                }
            }
            case TreeAnswer.OfAcl a ->
                    frame.addList(a.acl(), ClientForms::writeAclEntry).add(out -> writeStat(out, a.stat()));
            case TreeAnswer.OfNumber a -> frame.add(out -> out.writeInt(a.number()));
            case TreeAnswer.OfPaths a -> frame.addList(a.paths(), Jute::writeText);
            case TreeAnswer.OfReads a -> addReads(frame, a.answers());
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

    private static void writePart(ByteBuf out, int index, int opcode, TreeOutcome outcome) {
        switch (outcome) {
            case TreeOutcome.Done done -> {
                new Part(resultType(opcode), false, ErrorCode.OK.number()).write(out);
                writeResult(out, opcode, done.results().get(index));
            }
            case TreeOutcome.Failed failed -> writeError(out, index < failed.operation()
                    ? ErrorCode.OK
                    : index == failed.operation() ? failed.error() : ErrorCode.RUNTIME_INCONSISTENCY);
        }
    }

    /** Clients know results with a stat only as those of {@code create2}. */
    private static int resultType(int opcode) {
        return switch (opcode) {
            case Opcode.CREATE_CONTAINER, Opcode.CREATE_TTL -> Opcode.CREATE_2;
            default -> opcode;
        };
    }

    private static void addReads(OutgoingFrame frame, List<TreeAnswer> answers) {
        for (TreeAnswer answer : answers) {
            if (answer instanceof TreeAnswer.Nothing failed) {
                frame.add(out -> writeError(out, failed.error()));
            } else {
                int opcode = answer instanceof TreeAnswer.OfNode ? Opcode.GET_DATA : Opcode.GET_CHILDREN;
                frame.add(new Part(opcode, false, ErrorCode.OK.number())::write);
                addBody(frame, opcode, List.of(), answer);
            }
        }
        frame.add(AnswerForms::writeEnd);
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
}
