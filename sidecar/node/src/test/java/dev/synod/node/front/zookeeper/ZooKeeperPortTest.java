package dev.synod.node.front.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.Form;
import dev.synod.node.WholeMember;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetSASLRequest;
import org.apache.zookeeper.proto.ReconfigRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.WhoAmIResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** What clients of ZooKeeper rely on without saying so. All tests use one member, and paths of their own. */
@Tag("whole")
@ParameterizedClass
@EnumSource(Form.class)
final class ZooKeeperPortTest {
    private static final List<ACL> OPEN = Collections.singletonList(new ACL(31, new Id("world", "anyone")));
    private static final byte[] ANNA = "anna:secret".getBytes(StandardCharsets.UTF_8);
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int PING = -2;
    private static final int AUTH = -4;
    private static final int SET_WATCHES = -8;

    @SuppressWarnings("NullAway.Init") // JUnit calls start
    private static WholeMember member;

    private final Form form;

    ZooKeeperPortTest(Form form) {
        this.form = form;
    }

    @BeforeParameterizedClassInvocation
    static void start(Form form, @TempDir Path folder) throws StartException {
        member = new WholeMember(form, folder, Map.of(Setting.ZOOKEEPER_SESSION_MAX, "60m",
                Setting.ZOOKEEPER_GRACE, "100ms", Setting.POD_ADDRESS, "10.1.2.3",
                Setting.ZOOKEEPER_SUPER_DIGEST, "super:D/InIHSb7yEEbrWz8b9l71RjZJU="));
    }

    @AfterParameterizedClassInvocation
    static void end() {
        member.close();
    }

    private static RawClient connect() throws IOException {
        return new RawClient(member.zooKeeperPort());
    }

    private static ConnectRequest first(long lastZxid, long session, byte[] password) {
        return new ConnectRequest(0, lastZxid, TIMEOUT_MILLIS, session, password, false);
    }

    private static void create(RawClient client, String path) throws IOException {
        assertThat(client.ask(Opcode.CREATE, new CreateRequest(path, new byte[0], OPEN, 0)).header().getErr())
                .isZero();
    }

    private static <R extends Record> R read(R record, RawClient.Reply reply) throws IOException {
        assertThat(reply.header().getErr()).isZero();
        record.deserialize(reply.body(), "");
        return record;
    }

    @Test
    void everythingIsAnsweredInTheOrderInWhichItWasSent() throws IOException {
        try (RawClient client = connect()) {
            client.send(new RequestHeader(1, Opcode.CREATE), new CreateRequest("/order", null, OPEN, 0));
            client.send(new RequestHeader(PING, Opcode.PING));
            client.send(new RequestHeader(2, Opcode.SET_DATA), new SetDataRequest("/order", null, -1));
            client.send(new RequestHeader(AUTH, Opcode.AUTH), new AuthPacket(0, "digest", ANNA));
            client.send(new RequestHeader(3, Opcode.GET_DATA), new GetDataRequest("/order", false));
            client.send(new RequestHeader(SET_WATCHES, Opcode.SET_WATCHES),
                    new SetWatches(1, List.of(), List.of(), List.of()));
            client.send(new RequestHeader(4, Opcode.DELETE), new DeleteRequest("/order", -1));
            List<ReplyHeader> headers = new ArrayList<>();
            for (int i = 0; i < 7; i++) {
                headers.add(client.next().header());
            }
            assertThat(headers).map(ReplyHeader::getXid).containsExactly(1, PING, 2, AUTH, 3, SET_WATCHES, 4);
            assertThat(headers).allMatch(header -> header.getErr() == 0);
            assertThat(headers.get(3).getZxid()).isZero();
        }
    }

    @Test
    void requestsThatFollowTheFirstFrameAtOnceAreAnswered() throws IOException {
        try (RawClient client = new RawClient(member.zooKeeperPort(), first(0, 0, new byte[16]),
                new RequestHeader(PING, Opcode.PING))) {
            assertThat(client.session).isPositive();
            assertThat(client.next().header().getXid()).isEqualTo(PING);
        }
    }

