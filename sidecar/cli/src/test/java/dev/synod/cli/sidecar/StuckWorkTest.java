package dev.synod.cli.sidecar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.synod.cli.Run;
import dev.synod.coordination.v1.CheckFencingTokenRequest;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.FencingTokenState;
import dev.synod.coordination.v1.ReportStuckWorkRequest;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The views show stuck work with a command, and that command frees the hold. */
@Tag("whole")
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class StuckWorkTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String FORCE = "force it with: synodctl ";

    private final List<String> halts = new CopyOnWriteArrayList<>();
    private LoopbackMember member;

    /** A client of the stream Hold whose work never ends. */
    private final class Deaf implements AutoCloseable {
        private final Socket socket;
        private final BufferedReader lines;

        Deaf() throws IOException {
            String address = member.address(Setting.LISTEN_HTTP);
            socket = new Socket(InetAddress.getLoopbackAddress(),
                    Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
            socket.setSoTimeout(120_000);
            lines = new BufferedReader(
                    new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            send("GET /v1/hold HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: synod-hold\r\n\r");
            assertThat(lines.readLine()).contains("101");
        }

        void send(String line) throws IOException {
            socket.getOutputStream().write((line.replace('\'', '"') + "\n").getBytes(StandardCharsets.UTF_8));
        }

        /** Waits for the next message of a kind. It pings meanwhile, because only then does a run start. */
        JsonObject next(String kind) {
            return await().atMost(PATIENCE).until(() -> {
                send("{'ping':{}}");
                String line = lines.readLine();
                assertThat(line).isNotNull().doesNotStartWith("{\"error\"").doesNotStartWith("{\"ended\"");
                return line.startsWith("{\"" + kind)
                        ? Optional.of(JsonParser.parseString(line).getAsJsonObject().getAsJsonObject(kind))
                        : Optional.<JsonObject>empty();
            }, Optional::isPresent).orElseThrow();
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    @BeforeAll
    void start(@TempDir Path folder) throws StartException {
        member = LoopbackMember.alone(LoopbackMember.settings(folder, "member", "127.0.0.1"),
                (code, message, cause) -> halts.add(message));
    }

    @AfterAll
    void stop() {
        member.close();
        assertThat(halts).isEmpty();
    }

    private Run ask(String line) {
        return Run.of((Object[]) (line + " -n shop --endpoint " + member.address(Setting.LISTEN_NATIVE))
                .split(" ", -1));
    }

    // spotless:off
    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = ';', quoteCharacter = '\0', value = {
        "lock; export; export; 'lock':'export'; lock shop/export; lock break",
        "election; boss; boss; 'election':'boss'; election shop/boss; election resign",
        "group; orders; _synod-group/orders/shard-1-0; 'group':{'name':'orders','shards':1};"
                + " shard 0 of group shop/orders; lock break",
        "job; report; report; 'job':{'name':'report','schedule':'@every 2s'},'jobControl':true;"
                + " job shop/report; job stop",
    })
    // spotless:on
    void theCommandInTheViewsFreesTheHold(String kind, String name, String held, String hold, String subject,
            String verb) throws Exception {
        try (var client = new Deaf();
                var sidecar = new SidecarConnection(member.address(Setting.LISTEN_NATIVE), null,
                        PATIENCE)) {
            client.send("{'open':{'namespace':'shop','ttl':'600s','identity':'deaf-0'}}");
            client.send("{'hold':{'id':1,%s}}".formatted(hold));
            long session = client.next("opened").get("sessionId").getAsLong();
            JsonObject granted = client.next("granted");
            if (kind.equals("group")) {
                client.send("{'hold':{'id':2,'shardOf':'orders'}}");
                granted = client.next("granted");
            }
            long token = granted.get("fencingToken").getAsLong();
            assertThat(ask(kind + " list").err()).isEmpty();

            var report = ReportStuckWorkRequest.newBuilder().setNamespace("shop").setSessionId(session);
            report.addFencesBuilder().setName(held).setFencingToken(token)
                    .setKind(kind.equals("election")
                            ? ClaimKind.CLAIM_KIND_ELECTION
                            : ClaimKind.CLAIM_KIND_LOCK);
            sidecar.sessions().reportStuckWork(report.build());

            String line = ask(kind + " show " + name).out().lines().toList().getLast();
            assertThat(line).startsWith(subject + " is stuck since 20").contains("on deaf-0", FORCE + verb);
            assertThat(ask(kind + " list").err()).contains(line);
            String command = line.substring(line.indexOf(FORCE) + FORCE.length());
            assertThat(ask(kind + " list -o json").out()).contains("stuckWork", command);

            Run forced = Run.of((Object[]) command.split(" ", -1));

            assertThat(forced.status()).as(forced.err()).isZero();
            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(ask(kind + " list").err()).isEmpty();
                assertThat(sidecar.locks().checkFencingToken(CheckFencingTokenRequest.newBuilder()
                        .setNamespace("shop").setFence(report.getFences(0)).build()).getState())
                        .isEqualTo(FencingTokenState.FENCING_TOKEN_STATE_STALE);
            });
        }
    }
}
