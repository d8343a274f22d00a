package dev.synod.node.front.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.state.StateMachine;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A request with a part that would be ignored is refused, and changes nothing. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MistakesTest {
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final ServedCoordinator served = new ServedCoordinator();
    private int port;

    @BeforeAll
    void open() throws Exception {
        HttpApi api = CompletableFuture.supplyAsync(() -> new HttpApi(served.sidecar), served.group()).join();
        var channel = api.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), served.group())
                .syncUninterruptibly().channel();
        port = ((InetSocketAddress) channel.localAddress()).getPort();
        assertThat(send(request("PUT /v1/values/a", "first")).statusCode()).isEqualTo(200);
    }

    @AfterAll
    void close() {
        http.shutdownNow();
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private HttpRequest.Builder request(String line, String body) {
        String[] parts = line.split(" ", 2);
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + parts[1]))
                .method(parts[0], BodyPublishers.ofString(body.replace('\'', '"')));
    }

    /** A stream that is accepted never ends. */
    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return http.sendAsync(request.build(), BodyHandlers.ofString()).get(1, TimeUnit.MINUTES);
    }

    private void assertRefused(HttpRequest.Builder request, String text) throws Exception {
        long before = served.coordinator.look(StateMachine::revision);

        HttpResponse<String> response = send(request);

        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        assertThat(response.body()).contains(text);
        assertThat(served.coordinator.look(StateMachine::revision)).isEqualTo(before);
    }

    // spotless:off
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', value = {
        "PUT /v1/values/a?if_revision=0; is unknown here; namespace, if_mod_revision",
        "PUT /v1/values/a?ifModRevision=0; is unknown here; namespace, if_mod_revision",
        "PUT /v1/values/a?if_mod_revision=; is empty; namespace, if_mod_revision",
        "PUT /v1/values/a?if_mod_revision; is empty; namespace, if_mod_revision",
        "PUT /v1/values/a?if_mod_revision=2&if_mod_revision=0; more than once; namespace, if_mod_revision",
        "DELETE /v1/values/a?token=1; is unknown here; namespace, if_mod_revision",
        "DELETE /v1/values/a?namespace=; is empty; namespace, if_mod_revision",
        "GET /v1/values/a?if_mod_revision=1; is unknown here; namespace",
        "GET /v1/elections/a?identity=one; is unknown here; namespace",
        "GET /v1/elections/a/is-leader?identity=; is empty; namespace, identity",
        "GET /v1/locks/a?token=1; is unknown here; namespace",
        "POST /v1/locks/a/check-token?token=1&token=2; more than once; namespace, token",
        "GET /v1/watch/a?start_revision=1; is unknown here; namespace",
        "GET /v1/watch/a?namespace=; is empty; namespace",
        "GET /v1/changes/a?startRevision=1; is unknown here; namespace, start_revision",
        "GET /v1/observe/a?ns=n; is unknown here; namespace",
        "GET /v1/observe-group/a?namespace=m&namespace=n; more than once; namespace",
        "GET /v1/hold?namespace=n; is unknown here; none",
        "GET /v1/status?verbose; is unknown here; none",
        "POST /v1/ValueService/DeleteValue?namespace=n; is unknown here; none, because",
    })
    void aWrongParameterIsRefusedWithTheAllowedOnes(String line, String mistake, String allowed)
            throws Exception {
        assertRefused(request(line, ""), mistake);
        assertRefused(request(line, ""), "allowed parameters: " + allowed);
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = ';', quoteCharacter = '\0', value = {
        "DELETE /v1/values/a; if_mod_revision=99; DELETE takes no body",
        "POST /v1/locks/a/check-token; {'token':1,'namespace':'n'}; needs one token",
        "POST /v1/locks/a/check-token; {'token':1,'token':2}; needs one token",
        "POST /v1/locks/a/check-token?token=1; {'token':2}; needs one token",
        "POST /v1/locks/a/check-token; {'token':0}; allowed: 1 and more",
        "POST /v1/ValueService/PutValue; {'key':'a','ifRevision':0}; ifRevision",
        "POST /v1/ValueService/PutValue; {'key':'a','ifModRevision':null}; ifModRevision is null",
        "POST /v1/ValueService/PutValue; {'key':'a','ifModRevision':0,'ifModRevision':2}; more than once",
        "POST /v1/ValueService/PutValue; {'key':'a','namespace':''}; namespace is null, empty",
        "POST /v1/ValueService/PutValue; {'key':'a','fences':[]}; fences is null, empty",
        "POST /v1/ValueService/PutValue; {'key':'a'},'ifModRevision':0}; JSON object",
        "POST /v1/ValueService/PutValue; {'key':'a','fences':[{'kind':1,'name':'l'}]}; allowed: 1 and more",
        "POST /v1/ValueService/Commit; {'compares':[],'success':[{'put':{'key':'a'}}]}; compares is null",
        "POST /v1/LockService/BreakLock; {'name':'l','reason':'r','fencing_token':'0'}; fencing_token is",
    })
    void aGuardInTheBodyIsNeverIgnored(String line, String body, String text) throws Exception {
        assertRefused(request(line, body), text);
    }
    // spotless:on

    @ParameterizedTest
    @ValueSource(strings = {"If-Match", "if-none-match", "If-Unmodified-Since", "Content-Range"})
    void aConditionInAHeaderIsRefused(String header) throws Exception {
        assertRefused(request("PUT /v1/values/a", "second").header(header, "*"),
                header + " is not supported");
    }

    @Test
    void aClientLibraryMaySendEmptyDefaultsButNoUnknownParameter() throws Exception {
        for (HttpRequest.Builder request : List.of(request("GET /v1/values/a?namespace=", ""),
                request("POST /v1/ValueService/Commit", "{'namespace':'','compares':[]}"))) {
            assertThat(send(request.header("Synod-Resumes", "true")).statusCode()).isEqualTo(200);
        }
        assertRefused(request("PUT /v1/values/a?if_revision=0", "").header("Synod-Resumes", "true"),
                "unknown");
    }
}