    @Test
    void aClientContinuesItsSessionOnlyWithItsPassword() throws IOException {
        try (RawClient client = connect();
                RawClient other = new RawClient(member.zooKeeperPort(), first(0, client.session, ANNA));
                RawClient same = new RawClient(member.zooKeeperPort(), client.again(0))) {
            assertThat(other.connected.getTimeOut()).isZero();
            assertThat(other.session).isZero();
            assertThat(other.connected.getPasswd()).isEqualTo(new byte[16]);
            assertThat(same.session).isEqualTo(client.session);
            assertThat(same.connected.getTimeOut()).isEqualTo(client.connected.getTimeOut());
            assertThat(client.isAtEnd()).as("the earlier connection").isTrue();
        }
    }

    @Test
    void aClientOfAnotherClusterReadsThatItsSessionIsOverThoughItSentMore() throws IOException {
        try (RawClient client = new RawClient(member.zooKeeperPort(),
                first(Long.MAX_VALUE, 0x1000_0000_0000_0001L, new byte[16]),
                new RequestHeader(PING, Opcode.PING), new RequestHeader(1, Opcode.CLOSE_SESSION))) {
            assertThat(client.session).isZero();
            assertThat(client.isAtEnd()).isTrue();
        }
    }

    @Test
    void aClientOfAServerWithAHighNumberReadsThatItsSessionIsOver() throws IOException {
        try (RawClient client = new RawClient(member.zooKeeperPort(),
                first(0, 0x8000_0000_0000_0001L, new byte[16]))) {
            assertThat(client.session).isZero();
        }
    }

    @Test
    void requestsAfterTheCloseOfASessionHaveNoEffectAndDoNotHideItsAnswer() throws IOException {
        try (RawClient client = connect(); RawClient other = connect()) {
            client.send(new RequestHeader(1, Opcode.CLOSE_SESSION));
            client.send(new RequestHeader(2, Opcode.CREATE), new CreateRequest("/late", null, OPEN, 0));
            ReplyHeader ended = client.next().header();
            assertThat(ended).isEqualTo(new ReplyHeader(1, ended.getZxid(), 0));
            assertThat(ended.getZxid()).isBetween(1L, zxid(other)); // sessions of other tests may expire
            assertThat(client.isAtEnd()).isTrue();
            assertThat(other.ask(Opcode.EXISTS, new ExistsRequest("/late", false)).header().getErr())
                    .isEqualTo(-101);
        }
    }

    /** The revision that a client has seen. */
    private static long zxid(RawClient client) throws IOException {
        return client.ask(Opcode.EXISTS, new ExistsRequest("/", false)).header().getZxid();
    }

