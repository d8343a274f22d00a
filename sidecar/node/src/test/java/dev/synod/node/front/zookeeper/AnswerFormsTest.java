package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.TreeOutcome;
import dev.synod.state.tree.TreeOutcome.Result;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SyncResponse;
import org.apache.zookeeper.proto.WatcherEvent;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The frames are those that ZooKeeper's own classes write. */
final class AnswerFormsTest {
    private static final int XID = 7;
    private static final long REVISION = 99;
    private static final byte[] DATA = {1, 2, 3};
    private static final Stat STAT = new Stat(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
    private static final dev.synod.state.tree.Stat OWN_STAT =
            new dev.synod.state.tree.Stat(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);

    private static final List<AuthId> CLIENT =
            List.of(new AuthId("ip", "10.1.2.3"), new AuthId("digest", "anna:x"));

    record Row(int opcode, TreeAnswer answer, int error, Record... body) {}

    static final List<Row> ROWS = List.of(
            new Row(1, done(OWN_STAT), 0, new CreateResponse("/é")),
            new Row(15, done(OWN_STAT), 0, new Create2Response("/é", STAT)),
            new Row(19, done(OWN_STAT), 0, new Create2Response("/é", STAT)),
            new Row(21, done(OWN_STAT), 0, new Create2Response("/é", STAT)),
            new Row(2, done(null), 0),
            new Row(5, done(OWN_STAT), 0, new SetDataResponse(STAT)),
            new Row(7, done(OWN_STAT), 0, new SetDataResponse(STAT)),
            new Row(1, new TreeAnswer.Changed(new TreeOutcome.Failed(0, ErrorCode.NODE_EXISTS)), -110),
            new Row(3, new TreeAnswer.OfNode(null, OWN_STAT), 0, new ExistsResponse(STAT)),
            new Row(4, new TreeAnswer.OfNode(Bytes.of(DATA), OWN_STAT), 0, new GetDataResponse(DATA, STAT)),
            new Row(4, new TreeAnswer.OfNode(null, OWN_STAT), 0, new GetDataResponse(null, STAT)),
            new Row(8, new TreeAnswer.OfChildren(List.of("a", "é"), OWN_STAT), 0,
                    new GetChildrenResponse(List.of("a", "é"))),
            new Row(12, new TreeAnswer.OfChildren(List.of(), OWN_STAT), 0,
                    new GetChildren2Response(List.of(), STAT)),
            new Row(6, new TreeAnswer.OfAcl(List.of(new Acl(3, "digest", "a:b")), OWN_STAT), 0,
                    new GetACLResponse(List.of(new ACL(3, new Id("digest", "a:b"))), STAT)),
            new Row(104, new TreeAnswer.OfNumber(5), 0, new GetAllChildrenNumberResponse(5)),
            new Row(103, new TreeAnswer.OfPaths(List.of("/a")), 0, new GetEphemeralsResponse(List.of("/a"))),
            new Row(3, new TreeAnswer.Nothing(ErrorCode.NO_NODE), -101),
            new Row(9, new TreeAnswer.Nothing(ErrorCode.OK), 0, new SyncResponse("/a")),
            new Row(107, new TreeAnswer.Nothing(ErrorCode.OK), 0,
                    new WhoAmIResponse(List.of(new ClientInfo("ip", "10.1.2.3"),
                            new ClientInfo("digest", "anna")))),
            new Row(11, new TreeAnswer.Nothing(ErrorCode.OK), 0));

    private static TreeAnswer done(dev.synod.state.tree.@Nullable Stat stat) {
        return new TreeAnswer.Changed(new TreeOutcome.Done(List.of(new Result("/é", stat))));
    }

    private static ByteBuf answer(int opcode, List<Integer> operations, TreeAnswer answer) {
        TreeRequest request = opcode == Opcode.SYNC
                ? new TreeRequest.Sync("/a")
                : new TreeRequest.Settled(ErrorCode.OK, false);
        return content(AnswerForms.of(new Call(XID, opcode, operations, CLIENT, request), REVISION, answer));
    }

    /** The frame without its length, written in the smallest pieces. */
    static ByteBuf content(OutgoingFrame frame) {
        ByteBuf out = Unpooled.buffer();
        boolean isComplete = false;
        while (!isComplete) {
            isComplete = frame.writeTo(out, out.readableBytes() + 1);
        }
        assertThat(out.readInt()).isEqualTo(out.readableBytes());
        return out;
    }

    @ParameterizedTest
    @FieldSource("ROWS")
    void anAnswerIsThatOfZooKeeper(Row row) {
        Record[] records = new Record[row.body().length + 1];
        records[0] = new ReplyHeader(XID, REVISION, row.error());
        System.arraycopy(row.body(), 0, records, 1, row.body().length);
        assertThat(answer(row.opcode(), List.of(), row.answer()))
                .isEqualTo(RequestFormsTest.written(records));
    }

    @Test
    void aTransactionHasAResultForEachOperation() {
        var outcome = new TreeOutcome.Done(List.of(new Result("/a", OWN_STAT), new Result("/b", OWN_STAT),
                new Result("/c", null), new Result("/d", OWN_STAT), new Result("/e", null),
                new Result("/container", OWN_STAT), new Result("/ttl", OWN_STAT)));
        var expected = new MultiResponse();
        expected.add(new OpResult.CreateResult("/a"));
        expected.add(new OpResult.CreateResult("/b", STAT));
        expected.add(new OpResult.DeleteResult());
        expected.add(new OpResult.SetDataResult(STAT));
        expected.add(new OpResult.CheckResult());
        expected.add(new OpResult.CreateResult("/container", STAT));
        expected.add(new OpResult.CreateResult("/ttl", STAT));
        assertThat(answer(Opcode.MULTI, List.of(1, 15, 2, 5, 13, 19, 21), new TreeAnswer.Changed(outcome)))
                .isEqualTo(RequestFormsTest.written(new ReplyHeader(XID, REVISION, 0), expected));
    }

    @Test
    void aFailedTransactionHasAnErrorForEachOperationAndNoneInItsHeader() {
        var expected = new MultiResponse();
        expected.add(new OpResult.ErrorResult(0));
        expected.add(new OpResult.ErrorResult(-101));
        expected.add(new OpResult.ErrorResult(-2));
        var outcome = new TreeOutcome.Failed(1, ErrorCode.NO_NODE);
        assertThat(answer(Opcode.MULTI, List.of(1, 2, 5), new TreeAnswer.Changed(outcome)))
                .isEqualTo(RequestFormsTest.written(new ReplyHeader(XID, REVISION, 0), expected));
    }

    @Test
    void eachOfSeveralReadsHasItsOwnResult() {
        var expected = new MultiResponse();
        expected.add(new OpResult.GetDataResult(DATA, STAT));
        expected.add(new OpResult.ErrorResult(-102));
        expected.add(new OpResult.GetChildrenResult(List.of("a")));
        var answers = new TreeAnswer.OfReads(List.of(new TreeAnswer.OfNode(Bytes.of(DATA), OWN_STAT),
                new TreeAnswer.Nothing(ErrorCode.NO_AUTH),
                new TreeAnswer.OfChildren(List.of("a"), OWN_STAT)));
        assertThat(answer(Opcode.MULTI_READ, List.of(), answers))
                .isEqualTo(RequestFormsTest.written(new ReplyHeader(XID, REVISION, 0), expected));
    }

    @Test
    void aNotificationIsThatOfZooKeeper() {
        var notified = new TreeOutput.Notified(1, REVISION, TreeOutput.Change.CHILDREN, "/a");
        assertThat(content(AnswerForms.of(notified))).isEqualTo(
                RequestFormsTest.written(new ReplyHeader(-1, REVISION, 0), new WatcherEvent(4, 3, "/a")));
    }

    @Test
    void theAnswerToTheFirstFrameIsAsLongAsTheClientExpects() {
        ByteBuf out = Unpooled.buffer();
        new ConnectFrame(0, 5_000, 0, Bytes.EMPTY, true).writeAnswer(out, 6_000, 3, Bytes.of(DATA));
        ByteBuf expected = RequestFormsTest.written(new ConnectResponse(0, 6_000, 3, DATA, false));
        assertThat(out).isEqualTo(expected);
        out.clear();
        new ConnectFrame(0, 5_000, 0, Bytes.EMPTY, false).writeAnswer(out, 6_000, 3, Bytes.of(DATA));
        assertThat(out).isEqualTo(expected.slice(0, expected.readableBytes() - 1));
    }
}
