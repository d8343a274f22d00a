package dev.synod.cli.overview;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Timestamp;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.Run;
import dev.synod.coordination.v1.GetOverviewResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The server of the live page. The page itself is tested in a browser, by {@code tests/clients/run}. */
@Timeout(60)
final class PageServerTest {
    private static final OverviewSource ORDERS =
            _ -> GetOverviewResponse.newBuilder().setClusterName("orders").build();

    private static PageServer serve(OverviewSource source) throws IOException {
        return new PageServer(new PageData(source, true), 0);
    }

    /** Sends a request whose path is below the secret address of the page. */
    private static String ask(OverviewSource source, String request) throws IOException {
        try (PageServer server = serve(source)) {
            return send(server, request.replaceFirst("/", server.address().getPath()));
        }
    }

    /** Sends the lines of a request, which are separated by semicolons. */
    private static String send(PageServer server, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), server.address().getPort())) {
            socket.getOutputStream()
                    .write((request + ";Connection: close;;").replace(";", "\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "200, GET /overview.json HTTP/1.1;Host: 127.0.0.1:8080",
        "200, GET /overview.json HTTP/1.1;Host: localhost:9;Origin: http://localhost:9",
        "403, GET /overview.json HTTP/1.0",
        "403, GET /overview.json HTTP/1.1;Host: example.test",
        "403, GET /overview.json HTTP/1.1;Host: localhost.example.test:8080",
        "403, GET /overview.json HTTP/1.1;Host: localhost:9;Origin: http://example.test",
        "403, GET /overview.json HTTP/1.1;Host: localhost:9;Origin: http://localhost:10",
        "403, GET /overview.json HTTP/1.1;Host: localhost:9;Origin: null",
        "405, POST /overview.json HTTP/1.1;Host: localhost",
        "405, HEAD /overview.json HTTP/1.1;Host: localhost",
        "404, GET /../version.txt HTTP/1.1;Host: localhost"})
    void onlyAReadFromThePageItselfGetsData(int status, String request) throws IOException {
        String response = ask(ORDERS, request);

        assertThat(response).startsWith("HTTP/1.1 " + status);
        assertThat(response.contains("orders")).isEqualTo(status == 200);
    }

    @Test
    void aRequestWithoutTheSecretOfThisPageGetsNeitherDataNorTheSecret() throws IOException {
        try (PageServer server = serve(ORDERS); PageServer other = serve(ORDERS)) {
            String own = server.address().getPath();
            for (String path : List.of("/", "/overview.json", other.address().getPath() + "overview.json",
                    own.substring(0, own.length() - 2) + "/overview.json")) {
                assertThat(send(server, "GET " + path + " HTTP/1.1;Host: localhost"))
                        .startsWith("HTTP/1.1 403").doesNotContain("orders", own.replace("/", ""));
            }
        }
    }

    @Test
    void theAddressWithoutItsLastSlashLeadsToThePage() throws IOException {
        try (PageServer server = serve(ORDERS)) {
            String own = server.address().getPath();
            String cut = own.substring(0, own.length() - 1);

            assertThat(send(server, "GET " + cut + " HTTP/1.1;Host: localhost"))
                    .startsWith("HTTP/1.1 302").contains("Location: " + own + "\r\n");
        }
    }

    /** Some JDKs refuse this request themselves, with another status. */
    @Test
    void aRequestWithTwoHostsGetsNoData() throws IOException {
        assertThat(ask(ORDERS, "GET /overview.json HTTP/1.1;Host: localhost;Host: example.test"))
                .startsWith("HTTP/1.1 4").doesNotContain("orders");
    }

    @Test
    void thePageForbidsOutsideResourcesAndInlineScripts() throws IOException {
        assertThat(ask(ORDERS, "GET / HTTP/1.1;Host: localhost").toLowerCase(Locale.ROOT))
                .contains("content-security-policy: default-src 'none'; script-src 'self';",
                        "referrer-policy: no-referrer", "<!doctype html>");
    }

    @Test
    void aFailedReadIsReportedToThePage() throws IOException {
        OverviewSource failing = _ -> {
            throw new CommandException(ExitStatus.UNAVAILABLE, "no answer");
        };

        assertThat(ask(failing, "GET /overview.json HTTP/1.1;Host: localhost"))
                .endsWith("{\"problem\":\"no answer\"}\n");
    }

    @Test
    void aStateThatIsOlderThanTheConfirmedOneHasNoTimeOfConfirmation() {
        var answer = GetOverviewResponse.newBuilder().setRevision(9).setConfirmed(true)
                .setTime(Timestamp.newBuilder().setSeconds(7));
        var data = new PageData(selection -> answer.setSelection(selection).build(), true);
        assertThat(data.json("")).asString(UTF_8).contains("\"confirmedTime\":7000");

        answer.setConfirmed(false).setTime(Timestamp.newBuilder().setSeconds(80));
        assertThat(data.json("filter=a")).asString(UTF_8).contains("\"confirmedTime\":7000");

        answer.setRevision(8);
        assertThat(data.json("filter=b")).asString(UTF_8).contains("\"confirmedTime\":null");
    }

    @Test
    void theCommandEndsAtOnceWithoutASidecarOrWithAnInvalidPort() {
        assertThat(Run.of("ui", "--endpoint", "127.0.0.1:" + Run.freePort()).status()).isEqualTo(69);
        assertThat(Run.of("ui", "--port", 70_000).err()).contains("--port is 70000; allowed: 1 to 65535");
    }
}
