package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.bytes.SeededRandom;
import dev.synod.member.tree.TreeRequest;
import dev.synod.member.tree.TreeRequest.Watch;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.TreeOperation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Frames written by ZooKeeper's own classes. */
final class RequestFormsTest {
    private static final int XID = 7;
    private static final byte[] DATA = {1, 2, 3};
    private static final Bytes BYTES = Bytes.of(DATA);
    private static final List<ACL> OPEN =
            Collections.singletonList(new ACL(31, new Id("world", "anyone")));
    private static final List<ACL> DIGEST = List.of(new ACL(3, new Id("digest", "anna:x")));
    private static final List<Acl> OWN_DIGEST = List.of(new Acl(3, "digest", "anna:x"));

    record Row(int opcode, Record body, TreeRequest request) {}

    static final List<Row> ROWS = List.of(
            new Row(1, new CreateRequest("/a", DATA, OPEN, 3), change(create("/a", BYTES, Acls.OPEN, 3, -1))),
            new Row(1, new CreateRequest("/a", DATA, OPEN, 4), change(create("/a", BYTES, Acls.OPEN, 0, -1))),
            new Row(15, new CreateRequest("/é", null, DIGEST, 0),
                    change(create("/é", null, OWN_DIGEST, 0, -1))),
            new Row(19, new CreateRequest("/a", new byte[0], OPEN, 4),
                    change(create("/a", Bytes.EMPTY, Acls.OPEN, 4, -1))),
            new Row(21, new CreateTTLRequest("/a", DATA, OPEN, 5, 60_000),
                    change(create("/a", BYTES, Acls.OPEN, 5, 60_000))),
            new Row(2, new DeleteRequest("/a", 4), change(new TreeOperation.Delete("/a", 4))),
            new Row(5, new SetDataRequest("/a", DATA, -1),
                    change(new TreeOperation.SetData("/a", BYTES, -1))),
            new Row(7, new SetACLRequest("/a", DIGEST, 2),
                    change(new TreeOperation.SetAcl("/a", OWN_DIGEST, 2))),
            new Row(14, new MultiOperationRecord(List.of(
                    Op.create("/a", DATA, OPEN, CreateMode.EPHEMERAL), Op.delete("/b", 1),
                    Op.setData("/c", null, 2), Op.check("/d", 3),
                    Op.create("/e", DATA, OPEN, CreateMode.CONTAINER),
                    Op.create("/f", DATA, OPEN, CreateMode.PERSISTENT_WITH_TTL, 9))),
                    change(create("/a", BYTES, Acls.OPEN, 1, -1), new TreeOperation.Delete("/b", 1),
                            new TreeOperation.SetData("/c", null, 2), new TreeOperation.Check("/d", 3),
                            create("/e", BYTES, Acls.OPEN, 4, -1), create("/f", BYTES, Acls.OPEN, 5, 9))),
            new Row(22, new MultiOperationRecord(List.of(Op.getData("/a"), Op.getChildren("/b"))),
                    new TreeRequest.ReadAll(List.of(new TreeRequest.GetData("/a", false),
                            new TreeRequest.GetChildren("/b", false)))),
            new Row(3, new ExistsRequest("/a", true), new TreeRequest.Exists("/a", true)),
            new Row(4, new GetDataRequest("/a", false), new TreeRequest.GetData("/a", false)),
            new Row(8, new GetChildrenRequest("/a", true), new TreeRequest.GetChildren("/a", true)),
            new Row(12, new GetChildren2Request("/a", false), new TreeRequest.GetChildren("/a", false)),
            new Row(6, new GetACLRequest("/a"), new TreeRequest.GetAcl("/a")),
            new Row(104, new GetAllChildrenNumberRequest("/a"), new TreeRequest.CountDescendants("/a")),
            new Row(103, new GetEphemeralsRequest("/a"), new TreeRequest.GetEphemerals("/a")),
            new Row(9, new SyncRequest("/a"), new TreeRequest.Sync("/a")),
            new Row(101, new SetWatches(9, List.of("/a", "/b"), List.of(), List.of("/c")),
                    new TreeRequest.SetWatches(9, List.of("/a", "/b"), List.of(), List.of("/c"), List.of(),
                            List.of())),
            new Row(105,
                    new SetWatches2(9, List.of("/a"), List.of(), List.of(), List.of("/b"), List.of("/c")),
                    new TreeRequest.SetWatches(9, List.of("/a"), List.of(), List.of(), List.of("/b"),
                            List.of("/c"))),
            new Row(106, new AddWatchRequest("/a", 1), new TreeRequest.AddWatch("/a", Watch.RECURSIVE)),
            new Row(17, new CheckWatchesRequest("/a", 3),
                    new TreeRequest.FindWatch("/a", List.of(Watch.values()), false)),
            new Row(18, new RemoveWatchesRequest("/a", 1),
                    new TreeRequest.FindWatch("/a", List.of(Watch.CHILDREN), true)));

