package dev.synod.node.front.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.member.Failure;
import dev.synod.member.SessionStatus;
import dev.synod.node.Form;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.CallLimits;
import dev.synod.node.socket.Sockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

@ParameterizedClass
@MethodSource("dev.synod.node.front.grpc.ServedCoordinator#sidecars")
class HttpApiTest {
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Form form;
    private final Sockets kind;
    private ServedCoordinator served;
    private HttpApi httpApi;
    private int port;

    HttpApiTest(Form form, Sockets kind) {
        this.form = form;
        this.kind = kind;
    }

    @BeforeEach
    void open() {
        open(ApiSettings.of("orders", "orders-0", null));
    }

    private void open(ApiSettings settings) {
        served = new ServedCoordinator(form, settings, kind);
        httpApi = CompletableFuture.supplyAsync(() -> new HttpApi(served.sidecar), served.group()).join();
        var channel =
                httpApi.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), served.group())
                        .syncUninterruptibly().channel();
        port = ((InetSocketAddress) channel.localAddress()).getPort();
    }

    @AfterEach
    void close() throws InterruptedException {
        http.close();
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(10));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.send(request.build(), BodyHandlers.ofString());
    }

    private HttpResponse<String> get(String path) throws Exception {
        return send(to(path).GET());
    }

    private HttpResponse<String> put(String path, String body) throws Exception {
        return send(to(path).PUT(BodyPublishers.ofString(body)));
    }

    private HttpResponse<String> post(String path, String body) throws Exception {
        return send(to(path).POST(BodyPublishers.ofString(body)));
    }

    private long lead(AttachedSession session, String election, String candidate) {
        var received = new Received<CampaignResponse>();
        ElectionServiceGrpc.newStub(served.channel).campaign(CampaignRequest.newBuilder()
                .setSessionId(session.id()).setName(election).setCandidateId(candidate)
                .setValue(ByteString.copyFromUtf8("http://" + candidate)).build(), received);
        return received.next().getElected().getFencingToken();
    }

    @Test
    void theLeaderIsReturnedWithItsTokenAndWhetherItUsesThisSidecar() throws Exception {
        AttachedSession session = served.session("pod-1");
        session.received().next();
        long token = lead(session, "scheduler", "one");

        HttpResponse<String> response = get("/v1/elections/scheduler");

        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type")).contains("application/json");
        assertThat(response.body()).contains("\"leader\":\"one\"", "\"identity\":\"pod-1\"", "\"self\":true",
                "\"token\":" + token, "\"value\":\"http://one\"");
    }

    @Test
    void anElectionWithoutALeaderSaysSo() throws Exception {
        assertThat(get("/v1/elections/scheduler").body()).contains("\"leader\":null", "\"self\":false");
    }

    @Test
    void theHttpStatusAloneShowsWhetherTheLeaderIsHere() throws Exception {
        AttachedSession session = served.session("pod-1");
        session.received().next();
        assertThat(get("/v1/elections/a/b/is-leader").statusCode()).isEqualTo(409);

        lead(session, "a/b", "one");

        assertThat(get("/v1/elections/a/b/is-leader").statusCode()).isEqualTo(200);
        assertThat(get("/v1/elections/a/b/is-leader?identity=one").statusCode()).isEqualTo(200);
        assertThat(get("/v1/elections/a/b/is-leader?identity=two").statusCode()).isEqualTo(409);
        assertThat(get("/v1/elections/a/b/is-leader?namespace=n").statusCode()).isEqualTo(409);
    }

    @Test
    void aCandidateInJeopardyIsNotReportedAsTheLeader() throws Exception {
        AttachedSession session = served.session("pod-1");
        session.received().next();
        lead(session, "scheduler", "one");

        served.coordinator.stand(session.id(), SessionStatus.JEOPARDY, Duration.ZERO);

        assertThat(get("/v1/elections/scheduler/is-leader").statusCode()).isEqualTo(409);
    }

    @Test
    void aValueIsPutReadAndDeleted() throws Exception {
        assertThat(get("/v1/values/colour").statusCode()).isEqualTo(404);
        assertThat(get("/v1/values/colour").body()).contains("KEY_NOT_FOUND");

        HttpResponse<String> stored = put("/v1/values/colour", "r\"ed");

        assertThat(stored.statusCode()).isEqualTo(200);
        assertThat(get("/v1/values/colour").body()).contains("\"key\":\"colour\"", "\"value\":\"r\\\"ed\"",
                "\"valueBase64\":\"ciJlZA==\"", "\"version\":1");
        assertThat(send(to("/v1/values/colour").DELETE()).body()).contains("\"deleted\":true");
        assertThat(send(to("/v1/values/colour").DELETE()).body()).contains("\"deleted\":false");
    }

    @Test
    void aBinaryValueIsReturnedOnlyInBase64() throws Exception {
        served.values().putValue(PutValueRequest.newBuilder().setKey("raw")
                .setValue(ByteString.copyFrom(new byte[] {(byte) 0xff, 0})).build());

        assertThat(get("/v1/values/raw").body()).contains("\"valueBase64\":\"/wA=\"")
                .doesNotContain("\"value\":");
    }

    @Test
    void aPutMayBeBoundToARevision() throws Exception {
        assertThat(put("/v1/values/colour?if_mod_revision=0", "red").statusCode()).isEqualTo(200);

        HttpResponse<String> again = put("/v1/values/colour?if_mod_revision=0", "blue");

        assertThat(again.statusCode()).isEqualTo(409);
        assertThat(again.body()).contains("REVISION_MISMATCH", "\"current\":\"");
        assertThat(put("/v1/values/colour?if_mod_revision=x", "blue").statusCode()).isEqualTo(400);
    }

    @Test
    void aLockIsShown() throws Exception {
        AttachedSession session = served.session("pod-1");
        long token = served.locks().acquireLock(AcquireLockRequest.newBuilder().setSessionId(session.id())
                .setName("orders/42").setOwnerId("worker").build()).getFencingToken();

        HttpResponse<String> response = get("/v1/locks/orders/42");

        assertThat(response.body()).contains("\"name\":\"orders/42\"", "\"ownerId\":\"worker\"",
                "\"fencingToken\":\"" + token + "\"");
    }

    @Test
    void aTokenIsChecked() throws Exception {
        AttachedSession session = served.session("pod-1");
        long token = served.locks().acquireLock(AcquireLockRequest.newBuilder().setSessionId(session.id())
                .setName("orders").setOwnerId("worker").build()).getFencingToken();

        assertThat(post("/v1/locks/orders/check-token", "{\"token\":" + token + "}").statusCode())
                .isEqualTo(200);
        assertThat(post("/v1/locks/orders/check-token?token=" + token, "").body()).contains("\"valid\":true");
        HttpResponse<String> unknown = post("/v1/locks/orders/check-token", "{\"token\":\"99999\"}");
        assertThat(unknown.statusCode()).isEqualTo(409);
        assertThat(unknown.body()).contains("\"state\":\"UNKNOWN\"");
        for (String wrong : new String[] {"", "{\"token\":1.5}", "{\"token\":\"x\"}", "[]"}) {
            assertThat(post("/v1/locks/orders/check-token", wrong).statusCode()).isEqualTo(400);
        }
    }

    @Test
    void theSidecarReportsItsStatus() throws Exception {
        assertThat(get("/v1/status").body()).contains(
                "\"role\":\"" + form.name().toLowerCase(Locale.ROOT) + "\"", "\"cluster\":\"orders\"",
                "\"ready\":true", "\"sessions\":0");
    }

    @Test
    void everyUnaryMethodIsCalledByItsName() throws Exception {
        HttpResponse<String> put = post("/v1/ValueService/PutValue",
                "{\"key\":\"colour\",\"value\":\"cmVk\"}");
        HttpResponse<String> get = post("/v1/ValueService/GetValue", "{\"key\":\"colour\"}");

        assertThat(put.statusCode()).isEqualTo(200);
        assertThat(get.body()).contains("\"found\":true", "\"value\":\"cmVk\"");
        assertThat(post("/v1/LockService/ListLocks", "").body()).contains("\"locks\":[]");
    }

    @Test
    void aSessionWithoutAStreamHoldsALockForItsTtl() throws Exception {
        String created = post("/v1/SessionService/CreateSession", "{\"ttl\":\"1s\"}").body();
        String id = created.replaceFirst("(?s).*\"sessionId\":\"(\\d+)\".*", "$1");

        HttpResponse<String> acquired = post("/v1/LockService/AcquireLock",
                "{\"sessionId\":\"" + id + "\",\"name\":\"orders\",\"ownerId\":\"curl\"}");

        assertThat(acquired.body()).contains("\"acquired\":true");
        await().until(() -> served.coordinator.look(s -> s.lock("default/orders")).holders().isEmpty());
    }

    @Test
    void anErrorHasAStatusAReasonAndFields() throws Exception {
        HttpResponse<String> response = post("/v1/LockService/GetLock", "{\"name\":\"not a name\"}");

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("\"code\":\"INVALID_ARGUMENT\"", "\"reason\":\"NAME_INVALID\"",
                "\"fields\":[{\"field\":\"name\"");
    }

    @Test
    void aMissingQuorumIs503() throws Exception {
        served.coordinator.failNext(Failure.NO_LEADER, true, null, 0);

        HttpResponse<String> response = put("/v1/values/colour", "red");

        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("NO_LEADER", "\"maybe_applied\":\"true\"");
    }

    @Test
    void aBodyThatIsNotJsonIsRefused() throws Exception {
        assertThat(post("/v1/LockService/GetLock", "{").statusCode()).isEqualTo(400);
        assertThat(post("/v1/LockService/GetLock", "{\"nome\":\"x\"}").body()).contains("nome");
    }

    @Test
    void streamingMethodsRequireGrpc() throws Exception {
        assertThat(post("/v1/LockService/WatchLock", "{}").statusCode()).isEqualTo(501);
    }

    @Test
    void unknownPathsAre404AndWrongMethods405() throws Exception {
        for (String path : new String[] {"/", "/v1", "/v2/status", "/v1/status/x", "/v1/LockService/Nothing",
            "/v1/Health/Check"}) {
            assertThat(get(path).statusCode()).as(path).isEqualTo(404);
        }
        for (String path : new String[] {"/v1/status", "/v1/elections/x", "/v1/locks/x", "/v1/values/x"}) {
            assertThat(post(path, "").statusCode()).as(path).isEqualTo(405);
        }
        assertThat(get("/v1/LockService/GetLock").statusCode()).isEqualTo(405);
        assertThat(get("/v1/locks/x/check-token").statusCode()).isEqualTo(405);
    }

    @Test
    void aBodyThatIsTooLargeIs413() throws Exception {
        HttpResponse<String> response = put("/v1/values/colour", "x".repeat(3 << 20));

        assertThat(response.statusCode()).isEqualTo(413);
        assertThat(response.body()).contains("REQUEST_TOO_LARGE");
    }

    @Test
    void aValueThatIsTooLargeIs400WithItsSize() throws Exception {
        HttpResponse<String> response = put("/v1/values/colour", "x".repeat((1 << 20) + 1));

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("VALUE_TOO_LARGE", "1048577");
    }

    @Test
    void aPageOfAnotherOriginIsKeptOut() throws Exception {
        assertThat(send(to("/v1/status").header("Origin", "http://example.org").GET()).statusCode())
                .isEqualTo(403);
        assertThat(
                raw("GET /v1/status HTTP/1.1\r\nHost: rebound.example.org:80\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 403");
        assertThat(raw("GET /v1/status HTTP/1.1\r\nHost: [::1]:7404\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void requestsThatComeTogetherAreAnsweredInOrder() throws IOException {
        String one = "GET /v1/values/a HTTP/1.1\r\nHost: localhost\r\n\r\n";
        String other = "GET /v1/status HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
        String answers = raw(one + other);

        assertThat(answers).startsWith("HTTP/1.1 404").contains("HTTP/1.1 200");
    }

    @Test
    void aRequestThatIsNotHttpIs400() throws IOException {
        assertThat(raw("nonsense\r\n\r\n")).startsWith("HTTP/1.1 400");
    }

    @Test
    void aClientThatAsksFirstLearnsThatItsBodyIsTooLarge() throws IOException {
        String head = "PUT /v1/values/a HTTP/1.1\r\nHost: localhost\r\nContent-Length: 3000000\r\n";
        assertThat(raw(head + "Expect: 100-continue\r\n\r\n")).startsWith("HTTP/1.1 413")
                .contains("REQUEST_TOO_LARGE");
        assertThat(raw(head + "Expect: a present\r\n\r\n")).startsWith("HTTP/1.1 417")
                .contains("MALFORMED", "100-continue");
    }

    @Test
    void anIncompleteRequestAffectsNoOtherClient() throws Exception {
        String put = "PUT /v1/values/a HTTP/1.1\r\nHost: localhost\r\n";
        for (String cut : List.of(put + "Content-Length: 10\r\n\r\nabc",
                put + "Content-Length: 3000000\r\n\r\nabc",
                put + "Content-Length: 3000000\r\nExpect: 100-continue\r\n\r\n",
                put + "Transfer-Encoding: chunked\r\n\r\n5\r\nab",
                put + "Transfer-Encoding: chunked\r\n\r\nzz\r\n")) {
            try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.getOutputStream().write(cut.getBytes(StandardCharsets.US_ASCII));
                socket.shutdownOutput();
                socket.setSoTimeout(10_000);
                socket.getInputStream().readAllBytes(); // its end, or a refusal
            }
        }

        assertThat(get("/v1/status").statusCode()).isEqualTo(200);
        assertThat(served.defects()).isEmpty();
    }

    private String raw(String request) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aNumberWithAMillionDigitsIsRefusedBeforeItIsConverted() throws Exception {
        String digits = "1".repeat(1_000_000);

        for (String body : List.of("{\"pageSize\":" + digits + "}", "{\"at_revision\":\"" + digits + "\"}",
                "{\"read\":{\"atLeastRevision\":0." + digits + "}}")) {
            HttpResponse<String> refused = post("/v1/ValueService/ListValues", body);
            assertThat(refused.statusCode()).isEqualTo(400);
            assertThat(refused.body()).contains("MALFORMED", "too long", "64 bits");
        }
        String value = "{\"key\":\"digits\",\"value\":\"" + digits + "\"}";
        assertThat(post("/v1/ValueService/PutValue", value).statusCode()).isEqualTo(200);
    }

    @Test
    void callsThatWaitLeaveAConnectionForARelease() throws Exception {
        long session = served.session("a").id();
        long token = served.locks().acquireLock(AcquireLockRequest.newBuilder().setSessionId(session)
                .setName("orders").setOwnerId("holder").build()).getFencingToken();
        String lock = "{\"sessionId\":\"" + session + "\",\"name\":\"orders\",\"ownerId\":\"%s\",%s}";
        String waits = "\"waitForever\":{}";
        List<CompletableFuture<?>> waiting = new ArrayList<>();
        for (int i = 0; i < CallLimits.HTTP_CALLS_MAX; i++) {
            waiting.add(http.sendAsync(to("/v1/LockService/AcquireLock").timeout(Duration.ofDays(1))
                    .POST(BodyPublishers.ofString(lock.formatted(i, waits))).build(),
                    BodyHandlers.discarding()));
        }
        await().until(
                () -> served.coordinator.look(s -> s.lock("default/orders")).queue().size()
                        == waiting.size());

        assertThat(post("/v1/LockService/AcquireLock", lock.formatted("late", waits)).body())
                .contains("OVERLOADED");
        assertThat(post("/v1/LockService/ReleaseLock", lock.formatted("holder", "\"fencingToken\":" + token))
                .statusCode()).isEqualTo(200);
        http.shutdownNow();
    }

    @Test
    void aClientThatDisconnectsLeavesTheQueue() throws IOException {
        AttachedSession holder = served.session("a");
        AttachedSession waits = served.session("b");
        served.locks().acquireLock(AcquireLockRequest.newBuilder().setSessionId(holder.id())
                .setName("orders").setOwnerId("worker").build());
        String body = "{\"sessionId\":\"" + waits.id() + "\",\"name\":\"orders\",\"ownerId\":\"curl\","
                + "\"waitForever\":{}}";
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.getOutputStream().write(("POST /v1/LockService/AcquireLock HTTP/1.1\r\nHost: localhost\r\n"
                    + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                    .getBytes(StandardCharsets.US_ASCII));
            await().until(() -> served.coordinator.look(s -> s.lock("default/orders")).queue().size() == 1);
        }

        await().until(() -> served.coordinator.look(s -> s.lock("default/orders")).queue().isEmpty());
    }

    @Test
    void theTokenIsRequiredHereButNotForProbes(@TempDir Path folder) throws Exception {
        served.close();
        open(ApiSettings.of("c", "m", Files.writeString(folder.resolve("token"), "secret")));

        assertThat(get("/v1/values/colour").statusCode()).isEqualTo(401);
        assertThat(send(to("/v1/values/colour").header("Authorization", "Bearer secret").GET()).statusCode())
                .isEqualTo(404);
        assertThat(probe("GET", "/v1/elections/x/is-leader").status()).isEqualTo(409);
    }

    private HttpReply probe(String method, String uri) {
        return CompletableFuture.supplyAsync(() -> httpApi.probe(method, uri), served.group()).join().join();
    }

    @Test
    void probesSeeOnlyWhetherTheLeaderIsLocal() throws Exception {
        AttachedSession session = served.session("pod-1");
        session.received().next();
        lead(session, "x", "one");

        HttpReply leads = probe("GET", "/v1/elections/x/is-leader");

        assertThat(leads.status()).isEqualTo(200);
        assertThat(new String(leads.json().array(), StandardCharsets.UTF_8))
                .isEqualToIgnoringWhitespace("{\"isLeader\":true}");
        assertThat(probe("GET", "/v1/elections/x").status()).isEqualTo(404);
        assertThat(probe("POST", "/v1/elections/x/is-leader").status()).isEqualTo(405);
        assertThat(probe("GET", "/v1/values/x").status()).isEqualTo(404);
        assertThat(probe("GET", "/v1/status").status()).isEqualTo(404);
        assertThat(probe("GET", "/v1/elections/x/is-leader?identiy=two").status()).isEqualTo(400);
        assertThat(probe("GET", "/v1/elections/%zz/is-leader").status()).isEqualTo(400);
    }

    @Test
    void theHttpApiListensOnLoopbackOnly() {
        assertThatThrownBy(() -> httpApi.listen(new InetSocketAddress("0.0.0.0", 0), served.group()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("127.0.0.1");
    }
}
