package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import dev.synod.claim.Standing;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GetGroupRequest;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.ListCandidatesRequest;
import dev.synod.node.settings.Setting;
import dev.synod.spec.inject.PodFilesVolume;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The standing of a pod reaches each kind of work that a client gets through its agent. */
@Tag("whole")
@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
final class PodLifeTest {
    private static final int WORK = 1;
    private static final int REPLICA = 100;
    private static final int LOCK = 101;

    enum Kind {
        LEADERSHIP("'election':'e'"),
        RUN("'jobControl':true,'job':{'name':'j','schedule':'@every 2s','catchUp':'60s'}"),
        SHARD("'shardOf':'g'");

        private final String hold;

        Kind(String hold) {
            this.hold = hold;
        }
    }

    @TempDir Path folder;

    private final List<Pod> pods = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // each test starts it
    private WholeMember member;

    /** An agent, its files of the downward API, and a client that asks for work. */
    private final class Pod {
        private final Path files;
        private final List<Integer> granted = new ArrayList<>();
        private final List<String> warnings = new ArrayList<>();
        private final List<Integer> stopped = new ArrayList<>();
        private final HoldLines client;
        private AgentNode agent;

        Pod(String name, Standing standing, Kind kind) throws Exception {
            files = Files.createDirectories(folder.resolve(name));
            write(standing);
            agent = startAgent();
            client = new HoldLines(agent.ports().ofHttp()).open(name);
            pods.add(this);
            if (kind == Kind.SHARD) {
                client.hold(REPLICA, "'group':{'name':'g','shards':2,'settleAfter':'0s'}");
                client.hold(WORK + 1, kind.hold);
                client.hold(WORK + 2, kind.hold);
            }
            client.hold(WORK, kind.hold);
        }

        AgentNode startAgent() throws Exception {
            AgentNode started = member.agent(Map.of(Setting.POD_FILES, files.toString(), Setting.STARTED_FILE,
                    files.resolve("started").toString()));
            await().atMost(Cluster.PATIENCE).until(started::connected);
            return started;
        }

        void write(Standing standing) throws IOException {
            Files.writeString(files.resolve("not-ready"), standing == Standing.NOT_READY ? "true" : "");
            Files.writeString(files.resolve("candidate"), standing == Standing.COPY ? "" : "shared");
        }

        void become(Standing standing) throws IOException {
            write(standing);
            awaitStanding(standing);
        }

        void leaveWorkload() throws IOException {
            Files.writeString(files.resolve("not-ready"), PodFilesVolume.LEFT_WORKLOAD);
            awaitStanding(Standing.COPY);
        }

        private void awaitStanding(Standing standing) {
            until(() -> CompletableFuture.supplyAsync(agent.api().common().standing()::current, agent.loop())
                    .get() == standing);
        }

        /** Pings, and reads all lines before the answer. */
        void listen() throws IOException {
            client.send("{'ping':{'sequence':1}}");
            for (JsonObject line = client.next(); !line.has("pong"); line = client.next()) {
                if (line.has("granted")) {
                    granted.add(line.getAsJsonObject("granted").get("id").getAsInt());
                } else if (line.has("stop")) {
                    stopped.add(line.getAsJsonObject("stop").get("id").getAsInt());
                } else if (line.has("warning")) {
                    warnings.add(line.getAsJsonObject("warning").get("message").getAsString());
                }
            }
        }

        List<Integer> work() {
            return granted.stream().filter(id -> id < REPLICA).toList();
        }

        String version() {
            return CompletableFuture.supplyAsync(agent.api().common().standing()::version, agent.loop())
                    .join();
        }

        /** What the agent logs while the probe fails. */
        String problemOfWork() {
            return CompletableFuture.supplyAsync(
                    () -> agent.api().common().standing().probe().ask(5_000_000_000L), agent.loop()).join();
        }