    private static TreeRequest change(TreeOperation... operations) {
        return new TreeRequest.Change(List.of(operations));
    }

    private static TreeOperation create(String path, @Nullable Bytes data,
            List<Acl> acl, int flags, long ttlMillis) {
        return new TreeOperation.Create(path, data, acl, flags, ttlMillis);
    }

    /** The bytes of records, one behind the other. */
    static ByteBuf written(Record... records) {
        try {
            var bytes = new ByteArrayOutputStream();
            var archive = BinaryOutputArchive.getArchive(bytes);
            for (Record record : records) {
                record.serialize(archive, "");
            }
            return Unpooled.wrappedBuffer(bytes.toByteArray());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static Call read(ByteBuf frame) {
        return Call.read(frame, List.of());
    }

    @ParameterizedTest
    @FieldSource("ROWS")
    void aRequestIsReadAsTheClientMeantIt(Row row) {
        ByteBuf frame = written(new RequestHeader(XID, row.opcode()), row.body());
        Call call = read(frame);
        assertThat(call.xid()).isEqualTo(XID);
        assertThat(call.opcode()).isEqualTo(row.opcode());
        assertThat(call.request()).isEqualTo(row.request());
        assertThat(frame.isReadable()).as("bytes left over").isFalse();
    }

    @ParameterizedTest
    @FieldSource("ROWS")
    void aRequestThatIsCutShortIsAnsweredByAnError(Row row) {
        ByteBuf whole = written(new RequestHeader(XID, row.opcode()), row.body());
        for (int length = 2 * Integer.BYTES; length < whole.readableBytes(); length++) {
            assertThat(read(whole.slice(0, length)).request())
                    .isEqualTo(new TreeRequest.Settled(ErrorCode.MARSHALLING_ERROR, false));
        }
        assertThatThrownBy(() -> read(whole.slice(0, 7))).isInstanceOf(MalformedException.class);
    }

    @Test
    void anyBytesAreReadOrRefused() {
        var random = new SeededRandom(Long.getLong("synod.seed", 1));
        var seen = new ArrayList<TreeRequest>();
        for (int i = 0; i < 50_000; i++) {
            Row row = ROWS.get(random.below(ROWS.size()));
            byte[] frame =
                    new byte[written(new RequestHeader(XID, row.opcode()), row.body()).readableBytes()];
            written(new RequestHeader(XID, row.opcode()), row.body()).readBytes(frame);
            for (int flips = random.below(4); flips >= 0; flips--) {
                frame[2 * Integer.BYTES - 1 + random.below(frame.length - 2 * Integer.BYTES + 1)] =
                        (byte) random.nextLong();
            }
            seen.add(read(Unpooled.wrappedBuffer(frame)).request());
        }
        assertThat(seen).contains(new TreeRequest.Settled(ErrorCode.MARSHALLING_ERROR, false));
    }

    @Test
    void aLengthBeyondTheFrameAllocatesNothing() {
        ByteBuf frame = Unpooled.buffer().writeInt(XID).writeInt(Opcode.SET_WATCHES).writeLong(1)
                .writeInt(Integer.MAX_VALUE);
        assertThat(read(frame).request())
                .isEqualTo(new TreeRequest.Settled(ErrorCode.MARSHALLING_ERROR, false));
    }

    @Test
    void aRequestThatIsTooLongForACommandBecomesOneThatIsRefused() {
        String name = "a".repeat(5_000);
        Call path = read(written(new RequestHeader(XID, 2), new DeleteRequest("/" + name, 1)));
        assertThat(path.request()).isEqualTo(change(new TreeOperation.Delete("", 1)));
        Call acl = read(written(new RequestHeader(XID, 7),
                new SetACLRequest("/a", List.of(new ACL(1, new Id("digest", name))), 1)));
        assertThat(acl.request())
                .isEqualTo(change(new TreeOperation.SetAcl("/a", List.of(new Acl(1, "digest", "")), 1)));
    }

    @Test
    void aPathThatIsNotUtf8DoesNotMakeACommandLongerThanItsRequest() {
        ByteBuf frame = Unpooled.buffer().writeInt(XID).writeInt(Opcode.DELETE)
                .writeInt(3).writeBytes(new byte[] {'/', -1, -1}).writeInt(1);
        assertThat(read(frame).request()).isEqualTo(change(new TreeOperation.Delete("", 1)));
    }

    @Test
    void theFirstFrameIsThatOfOldAndNewClients() {
        ByteBuf frame = written(new ConnectRequest(0, 5, 10_000, 3, DATA, false));
        assertThat(ConnectFrame.read(frame.slice()))
                .isEqualTo(new ConnectFrame(5, 10_000, 3, BYTES, true));
        assertThat(ConnectFrame.read(frame.slice(0, frame.readableBytes() - 1)))
                .isEqualTo(new ConnectFrame(5, 10_000, 3, BYTES, false));
    }
}
