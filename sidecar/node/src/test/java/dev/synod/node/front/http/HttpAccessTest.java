package dev.synod.node.front.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.access.Access;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.rpc.ApiSettings;
import io.grpc.MethodDescriptor;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every route identifies the client. The container {@code app} is known, and has no rights. */
class HttpAccessTest {
    private static final String PACKAGE = "synod.coordination.v1.";

    /** The answer to a known client without rights. */
    private static final Map<Route, List<String>> REQUESTS = Map.of(
            Route.ELECTIONS, List.of("GET /v1/elections/x 403", "GET /v1/elections/x/is-leader 403"),
            Route.LOCKS, List.of("GET /v1/locks/x 403", "POST /v1/locks/x/check-token?token=1 403"),
            Route.VALUES, List.of("GET /v1/values/x 403", "PUT /v1/values/x 403", "DELETE /v1/values/x 403"),
            Route.WATCH, List.of("GET /v1/watch/x 403"),
            Route.CHANGES, List.of("GET /v1/changes/x 403"),
            Route.OBSERVE, List.of("GET /v1/observe/x 403"),
            Route.OBSERVE_GROUP, List.of("GET /v1/observe-group/x 403"),
            Route.HOLD, List.of(), // needs an upgrade; HoldTest checks its tokens and rights
            Route.WATCHES, List.of(), // needs an upgrade; see below
            Route.STATUS, List.of("GET /v1/status 200"));

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private ServedCoordinator served;
    private int port;

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        Path clients = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(clients.resolve("app"), "of-app");
        Path rules = Files.writeString(folder.resolve("rules"), "# none\n");
        served = new ServedCoordinator(ApiSettings.withAccess("c", "m", Access.of(null, clients, rules)));
        HttpApi httpApi = CompletableFuture.supplyAsync(() -> new HttpApi(served.api), served.group()).join();
        var channel =
                httpApi.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), served.group())
                        .syncUninterruptibly().channel();
        port = ((InetSocketAddress) channel.localAddress()).getPort();
    }

    @AfterEach
    void close() {
        http.close();
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private int status(String method, String path, String token) throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .method(method, BodyPublishers.ofString(method.equals("POST") ? "{}" : ""));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        return http.send(request.build(), BodyHandlers.ofString()).statusCode();
    }

    @Test
    void everyRouteIdentifiesTheClientAndChecksItsRights() throws Exception {
        for (Route route : Route.values()) {
            assertThat(route == Route.METHOD || REQUESTS.containsKey(route)).as("%s has a row", route)
                    .isTrue();
            for (String row : REQUESTS.getOrDefault(route, List.of())) {
                String[] parts = row.split(" ", 3);
                assertThat(status(parts[0], parts[1], "")).as(row).isEqualTo(401);
                assertThat(status(parts[0], parts[1], "of-nobody")).as(row).isEqualTo(401);
                assertThat(status(parts[0], parts[1], "of-app")).as(row)
                        .isEqualTo(Integer.parseInt(parts[2]));
            }
        }
    }

    @Test
    void watchesThatShareAConnectionNeedATokenAndEachHasItsOwnError() throws Exception {
        try (var stranger = new Socket(InetAddress.getLoopbackAddress(), port);
                var known = new Socket(InetAddress.getLoopbackAddress(), port)) {
            assertThat(upgrade(stranger, "of-nobody").readLine()).contains("401");
            BufferedReader answers = upgrade(known, "of-app");
            assertThat(answers.lines().takeWhile(line -> !line.isEmpty()).toList()).first().asString()
                    .contains("101");

            known.getOutputStream()
                    .write("1 /v1/watch/x\n9\n2 /v1/values/x\n3 /v1/watch/%\n".getBytes(US_ASCII));

            assertThat(answers.readLine()).startsWith("1 {").contains("PERMISSION_DENIED");
            assertThat(answers.readLine()).startsWith("2 {").contains("the path is no watch");
            assertThat(answers.readLine()).startsWith("3 {").contains("invalid encoding");
            known.getOutputStream().write("4 /".repeat(1_000).getBytes(US_ASCII));
            assertThat(hasEnded(answers)).isTrue();
        }
    }

    private static BufferedReader upgrade(Socket socket, String token) throws IOException {
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write("""
                GET /v1/watches HTTP/1.1\r
                Connection: Upgrade\r
                Upgrade: synod-watches\r
                Authorization: Bearer %s\r
                \r
                """.formatted(token).getBytes(US_ASCII));
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII));
    }

    private static boolean hasEnded(BufferedReader answers) throws IOException {
        try {
            return answers.readLine() == null;
        } catch (SocketException reset) {
            return true;
        }
    }

    @Test
    void everyMethodIdentifiesTheClient() throws Exception {
        List<String> open = new ArrayList<>();
        for (var service : served.api.services()) {
            for (MethodDescriptor<?, ?> method : service.getServiceDescriptor().getMethods()) {
                String name = method.getFullMethodName();
                if (!name.startsWith(PACKAGE) || method.getType() != MethodDescriptor.MethodType.UNARY) {
                    continue;
                }
                String path = "/v1/" + name.substring(PACKAGE.length());
                assertThat(status("POST", path, "")).as(path).isEqualTo(401);
                if (status("POST", path, "of-app") != 403) {
                    open.add(name.substring(PACKAGE.length()));
                }
            }
        }
        assertThat(open).containsExactlyInAnyOrder("SessionService/CreateSession",
                "SessionService/CloseSession", "SessionService/TrimSession",
                "LockService/CancelAcquire", "LockService/ReleaseLock", // which need the key of the session
                "ElectionService/Resign",
                "AccessService/WhoAmI", "AccessService/CheckAccess",
                "OverviewService/GetOverview", // which shows only what the client may read
                "SessionService/ReportStuckWork", // which has no fences, so it is invalid
                "ValueService/Commit"); // which is empty, so this does nothing
    }
}