        String probe(String query) throws IOException {
            try (Socket socket = Kubelet.send(agent.ports().ofProbes(), "GET /healthz/work" + query)) {
                return Kubelet.answer(socket);
            }
        }
    }

    @BeforeEach
    void start() throws Exception {
        member = new WholeMember(Files.createDirectory(folder.resolve("member")));
    }

    @AfterEach
    void stop() throws IOException {
        for (Pod pod : pods) {
            pod.client.close();
            pod.agent.close();
        }
        member.close();
    }

    private void until(Callable<Boolean> condition) {
        await().atMost(Cluster.PATIENCE).pollInSameThread().pollInterval(Duration.ofMillis(100)).until(() -> {
            for (Pod pod : pods) {
                pod.listen();
            }
            return condition.call();
        });
    }

    private List<GroupReplica> replicas() {
        return GroupServiceGrpc.newBlockingStub(member.channel)
                .getGroup(GetGroupRequest.newBuilder().setName("g").build()).getGroup().getReplicasList();
    }

    @Test
    void aPodKeepsTheVersionThatItsLabelsShowedAtItsStart() throws Exception {
        Path files = Files.createDirectory(folder.resolve("labelled"));
        Files.writeString(files.resolve("pod-template-hash"), "5d9c7b6f84");
        Files.writeString(files.resolve("controller-revision-hash"), "");
        Files.writeString(files.resolve("rollouts-pod-template-hash"), "67f9b8cd5");
        Pod labelled = new Pod("labelled", Standing.READY, Kind.SHARD);
        assertThat(labelled.version()).isEqualTo("5d9c7b6f84/67f9b8cd5");

        Files.writeString(files.resolve("pod-template-hash"), "");
        labelled.become(Standing.COPY);

        assertThat(labelled.version()).isEqualTo("5d9c7b6f84/67f9b8cd5");
        assertThat(new Pod("bare", Standing.READY, Kind.SHARD).version()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aCopyGetsLocksButWorkOnlyWhenThatIsAllowed(Kind kind) throws Exception {
        Pod copy = new Pod("copy", Standing.COPY, kind);
        copy.client.hold(LOCK, "'lock':'l'");
        until(() -> copy.granted.contains(LOCK) && !copy.warnings.isEmpty());
        Pod later = new Pod("later", Standing.READY, kind);
        until(() -> !later.work().isEmpty());
        assertThat(copy.work()).isEmpty();
        assertThat(copy.warnings).singleElement().asString().contains("kubectl debug", "synod.dev/agent-of");

        pods.remove(later);
        later.client.close();
        copy.become(Standing.READY);

        until(() -> !copy.work().isEmpty());
        later.agent.close();
    }

    @ParameterizedTest
    @EnumSource
    void aPodThatHasLeftItsWorkloadHandsOverWhenItsWorkHasEnded(Kind kind) throws Exception {
        Pod isolated = new Pod("isolated", Standing.READY, kind);
        until(() -> isolated.work().size() == (kind == Kind.SHARD ? 2 : 1));
        List<Integer> work = isolated.work();
        Pod remaining = new Pod("remaining", Standing.READY, kind);

        isolated.leaveWorkload();
        until(() -> kind == Kind.RUN || isolated.stopped.containsAll(work));
        assertThat(remaining.work()).isEmpty();
        for (int id : work) {
            isolated.client.send("{'drop':{'id':%s,'outcome':'JOB_OUTCOME_SUCCEEDED'}}".formatted(id));
        }
        isolated.client.hold(WORK + 3, kind.hold);
        until(() -> remaining.work().size() == work.size());
        assertThat(isolated.work()).isEqualTo(work);

        pods.remove(remaining);
        remaining.client.close();
        isolated.become(Standing.READY);

        until(() -> isolated.work().size() > work.size());
        remaining.agent.close();
    }

    private int waiting() {
        return ElectionServiceGrpc.newBlockingStub(member.channel)
                .listCandidates(ListCandidatesRequest.newBuilder().setName("e").build()).getElection()
                .getCandidatesCount();
    }

    @Test
    void aCandidateLeavesTheQueueWhileItsPodHasLeftItsWorkload() throws Exception {
        Pod leader = new Pod("leader", Standing.READY, Kind.LEADERSHIP);
        until(() -> !leader.work().isEmpty());
        Pod standby = new Pod("standby", Standing.READY, Kind.LEADERSHIP);
        until(() -> waiting() == 1);

        standby.leaveWorkload();
        until(() -> waiting() == 0);
        standby.become(Standing.READY);

        until(() -> waiting() == 1);
        assertThat(standby.stopped).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void ifNoPodIsReadyTheWorkGoesOn(Kind kind) throws Exception {
        Pod unready = new Pod("unready", Standing.NOT_READY, kind);

        until(() -> !unready.work().isEmpty());
    }

    @Test
    void aClientThatIsNotReadyKeepsItsPlaceInAnElection() throws Exception {
        Pod unready = new Pod("unready", Standing.NOT_READY, Kind.LEADERSHIP);
        until(() -> !unready.work().isEmpty());
        Pod ready = new Pod("ready", Standing.READY, Kind.LEADERSHIP);
        ready.client.hold(LOCK, "'lock':'l'");
        until(() -> ready.granted.contains(LOCK));
        assertThat(ready.work()).isEmpty();

        unready.client.drop(WORK);

        until(() -> !ready.work().isEmpty());
    }

    @Test
    void aPodThatIsNotReadyTakesNoShardAndSaysWhy() throws Exception {
        Pod ready = new Pod("ready", Standing.READY, Kind.SHARD);
        until(() -> ready.work().size() == 2);
        Pod unready = new Pod("unready", Standing.NOT_READY, Kind.SHARD);
        until(() -> replicas().getLast().getObstacle().contains("not ready"));
        assertThat(replicas().getLast().getAwaitedShardsList()).isEmpty();

        unready.become(Standing.READY);

        until(() -> replicas().getLast().getAwaitedShardsCount() == 1);
    }

    @Test
    void theProbeForWorkSaysThatNoMemberAnswers() throws Exception {
        try (AgentNode agent = member.agent(Map.of(Setting.MEMBERS, "127.0.0.1:1"));
                Socket socket = Kubelet.send(agent.ports().ofProbes(), "GET /healthz/work")) {
            assertThat(Kubelet.answer(socket)).contains(" 503 ", "this agent reaches no member");
        }
    }

    @Test
    void theProbeForWorkPassesOnlyAfterASuccessAndThenAlsoAfterARestartWithoutMembers() throws Exception {
        Pod pod = new Pod("pod", Standing.NOT_READY, Kind.SHARD);
        assertThat(pod.probe("?seconds=1")).contains(" 400 ", "?seconds=5 to");
        until(() -> pod.work().size() == 2);
        for (int id : pod.work()) {
            pod.client.send("{'drop':{'id':%s,'outcome':'JOB_OUTCOME_FAILED','error':'down'}}".formatted(id));
        }
        until(() -> pod.work().size() == 3);
        pod.client.send("{'drop':{'id':%s,'outcome':'JOB_OUTCOME_FAILED','error':'down'}}"
                .formatted(pod.work().getLast()));
        until(() -> pod.problemOfWork().contains("in the group g, its work fails"));
        assertThat(pod.probe("")).contains(" 503 ", "has not succeeded yet");

        pod.client.hold(WORK + 3, Kind.SHARD.hold);
        pod.client.hold(WORK + 4, Kind.SHARD.hold);
        until(() -> pod.probe("").contains(" 200 "));

        pod.agent.close();
        pod.agent = member.agent(Map.of(Setting.MEMBERS, "127.0.0.1:1", Setting.STARTED_FILE,
                pod.files.resolve("started").toString()));
        assertThat(pod.probe("")).contains(" 200 ");
    }
}
