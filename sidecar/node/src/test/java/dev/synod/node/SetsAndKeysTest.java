package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.Lock;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sets of locks and bound keys in the stream {@code Hold}, at a real member and through an agent. */
@Tag("whole")
@Timeout(180)
final class SetsAndKeysTest {
    @TempDir Path folder;

    private final List<HoldLines> clients = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // each test starts it
    private WholeMember sidecar;

    private void start(Form form) throws StartException {
        sidecar = new WholeMember(form, folder, Map.of());
    }

    @AfterEach
    void stop() throws IOException {
        for (HoldLines client : clients) {
            client.close();
        }
        sidecar.close();
    }

    private HoldLines connect(String... headers) throws Exception {
        clients.add(new HoldLines(sidecar.ports().ofHttp(), headers));
        return clients.getLast().open("web");
    }

    private static String set(String... names) {
        return "'locks':{'names':['%s']}".formatted(String.join("','", names));
    }

    private Lock lock(String name) {
        return LockServiceGrpc.newBlockingStub(sidecar.channel)
                .getLock(GetLockRequest.newBuilder().setName(name).build()).getLock();
    }

    private void awaitWaiter(String name) {
        await().atMost(Cluster.PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5))
                .until(() -> lock(name).getQueueCount() == 1);
    }

    private void breakLock(String name) {
        LockServiceGrpc.newBlockingStub(sidecar.channel)
                .breakLock(BreakLockRequest.newBuilder().setName(name).setReason("a test").build());
    }

    private GetValueResponse value(String key) {
        return ValueServiceGrpc.newBlockingStub(sidecar.channel)
                .getValue(GetValueRequest.newBuilder().setKey(key).build());
    }

    @Test
    void aSetIsAcquiredInTheOrderOfItsNamesAndAWaitThatEndsLeavesNothingHeld() throws Exception {
        start(Form.AGENT);
        HoldLines client = connect();
        client.hold(1, "'lock':'b'");
        client.granted(1);
        for (String wait : List.of("0s", "0.05s")) {
            client.hold(2, set("c", "b", "a") + ",'wait':'%s'".formatted(wait));
            assertThat(client.ended(2)).startsWith("LOCK_WAIT_TIMEOUT");
            assertThat(lock("a").getHoldersList()).isEmpty();
        }

        client.hold(2, set("c", "b", "a"));
        awaitWaiter("b");
        assertThat(lock("a").getHoldersList()).hasSize(1);
        assertThat(lock("c").getHoldersList()).isEmpty();
        client.drop(2);
        assertThat(client.ended(2)).startsWith("DROPPED");
        assertThat(lock("a").getHoldersList()).isEmpty();
        assertThat(lock("b").getQueueList()).isEmpty();

        client.hold(2, set("b", "a"));
        awaitWaiter("b");
        breakLock("a");
        assertThat(client.ended(2)).startsWith("CLAIM_LOST");
        assertThat(lock("b").getQueueList()).isEmpty();
    }

    @Test
    void theOtherLocksOfASetStayHeldAfterALossUntilTheWorkHasEnded() throws Exception {
        start(Form.AGENT);
        HoldLines client = connect();
        client.hold(1, set("b", "a", "b"));
        JsonObject tokens = client.next("granted").getAsJsonObject("fencingTokens");
        assertThat(tokens.keySet()).containsExactlyInAnyOrder("a", "b").allMatch(
                name -> tokens.get(name).getAsLong() == lock(name).getHolders(0).getFencingToken());

        breakLock("a");
        assertThat(client.next("stop").toString()).contains("the lock a was lost (BROKEN: a test)");
        client.hold(2, "'lock':'b','wait':'0s'");
        assertThat(client.ended(2)).startsWith("LOCK_WAIT_TIMEOUT");

        client.drop(1);
        assertThat(client.ended(1)).startsWith("DROPPED");
        assertThat(lock("b").getHoldersList()).isEmpty();
    }

    @Test
    void aSetHasOneToSixteenValidNames() throws Exception {
        start(Form.MEMBER);
        HoldLines client = connect();
        String[] names = IntStream.range(0, 17).mapToObj("%0248d"::formatted).toArray(String[]::new);
        for (String wrong : List.of("'locks':{}", set(names), set("a") + ",'permits':2")) {
            client.hold(1, wrong);
            assertThat(client.ended(1)).startsWith("ARGUMENT_INVALID");
        }
        client.hold(1, set("a", "b:c"));
        assertThat(client.ended(1)).startsWith("NAME_INVALID");
        names[16] = names[0];
        for (int id : List.of(1, 2)) {
            client.hold(id, set(names) + ",'shared':true");
            assertThat(client.next("granted").getAsJsonObject("fencingTokens").size()).isEqualTo(16);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aKeyExistsUntilItsHoldOrItsSessionEnds(Form form) throws Exception {
        start(form);
        HoldLines client = connect();
        client.hold(1, "'key':'k','value':'MQ=='");
        assertThat(client.granted(1)).isEqualTo(value("k").getValue().getModRevision());
        client.drop(1);
        assertThat(client.ended(1)).startsWith("DROPPED");
        assertThat(value("k").getFound()).isFalse();

        client.send("{'hold':{'id':1,'key':'k'}}\n{'drop':{'id':1}}");
        JsonObject answer = client.next();
        assertThat((answer.has("granted") ? client.next() : answer).toString()).contains("DROPPED");
        assertThat(value("k").getFound()).isFalse();

        client.hold(1, "'key':'k'");
        client.granted(1);
        client.send("{'close':{}}");
        assertThat(client.hasEnded()).isTrue();
        assertThat(value("k").getFound()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void theHoldOfAKeyEndsWhenAnotherWriteChangesIt(Form form) throws Exception {
        start(form);
        HoldLines first = connect();
        HoldLines second = connect();
        first.hold(1, "'key':'k'");
        first.granted(1);
        second.hold(1, "'key':'k'");
        second.granted(1);
        assertThat(first.ended(1)).startsWith("REPLACED");
        assertThat(value("k").getFound()).isTrue();

        ValueServiceGrpc.newBlockingStub(sidecar.channel)
                .deleteValue(DeleteValueRequest.newBuilder().setKey("k").build());
        assertThat(second.ended(1)).startsWith("DELETED");
    }

    @ParameterizedTest
    @EnumSource
    void aRefusedSetOrKeyLeavesNothingBehind(Form form) throws Exception {
        Path tokens = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(tokens.resolve("web"), "of-web");
        Path rules = Files.writeString(folder.resolve("rules"), """
                container:web hold default/a
                container:web write default/k
                agent:default hold default/a
                agent:default write default/k
                """);
        sidecar = new WholeMember(form, folder,
                Map.of(Setting.CLIENT_TOKENS, tokens.toString(), Setting.ACCESS_FILE, rules.toString()));
        HoldLines client = connect("Authorization: Bearer of-web");
        for (String wrong : List.of(set("a", "b"), "'key':'other'", "'key':'k'")) {
            client.hold(1, wrong);
            assertThat(client.ended(1)).startsWith("PERMISSION_DENIED");
        }
        client.hold(1, "'lock':'a','wait':'0s'");
        client.granted(1);
        var create = (HttpURLConnection) URI
                .create("http://127.0.0.1:%s/v1/values/k?if_mod_revision=0"
                        .formatted(sidecar.ports().ofHttp()))
                .toURL().openConnection();
        create.setRequestMethod("PUT");
        create.setRequestProperty("Authorization", "Bearer of-web");
        assertThat(create.getResponseCode()).isEqualTo(200);
    }
}
