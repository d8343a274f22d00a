package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.Bytes;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import dev.synod.member.tree.TreeRequest.Watch;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** A server reads what a client writes, and the reverse. Other tests compare the server with ZooKeeper. */
final class ClientFormsTest {
    private static final int XID = 7;
    private static final Bytes BYTES = Bytes.of(new byte[] {1, 2, 3});
    private static final Stat STAT = new Stat(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
    private static final List<Acl> DIGEST = List.of(new Acl(3, "digest", "anna:x"));

    private static final TreeOperation CREATE = new TreeOperation.Create("/é", BYTES, Acls.OPEN, 2, -1);
    private static final TreeOperation CONTAINER = new TreeOperation.Create("/c", null, DIGEST, 4, -1);
    private static final TreeOperation WITH_TTL = new TreeOperation.Create("/t", BYTES, DIGEST, 5, 60_000);
    private static final TreeOperation SET = new TreeOperation.SetData("/a", BYTES, -1);
    private static final TreeOperation SET_ACL = new TreeOperation.SetAcl("/a", DIGEST, 2);
    private static final TreeOperation DELETE = new TreeOperation.Delete("/a", 4);
    private static final TreeOperation CHECK = new TreeOperation.Check("/a", 4);
    private static final List<TreeOperation> SEVERAL =
            List.of(CREATE, CONTAINER, WITH_TTL, SET, DELETE, CHECK);

    record Row(TreeRequest request, TreeAnswer answer) {}

    static final List<Row> ROWS = List.of(
            new Row(change(CREATE), done("/é0000000003", STAT)),
            new Row(change(CONTAINER), done("/c", STAT)),
            new Row(change(WITH_TTL), done("/t", STAT)),
            new Row(change(SET), done("/a", STAT)),
            new Row(change(SET_ACL), done("/a", STAT)),
            new Row(change(DELETE), done("/a", null)),
            new Row(new TreeRequest.Change(SEVERAL), new TreeAnswer.Changed(new TreeOutcome.Done(List.of(
                    result("/é1", STAT), result("/c", STAT), result("/t", STAT), result("/a", STAT),
                    result("/a", null), result("/a", null))))),
            new Row(new TreeRequest.Change(SEVERAL),
                    new TreeAnswer.Changed(new TreeOutcome.Failed(3, ErrorCode.BAD_VERSION))),
            new Row(new TreeRequest.Exists("/a", true), new TreeAnswer.OfNode(null, STAT)),
            new Row(new TreeRequest.GetData("/a", false), new TreeAnswer.OfNode(BYTES, STAT)),
            new Row(new TreeRequest.GetData("/a", false), new TreeAnswer.OfNode(null, STAT)),
            new Row(new TreeRequest.GetChildren("/a", true),
                    new TreeAnswer.OfChildren(List.of("b", "é"), STAT)),
            new Row(new TreeRequest.GetAcl("/a"), new TreeAnswer.OfAcl(DIGEST, STAT)),
            new Row(new TreeRequest.CountDescendants("/a"), new TreeAnswer.OfNumber(5)),
            new Row(new TreeRequest.Sync("/a"), new TreeAnswer.Nothing(ErrorCode.OK)),
            new Row(new TreeRequest.AddWatch("/a", Watch.RECURSIVE), new TreeAnswer.Nothing(ErrorCode.OK)),
            new Row(new TreeRequest.CloseSession(), new TreeAnswer.Nothing(ErrorCode.OK)));

    private static TreeRequest change(TreeOperation operation) {
        return new TreeRequest.Change(List.of(operation));
    }

    private static TreeOutcome.Result result(String path, @Nullable Stat stat) {
        return new TreeOutcome.Result(path, stat);
    }

    private static TreeAnswer done(String path, @Nullable Stat stat) {
        return new TreeAnswer.Changed(new TreeOutcome.Done(List.of(result(path, stat))));
    }

    @ParameterizedTest
    @FieldSource("ROWS")
    void serverAndClientUnderstandEachOther(Row row) {
        ByteBuf sent = Unpooled.buffer();
        ClientForms.writeRequest(sent, XID, row.request());
        Call call = Call.read(sent, List.of());
        assertThat(call.xid()).isEqualTo(XID);
        assertThat(call.request()).isEqualTo(row.request());
        assertThat(sent.isReadable()).isFalse();

        ByteBuf answered = AnswerFormsTest.content(AnswerForms.of(call, 99, row.answer()));
        assertThat(ClientForms.readHead(answered)).isEqualTo(new ClientForms.Head(XID, 99, 0));
        assertThat(ClientForms.readAnswer(answered, row.request())).isEqualTo(row.answer());
    }

    @Test
    void anOldServerAnswersACreationInATransactionWithoutAStat() {
        ByteBuf answered = Unpooled.buffer();
        Jute.writeText(answered.writeInt(Opcode.CREATE).writeBoolean(false).writeInt(0), "/a");
        answered.writeInt(Opcode.DELETE).writeBoolean(false).writeInt(0);
        assertThat(ClientForms.readAnswer(answered, new TreeRequest.Change(List.of(CREATE, DELETE))))
                .isEqualTo(new TreeAnswer.Changed(
                        new TreeOutcome.Done(List.of(result("/a", null), result("/a", null)))));
    }

    @Test
    void aClientAsksForASessionAndShowsItsCredentials() {
        ByteBuf out = Unpooled.buffer();
        ClientForms.writeConnect(out, 10_000);
        ConnectFrame connect = ConnectFrame.read(out);
        assertThat(connect.timeoutMillis()).isEqualTo(10_000);
        assertThat(connect.session()).isZero();

        out.clear();
        connect.writeAnswer(out, 9_000, 5, BYTES);
        assertThat(ClientForms.readGranted(out)).isEqualTo(new ClientForms.Granted(9_000, 5));

        out.clear();
        ClientForms.writeCredentials(out, "digest",
                Bytes.of("anna:secret".getBytes(StandardCharsets.UTF_8)));
        assertThat(out.readInt()).isEqualTo(ClientForms.AUTH);
        assertThat(out.readInt()).isEqualTo(Opcode.AUTH);
        assertThat(Credentials.read(out, new AuthId("ip", "::1"))).extracting(AuthId::scheme)
                .isEqualTo("digest");
    }

    @Test
    void aRequestThatNoClientSendsIsRefused() {
        assertThatThrownBy(() -> ClientForms.writeRequest(Unpooled.buffer(), XID,
                new TreeRequest.GetEphemerals("/"))).isInstanceOf(IllegalArgumentException.class);
    }
}
