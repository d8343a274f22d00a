package dev.synod.floods;

import dev.synod.client.Coordination;
import dev.synod.client.Replica;
import dev.synod.client.Shard;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.coordination.v1.WatchGroupResponse;
import dev.synod.launcher.Await;
import dev.synod.launcher.SidecarProcess;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;

/** One team has many large groups with many watchers, and rolls them out. */
final class GroupFloods implements AutoCloseable {
    private static final String NAMESPACE = "flood";
    private static final int GROUPS = 20;
    private static final int LARGE_GROUPS = 2;
    private static final int WATCHERS = 200;
    private static final int SHARDS = IntStream.range(0, GROUPS).map(GroupFloods::shardsOf).sum();
    private static final Duration POLL = Duration.ofMillis(50);

    private final Tally tally;
    /** A sidecar has no memory for all shards and for their next owners, so the pods use two in turn. */
    private final List<SidecarProcess> sidecars;
    private final Calls calls;
    private final ArrayDeque<Pod> pods = new ArrayDeque<>();
    private final List<Watcher> watchers = new ArrayList<>();
    private final Set<String> running = ConcurrentHashMap.newKeySet();
    private int podsStarted;
    private volatile boolean isClosed;

    private record Pod(String identity, Coordination client, List<Replica> replicas) {
        void stop() {
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                replicas.forEach(replica -> threads.execute(replica::close));
            }
            client.close();
        }
    }

    private GroupFloods(List<SidecarProcess> sidecars, Tally tally) {
        this.tally = tally;
        this.sidecars = sidecars;
        this.calls = new Calls(sidecars.getFirst(), WATCHERS);
    }

    static List<Flood> all() {
        return List.of(
                new Flood("groups", "20 groups, 200 watchers, a rollout of 2 pods",
                        (members, tally) -> run(members, tally, 2, 1)),
                new Flood("rollouts", "the same with 2 rollouts of 6 pods",
                        (members, tally) -> run(members, tally, 6, 2)));
    }

    private static int shardsOf(int group) {
        return group < LARGE_GROUPS ? 1_024 : 8;
    }

    private static void run(Members members, Tally tally, int pods, int rollouts) throws Exception {
        SidecarProcess follower =
                members.members().stream().filter(member -> !member.leads()).findFirst().orElseThrow();
        try (var beside = new Neighbourhood(members, tally);
                var team = new GroupFloods(List.of(members.target(), beside.sidecar(follower)), tally)) {
            beside.measure("the groups start", () -> team.start(pods));
            for (int rollout = 1; rollout <= rollouts; rollout++) {
                beside.measure("rollout " + rollout, team::rollOut);
            }
        }
    }

    /** Each watcher has its own connection, and watches both large groups and a small one. */
    private void start(int podCount) {
        for (int i = 0; i < WATCHERS; i++) {
            for (int group : List.of(0, 1, LARGE_GROUPS + i % (GROUPS - LARGE_GROUPS))) {
                watchers.add(new Watcher(shardsOf(group)));
                GroupServiceGrpc.newStub(calls.channel(i)).watchGroup(
                        WatchGroupRequest.newBuilder().setNamespace(NAMESPACE).setName("g" + group).build(),
                        watchers.getLast());
            }
        }
        IntStream.range(0, podCount).forEach(_ -> startPod());
        awaitRest();
    }

    private void startPod() {
        String identity = "pod-" + podsStarted;
        Coordination client =
                Neighbour.connect(sidecars.get(podsStarted++ % sidecars.size()), NAMESPACE, identity);
        pods.add(new Pod(identity, client, IntStream.range(0, GROUPS)
                .mapToObj(group -> client.group("g" + group).shards(shardsOf(group)).start(this::work))
                .toList()));
    }

    private void work(Shard shard) throws InterruptedException {
        if (!running.add(shard.lock())) {
            tally.wrong(shard + " has two owners");
        }
        tally.took();
        try {
            shard.awaitSignal();
        } finally {
            running.remove(shard.lock());
        }
    }

    private void rollOut() {
        for (int left = pods.size(); left > 0; left--) {
            startPod();
            pods.remove().stop();
        }
        awaitRest();
    }

    private void awaitRest() {
        List<String> identities = pods.stream().map(Pod::identity).sorted().toList();
        Await.until("all shards to run, and all watchers to see that", POLL,
                () -> tally.problem() != null || running.size() == SHARDS
                        && watchers.stream().allMatch(watcher -> watcher.owners.equals(identities)));
    }

    private final class Watcher implements StreamObserver<WatchGroupResponse> {
        private final int shards;
        /** The replicas in its last view, if they held all shards. */
        volatile List<String> owners = List.of();

        Watcher(int shards) {
            this.shards = shards;
        }

        @Override
        public void onNext(WatchGroupResponse message) {
            if (message.hasGroup()) {
                List<GroupReplica> replicas = message.getGroup().getReplicasList();
                boolean isWhole = replicas.stream().mapToInt(GroupReplica::getShardsCount).sum() == shards;
                owners = isWhole ? replicas.stream().map(GroupReplica::getIdentity).toList() : List.of();
            }
        }

        @Override
        public void onError(Throwable error) {
            if (!isClosed) {
                tally.wrong("the watch of a group ended: " + Tally.reason(error));
            }
        }

        @Override
        public void onCompleted() {}
    }

    @Override
    public void close() {
        isClosed = true;
        calls.close();
        pods.parallelStream().forEach(Pod::stop);
    }
}
