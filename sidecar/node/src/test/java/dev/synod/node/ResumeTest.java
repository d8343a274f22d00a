package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.Lock;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A stream resumes the session of one that has broken, for the work that still runs. */
@Tag("whole")
@Timeout(120)
@ParameterizedClass
@EnumSource
final class ResumeTest {
    @TempDir Path folder;

    @Parameter Form form = Form.MEMBER;

    private final List<HoldLines> clients = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // set before each test
    private WholeMember sidecar;

    @BeforeEach
    void start() throws Exception {
        sidecar = new WholeMember(form, folder, Map.of());
    }

    @AfterEach
    void stop() throws IOException {
        for (HoldLines client : clients) {
            client.close();
        }
        sidecar.close();
    }

    private HoldLines connect() throws IOException {
        clients.add(new HoldLines(sidecar.ports().ofHttp()));
        return clients.getLast();
    }

    private HoldLines resume(HoldLines broken) throws IOException {
        broken.close();
        HoldLines resumed = connect().resume(broken);
        resumed.next("opened");
        return resumed;
    }

    private Lock lock(String name) {
        return LockServiceGrpc.newBlockingStub(sidecar.channel)
                .getLock(GetLockRequest.newBuilder().setName(name).build()).getLock();
    }

    private static void keep(HoldLines resumed, List<Long> tokens, Callable<Boolean> until) {
        await().atMost(Cluster.PATIENCE).until(() -> {
            resumed.send("{'ping':{'keptTokens':%s}}".formatted(tokens));
            resumed.next("pong");
            return until.call();
        });
    }

    @Test
    void onlyTheGrantsWithWorkStayUntilThatHasEnded() throws Exception {
        HoldLines rival = connect().open("rival");
        rival.hold(1, "'lock':'wanted'");
        rival.granted(1);
        HoldLines broken = connect().open("worker", "3600s", false);
        List<String> targets = List.of("'lock':'a'", "'election':'a'", "'lock':'b'", "'election':'b'");
        List<Long> tokens = new ArrayList<>();
        for (String target : targets) {
            broken.hold(tokens.size() + 1, target);
            tokens.add(broken.granted(tokens.size() + 1));
        }
        broken.hold(9, "'lock':'wanted'");
        await().atMost(Cluster.PATIENCE).until(() -> lock("wanted").getQueueCount() == 1);
        HoldLines resumed = resume(broken);

        keep(resumed, tokens.subList(0, 2), () -> lock("wanted").getQueueCount() == 0);

        for (int id = 2; id < 4; id++) {
            rival.hold(id, targets.get(id));
            rival.granted(id);
        }
        for (String target : targets.subList(0, 2)) {
            rival.hold(5, target + ",'wait':'0s'");
            assertThat(rival.ended(5)).startsWith("LOCK_WAIT_TIMEOUT");
        }
        keep(resumed, tokens.subList(1, 2), () -> lock("a").getHoldersCount() == 0);
        resumed.send("{'close':{}}");
        rival.hold(6, targets.get(1));
        rival.granted(6);
    }

    @Test
    void aLockOutlastsTheTtlWhileABoundKeyDoesNot() throws Exception {
        HoldLines broken = connect().open("worker", "5s", false);
        broken.hold(1, "'lock':'a'");
        long token = broken.granted(1);
        broken.hold(2, "'key':'here'");
        broken.granted(2);
        broken.ping();

        keep(resume(broken), List.of(token), () -> !ValueServiceGrpc.newBlockingStub(sidecar.channel)
                .getValue(GetValueRequest.newBuilder().setKey("here").build()).getFound());

        assertThat(lock("a").getHolders(0).getFencingToken()).isEqualTo(token);
    }

    @Test
    void aSessionThatHasEndedCannotBeResumed() throws Exception {
        HoldLines closed = connect().open("worker");
        closed.send("{'close':{}}");
        assertThat(closed.hasEnded()).isTrue();

        assertThat(connect().resume(closed).error()).startsWith("SESSION_EXPIRED");
    }

    @Test
    void aResumedSessionAcceptsNoHold() throws Exception {
        HoldLines resumed = resume(connect().open("worker", "3600s", false));

        resumed.hold(1, "'lock':'a'");

        assertThat(resumed.error()).contains("accepts no hold");
    }
}
