package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.synod.node.front.grpc.AttachedSession;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A complete member over HTTP, on the port of the HTTP API and on the probe port. */
@Tag("whole")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // JUnit sets the form and calls start
@ParameterizedClass
@EnumSource(Form.class)
final class WholeHttpTest {
    @TempDir static Path folder;

    private HttpClient http;
    @Parameter Form form;
    private WholeMember member;
    private WholeMember alone;

    @BeforeParameterizedClassInvocation
    void start() throws Exception {
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        member = new WholeMember(form, folder.resolve(form + "-member"), 1);
        alone = new WholeMember(form, folder.resolve(form + "-alone"), 3);
    }

    @AfterParameterizedClassInvocation
    void stop() {
        http.close();
        member.close();
        alone.close();
    }

    private HttpResponse<String> send(int port, String method, String path, String body) throws Exception {
        return http.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(30)).method(method, BodyPublishers.ofString(body)).build(),
                BodyHandlers.ofString());
    }

    private HttpResponse<String> send(String method, String path, String body) throws Exception {
        return send(member.ports().ofHttp(), method, path, body);
    }

    private static JsonObject json(HttpResponse<String> response) {
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    @Test
    void theHttpApiAndProbesReportWhetherTheLeaderIsLocal() throws Exception {
        int port = member.ports().ofHttp();
        int probes = member.ports().ofProbes();
        assertThat(send(port, "GET", "/v1/elections/boss/is-leader", "").statusCode()).isEqualTo(409);
        assertThat(send(probes, "GET", "/v1/elections/boss/is-leader", "").statusCode()).isEqualTo(409);
        AttachedSession session = WholeMember.session(member.channel);
        long token = WholeMember.lead(member.channel, session, "boss", "one");
        assertThat(send(port, "GET", "/v1/elections/boss/is-leader", "").statusCode()).isEqualTo(200);
        assertThat(send(probes, "GET", "/v1/elections/boss/is-leader", "").statusCode()).isEqualTo(200);
        assertThat(send(probes, "GET", "/v1/elections/boss/is-leader?identity=two", "").statusCode())
                .isEqualTo(409);
        assertThat(json(send(port, "GET", "/v1/elections/boss", "")).get("token").getAsLong())
                .isEqualTo(token);
        assertThat(send(probes, "GET", "/v1/values/a", "").statusCode()).isEqualTo(404);
        send("POST", "/v1/SessionService/CloseSession", "{\"sessionId\":\"" + session.id() + "\"}");
        assertThat(send(port, "GET", "/v1/elections/boss/is-leader", "").statusCode()).isEqualTo(409);
        assertThat(send(probes, "GET", "/v1/elections/boss/is-leader", "").statusCode()).isEqualTo(409);
    }

    @Test
    void aValueIsPutReadAndDeleted() throws Exception {
        assertThat(send("PUT", "/v1/values/config/level?if_mod_revision=0", "debug").statusCode())
                .isEqualTo(200);
        assertThat(json(send("GET", "/v1/values/config/level", "")).get("value").getAsString())
                .isEqualTo("debug");
        assertThat(send("PUT", "/v1/values/config/level?if_mod_revision=0", "info").statusCode())
                .isEqualTo(409);
        assertThat(send("DELETE", "/v1/values/config/level", "").statusCode()).isEqualTo(200);
        assertThat(send("GET", "/v1/values/config/level", "").statusCode()).isEqualTo(404);
    }

    @Test
    void aLockIsTakenShownAndGivenBackWithItsSession() throws Exception {
        String session = json(send("POST", "/v1/SessionService/CreateSession", "{\"ttl\":\"30s\"}"))
                .get("sessionId").getAsString();
        String token = json(send("POST", "/v1/LockService/AcquireLock", "{\"sessionId\":\"" + session
                + "\",\"name\":\"nightly\",\"ownerId\":\"curl\",\"noWait\":{}}"))
                .get("fencingToken").getAsString();
        assertThat(send("GET", "/v1/locks/nightly", "").body()).contains("\"ownerId\":\"curl\"", token);
        String check = "/v1/locks/nightly/check-token?token=" + token;
        assertThat(send("POST", check, "").statusCode()).isEqualTo(200);
        send("POST", "/v1/SessionService/CloseSession", "{\"sessionId\":\"" + session + "\"}");
        HttpResponse<String> stale = send("POST", check, "");
        assertThat(stale.statusCode()).isEqualTo(409);
        assertThat(stale.body()).contains("\"valid\":false", "STALE");
    }

    private static void assertRefused(HttpResponse<String> response, int status, String reason, String said) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        JsonObject error = json(response).getAsJsonObject("error");
        assertThat(error.get("reason").getAsString()).isEqualTo(reason);
        for (String part : said.split("\\|", -1)) {
            assertThat(error.get("message").getAsString()).contains(part.strip()).doesNotContain("default/");
        }
    }

    // spotless:off
    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = ';', quoteCharacter = '\0', value = {
        "PUT;  /v1/values/a%20b; x; 400; NAME_INVALID; a b | is not a valid name",
        "PUT;  /v1/values/a?namespace=x%2Fy; x; 400; NAME_INVALID; x/y",
        "PUT;  /v1/values/a?if_mod_revision=-1; x; 400; ARGUMENT_INVALID; -1",
        "PUT;  /v1/values/a?if_mod_revision=99; x; 409; REVISION_MISMATCH; 99",
        "GET;  /v1/locks/a%20b; ; 400; NAME_INVALID; a b",
        "POST; /v1/LockService/BreakLock; {'name':'nope','reason':'r'}; 409; LOCK_NOT_HELD;"
                + " lock nope is held by nobody",
        "POST; /v1/SessionService/GetSession; {'sessionId':'999'}; 404; SESSION_NOT_FOUND; session 999",
        "POST; /v1/LockService/AcquireLock; {'sessionId':'999','name':'a','ownerId':'b','noWait':{}}; 403;"
                + " SESSION_KEY_NEEDED; 999 | CreateSession",
        "POST; /v1/LockService/AcquireLock; {'sessionId':'5000000000000000000','name':'a','ownerId':'b',"
                + "'noWait':{}}; 409; SESSION_EXPIRED; closed or has expired",
        "POST; /v1/ElectionService/TransferLeadership; {'name':'boss','targetCandidateId':'x'}; 404;"
                + " CANDIDATE_NOT_FOUND; x",
    })
    void anErrorHasAStatusAReasonAndAText(String method, String path, @Nullable String body, int status,
            String reason, String said) throws Exception {
        assertRefused(send(method, path, body == null ? "" : body), status, reason, said);
    }
    // spotless:on

    @Test
    void theErrorForAnOversizedValueContainsItsSize() throws Exception {
        assertRefused(send("PUT", "/v1/values/a", "x".repeat((1 << 20) + 1)), 400, "VALUE_TOO_LARGE",
                "1048577 bytes | allowed: at most 1048576");
    }

    @ParameterizedTest
    @CsvSource({"GET, ''", "PUT, x"})
    @Execution(ExecutionMode.CONCURRENT) // each waits for 5 s
    void withoutAQuorumRequestsFailWith503(String method, String body) throws Exception {
        int port = alone.ports().ofHttp();
        assertRefused(send(port, method, "/v1/values/a", body), 503, "NO_LEADER", "no quorum | try again");
    }

    @Test
    @Execution(ExecutionMode.CONCURRENT) // this waits for 5 s
    void withoutAQuorumNobodyLeads() throws Exception {
        int port = alone.ports().ofHttp();
        assertThat(send(port, "GET", "/v1/elections/boss/is-leader", "").statusCode()).isNotEqualTo(200);
        assertThat(send(port, "GET", "/v1/status", "").body()).contains("\"ready\":false");
    }
}