    @Test
    void aClientThatHasSeenMoreWaitsUntilTheMemberHasItToo() throws Exception {
        try (RawClient writer = connect(); RawClient client = connect()) {
            long ahead = zxid(writer) + 5;
            Thread write = Thread.ofVirtual().start(() -> {
                try {
                    while (zxid(writer) < ahead) {
                        writer.ask(Opcode.SET_DATA, new SetDataRequest("/", null, -1));
                    }
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            });
            try (RawClient again = new RawClient(member.zooKeeperPort(), client.again(ahead))) {
                assertThat(again.session).isEqualTo(client.session);
                assertThat(zxid(again)).isGreaterThanOrEqualTo(ahead);
            }
            write.join();
        }
    }

    @Test
    void wrongCredentialsAreAnsweredBeforeTheConnectionIsClosed() throws IOException {
        for (Record[] wrong : new Record[][] {
            {new RequestHeader(AUTH, Opcode.AUTH), new AuthPacket(0, "kerberos", ANNA)},
            {new RequestHeader(AUTH, Opcode.AUTH), new AuthPacket(0, "digest", null)},
            {new RequestHeader(AUTH, Opcode.SASL), new GetSASLRequest(new byte[1])}}) {
            try (RawClient client = connect()) {
                client.send(wrong);
                client.send(new RequestHeader(1, Opcode.EXISTS), new ExistsRequest("/", false));
                assertThat(client.next().header().getErr()).isEqualTo(-115);
                assertThat(client.isAtEnd()).isTrue();
            }
        }
    }

    @Test
    void anUnknownRequestIsAnsweredBeforeTheConnectionIsClosed() throws IOException {
        for (int opcode : new int[] {0, Opcode.CHECK, 20, 500}) {
            try (RawClient client = connect()) {
                assertThat(client.ask(opcode).header().getErr()).isEqualTo(-6);
                assertThat(client.isAtEnd()).isTrue();
            }
        }
    }

    @Test
    void aRequestToChangeTheServersIsRefusedWithACodeThatAllClientsKnow() throws IOException {
        try (RawClient client = connect()) {
            var request = new ReconfigRequest("server.9=localhost:1:2;3", null, null, -1);
            assertThat(client.ask(Opcode.RECONFIG, request).header().getErr()).isEqualTo(-6);
            assertThat(zxid(client)).as("the connection stays open").isPositive();
        }
    }

    @Test
    void aClientLearnsWhoItIs() throws IOException {
        try (RawClient client = connect()) {
            client.ask(Opcode.AUTH, new AuthPacket(0, "digest", ANNA));
            assertThat(read(new WhoAmIResponse(), client.ask(Opcode.WHO_AM_I)).getClientInfo())
                    .containsExactly(new ClientInfo("ip", form == Form.MEMBER ? "10.1.2.3" : "127.0.0.1"),
                            new ClientInfo("digest", "anna"));
        }
    }

    @Test
    void credentialsOfTheSchemeIpAreAcceptedButProveNoOtherAddress() throws IOException {
        try (RawClient client = connect()) {
            var before = read(new WhoAmIResponse(), client.ask(Opcode.WHO_AM_I)).getClientInfo();
            var other = new AuthPacket(0, "ip", "10.9.9.9".getBytes(StandardCharsets.UTF_8));
            assertThat(client.ask(Opcode.AUTH, other).header().getErr()).isZero();
            assertThat(read(new WhoAmIResponse(), client.ask(Opcode.WHO_AM_I)).getClientInfo())
                    .isEqualTo(before);
        }
    }

    @Test
    void theSuperuserMayDoEverything() throws IOException {
        List<ACL> own = Collections.singletonList(new ACL(31, new Id("digest", "anna:x")));
        try (RawClient client = connect()) {
            client.ask(Opcode.CREATE, new CreateRequest("/closed", null, own, 0));
            assertThat(client.ask(Opcode.GET_DATA, new GetDataRequest("/closed", false)).header().getErr())
                    .isEqualTo(-102);
            client.ask(Opcode.AUTH,
                    new AuthPacket(0, "digest", "super:test".getBytes(StandardCharsets.UTF_8)));
            assertThat(client.ask(Opcode.SET_DATA, new SetDataRequest("/closed", null, -1)).header().getErr())
                    .isZero();
        }
    }

    @Test
    void aSessionGetsATimeoutInTheAllowedRange() throws IOException {
        for (int[] row : new int[][] {{1, 4_000}, {5_000, 5_000}, {Integer.MAX_VALUE, 3_600_000}}) {
            try (RawClient client = new RawClient(member.zooKeeperPort(),
                    new ConnectRequest(0, 0, row[0], 0, new byte[16], false))) {
                assertThat(client.connected.getTimeOut()).isEqualTo(row[1]);
            }
        }
    }

    @Test
    void theNodesOfAClientThatLeavesAreGoneAfterTheGrace() throws IOException {
        var first = new ConnectRequest(0, 0, Integer.MAX_VALUE, 0, new byte[16], false);
        try (RawClient other = connect()) {
            try (RawClient client = new RawClient(member.zooKeeperPort(), first)) {
                client.ask(Opcode.CREATE, new CreateRequest("/mine", null, OPEN, 1));
                assertThat(other.ask(Opcode.EXISTS, new ExistsRequest("/mine", true)).header().getErr())
                        .isZero();
            }
            assertThat(other.next().header().getXid()).as("a notification, an hour before the timeout")
                    .isEqualTo(-1);
        }
    }

    @Test
    void curatorFindsNoOtherServersToConnectTo() throws IOException {
        try (RawClient client = connect()) {
            assertThat(read(new GetDataResponse(),
                    client.ask(Opcode.GET_DATA, new GetDataRequest("/zookeeper/config", false))).getData())
                    .isEmpty();
        }
    }

    @Test
    void onlyEphemeralNodesHaveAnOwner() throws IOException {
        try (RawClient client = connect()) {
            assertThat(owner(client, Opcode.CREATE_2, new CreateRequest("/owned", null, OPEN, 1)))
                    .isEqualTo(client.session);
            assertThat(owner(client, Opcode.CREATE_CONTAINER, new CreateRequest("/box", null, OPEN, 4)))
                    .isZero();
            assertThat(owner(client, Opcode.CREATE_TTL, new CreateTTLRequest("/ttl", null, OPEN, 5, 60_000)))
                    .isZero();
        }
    }

    private static long owner(RawClient client, int opcode, Record request) throws IOException {
        return read(new Create2Response(), client.ask(opcode, request)).getStat().getEphemeralOwner();
    }

    @Test
    void aWatchThatIsSetAgainReportsADeletedChild() throws IOException {
        try (RawClient client = connect()) {
            create(client, "/parent");
            create(client, "/parent/child");
            long seen = zxid(client);
            client.ask(Opcode.DELETE, new DeleteRequest("/parent/child", -1));
            client.ask(Opcode.SET_WATCHES, new SetWatches(seen, List.of(), List.of(), List.of("/parent")));
            client.ping();
            assertThat(client.events()).containsExactly("4 /parent");
        }
    }

    @Test
    void aClientIsNotNotifiedOfNodesThatItMayNotRead() throws IOException {
        List<ACL> own = Collections.singletonList(new ACL(31, new Id("auth", "")));
        try (RawClient owner = connect(); RawClient curious = connect()) {
            curious.ask(Opcode.EXISTS, new ExistsRequest("/private", true));
            curious.ask(Opcode.EXISTS, new ExistsRequest("/public", true));
            owner.ask(Opcode.AUTH, new AuthPacket(0, "digest", ANNA));
            assertThat(owner.ask(Opcode.CREATE, new CreateRequest("/private", null, own, 0)).header()
                    .getErr()).isZero();
            create(owner, "/public");
            curious.ping();
            assertThat(curious.events()).containsExactly("1 /public");
            curious.ask(Opcode.SET_WATCHES, new SetWatches(0, List.of(), List.of("/private"), List.of()));
            curious.ping();
            assertThat(curious.events()).as("after a new connection, as ZooKeeper does")
                    .containsExactly("1 /private");
        }
    }

    @Test
    void notificationsUseTheCredentialsOfTheClientsLastRequest() throws IOException {
        List<ACL> own = Collections.singletonList(new ACL(31, new Id("auth", "")));
        try (RawClient owner = connect(); RawClient other = connect()) {
            other.ask(Opcode.EXISTS, new ExistsRequest("/shared", true));
            for (RawClient client : List.of(other, owner)) {
                client.ask(Opcode.AUTH, new AuthPacket(0, "digest", ANNA));
            }
            owner.ask(Opcode.CREATE, new CreateRequest("/shared", null, own, 0));
            assertThat(other.next().header().getXid()).as("a notification").isEqualTo(-1);
        }
    }

    @Test
    void aListOfChildrenMayBeLargerThanARequest() throws IOException {
        int children = 300;
        try (RawClient client = connect()) {
            create(client, "/many");
            List<Op> creates = IntStream.range(0, children)
                    .mapToObj(i -> Op.create("/many/" + "x".repeat(4_000) + i, null, OPEN, 0)).toList();
            for (List<Op> half : Stream.of(creates.subList(0, children / 2),
                    creates.subList(children / 2, children)).toList()) {
                MultiResponse created = read(new MultiResponse(),
                        client.ask(Opcode.MULTI, new MultiOperationRecord(half)));
                assertThat(created).hasSize(children / 2);
            }
            List<String> names = read(new GetChildrenResponse(),
                    client.ask(Opcode.GET_CHILDREN, new GetChildrenRequest("/many", false))).getChildren();
            assertThat(names).hasSize(children);
            assertThat(names.stream().mapToInt(String::length).sum())
                    .isGreaterThan(ZooKeeperPort.FRAME_BYTES_MAX);
        }
    }

    @Test
    void aRequestThatIsTooLongEndsTheConnection() throws IOException {
        try (RawClient client = connect()) {
            client.send(new RequestHeader(1, Opcode.SET_DATA),
                    new SetDataRequest("/", new byte[ZooKeeperPort.FRAME_BYTES_MAX], -1));
            assertThat(client.isAtEnd()).isTrue();
        }
    }

    @Test
    void aClientWithAVeryLongNameIsRefusedAndOthersAreServed() throws IOException {
        byte[] name = ("x".repeat(2_000) + ":secret").getBytes(StandardCharsets.UTF_8);
        try (RawClient client = connect(); RawClient other = connect()) {
            client.send(new RequestHeader(AUTH, Opcode.AUTH), new AuthPacket(0, "digest", name));
            client.send(new RequestHeader(1, Opcode.CREATE), new CreateRequest("/named", null, OPEN, 0));
            assertThat(client.next().header().getErr()).isEqualTo(-115);
            assertThat(client.isAtEnd()).isTrue();
            create(other, "/others");
        }
    }
}
