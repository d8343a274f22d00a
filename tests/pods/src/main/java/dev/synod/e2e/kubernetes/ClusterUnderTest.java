package dev.synod.e2e.kubernetes;

import dev.synod.client.Coordination;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Health;
import dev.synod.crd.CoordinationClusterStatus.State;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.e2e.judge.Findings;
import dev.synod.e2e.judge.History;
import dev.synod.e2e.judge.Judge;
import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.judge.Shown;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.RequestConfig;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A CoordinationCluster with the workload in its pods. It is observed as long as it exists. */
public final class ClusterUnderTest implements AutoCloseable {
    /** The container of the workload. */
    public static final String APP = "app";
    /** The locks and elections of the workload. */
    public static final List<String> CLAIMS = List.of("lock/0", "lock/1", "leader");
    /** The container of the member. */
    public static final String SIDECAR = "synod";
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int API_PORT = 7_400;
    private static final int PROBES_PORT = 7_403;

    private final Stage stage;
    private final String namespace;
    private final String name;
    private final History history = new History();
    private final PodLogs logs;
    private final ClusterMonitor watch;
    private final List<SharedIndexInformer<Pod>> others = new ArrayList<>();

    /** Prepares a cluster with this name; {@link #create} creates it. */
    public ClusterUnderTest(Stage stage, String namespace, String name, int voters) {
        this.stage = stage;
        this.namespace = namespace;
        this.name = name;
        logs = new PodLogs(client(), stage.access(), APP, history);
        watch = new ClusterMonitor(client(), namespace, name, voters, logs::follow);
    }

    private KubernetesClient client() {
        return stage.client();
    }

    // ---- Changes of the spec ------------------------------------------------------------------------------

    /**
     * Creates the cluster with the workload in its pods.
     *
     * @param more more fields of its spec, as YAML
     */
    public void create(int voters, String more) {
        createAlone(voters, more + "\n" + Workloads.template());
    }

    /** Creates the cluster without the workload. */
    public void createAlone(int voters, String more) {
        watch.voters(voters);
        client().resource("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata:
                  name: %s
                  namespace: %s
                spec:
                  voters: {replicas: %d}
                  sidecar:
                    resources: {requests: {cpu: 25m, memory: 96Mi}, limits: {memory: 256Mi}}
                """.formatted(name, namespace, voters) + more.strip().indent(2)).create();
    }

    /**
     * Applies a manifest in a namespace, and reads the logs of its pods with the label {@code app: workload}.
     */
    public void applyWorkload(String space, String manifest) {
        client().load(new ByteArrayInputStream(manifest.getBytes(StandardCharsets.UTF_8)))
                .inNamespace(space).create();
        others.add(client().pods().inNamespace(space).withLabel("app", "workload")
                .inform(new Changes<>(logs::follow, logs::follow)));
    }

    /** Changes the spec with a JSON merge patch. */
    public void patch(String json) {
        resource().patch(PatchContext.of(PatchType.JSON_MERGE), json);
    }

    /** Sets an annotation of the CoordinationCluster; null removes it. */
    public void annotate(String annotation, @Nullable String value) {
        patch("{\"metadata\":{\"annotations\":{\"" + annotation + "\":"
                + (value == null ? "null" : "\"" + value + "\"") + "}}}");
    }

    /** Sets the number of voters. */
    public void voters(int replicas) {
        watch.voters(replicas);
        patch("{\"spec\":{\"voters\":{\"replicas\":" + replicas + "}}}");
    }

    /**
     * Stops observing the pods and volumes with this number or a higher one, because they may be removed.
     */
    public void watchVoters(int below) {
        watch.voters(below);
    }

    /**
     * Reports that the cluster has reached its spec, with this number of voters. From now on no volume may be
     * deleted.
     */
    public void settled(int voters) {
        watch.settled(voters);
    }

    /** Announces that the member in this pod is replaced, so that its volume may be deleted. */
    public void announceReplacement(String pod) {
        watch.announceClaim("synod-" + pod);
    }

    /** The errors since the last call; empty if there were none. */
    public List<String> unexpected() {
        return watch.found();
    }

    /** The processes of its pods, if they run on this machine. */
    public PodProcesses processes() {
        return new PodProcesses(client(), namespace, stage.access());
    }

    /** The client for its CoordinationCluster. */
    public Resource<CoordinationCluster> resource() {
        return client().resources(CoordinationCluster.class).inNamespace(namespace).withName(name);
    }

    /** Its namespace. */
    public String namespace() {
        return namespace;
    }

    /** Its name. */
    public String name() {
        return name;
    }

    // ---- Observations -------------------------------------------------------------------------------------

    /** Its status; empty if there is none yet. */
    public CoordinationClusterStatus status() {
        CoordinationCluster now = resource().get();
        return now == null || now.getStatus() == null
                ? Serialization.unmarshal("{}", CoordinationClusterStatus.class)
                : now.getStatus();
    }

    /** The replicated state in its status; empty if there is none yet. */
    public State state() {
        State state = status().state();
        return state == null ? new State(null, null, null) : state;
    }

    /** Whether a condition has this status. */
    public boolean is(String condition, Truth truth) {
        return is(status(), condition, truth);
    }

    private static boolean is(CoordinationClusterStatus status, String condition, Truth truth) {
        return status.conditions().stream()
                .anyMatch(each -> each.type().equals(condition) && each.status() == truth);
    }

    /** Whether it is ready for the current spec, with all pods ready. */
    public boolean isReady(int voters) {
        CoordinationCluster now = resource().get();
        if (now == null || now.getStatus() == null) {
            return false;
        }
        CoordinationClusterStatus status = now.getStatus();
        boolean present = now.getMetadata().getGeneration().equals(status.observedGeneration());
        boolean healthy = status.members().stream()
                .filter(member -> member.health() == Health.Healthy).count() == voters;
        if (!present || !healthy || !is(status, "Ready", Truth.True)
                || !is(status, "Progressing", Truth.False)) {
            return false;
        }
        List<Pod> pods = pods();
        return pods.size() == voters && pods.stream().allMatch(PodView::isReady);
    }

    /** Waits until it is ready for the current spec, with all pods ready. */
    public Duration awaitMembers(int voters) {
        return Waiting.until(name + " to be ready with " + voters, PATIENCE, () -> {
            stage.operator().requireAlive();
            return isReady(voters);
        }, this::described);
    }

    /** Waits until it is ready, and then for operations of the workload. */
    public Duration awaitReady(int voters) {
        Duration took = awaitMembers(voters);
        awaitOperations(50);
        return took;
    }

    /** Waits until this number of runs of the workload have reported their end. */
    public void awaitEnds(int runs) {
        Waiting.until("the last lines of " + runs + " runs", PATIENCE, () -> history.ended() >= runs,
                () -> history.ended() + " have ended");
    }

    /** Waits like {@link #awaitReady(int)}, and until all pods have this image. */
    public Duration awaitReady(int voters, String image) {
        return Waiting.until(image + " in all pods", PATIENCE,
                () -> pods().stream().allMatch(pod -> imageOf(pod).equals(image)), this::described)
                .plus(awaitReady(voters));
    }

    /** The image of the member in a pod. */
    public String imageOf(Pod pod) {
        return PodView.container(pod, SIDECAR).getImage();
    }

    /** The memory limit of the member in a pod. */
    public @Nullable Quantity memoryLimitOf(Pod pod) {
        return PodView.container(pod, SIDECAR).getResources().getLimits().get("memory");
    }

    /** The message of a condition; empty if there is no such condition. */
    public String why(String condition) {
        return status().conditions().stream().filter(each -> each.type().equals(condition))
                .map(each -> each.reason() + ": " + each.message()).findFirst().orElse("");
    }

    /** The names of its volume claims. */
    public List<String> claims() {
        return client().persistentVolumeClaims().inNamespace(namespace)
                .withLabel("synod.dev/cluster", name).list().getItems().stream()
                .map(claim -> claim.getMetadata().getName()).toList();
    }

    /** The UIDs of its pods, by name. */
    public Map<String, String> podUids() {
        Map<String, String> uids = new TreeMap<>();
        pods().forEach(pod -> uids.put(pod.getMetadata().getName(), pod.getMetadata().getUid()));
        return uids;
    }

    /** Waits until this number of further operations of the workload is acknowledged. */
    public void awaitOperations(long more) {
        long before = history.acknowledged();
        Waiting.until("operations of the workload", PATIENCE, () -> history.acknowledged() >= before + more,
                () -> history.acknowledged() + " acknowledged; " + described());
    }

    /** Waits for operations that succeeded after a moment, in the pods whose names have this prefix. */
    public void awaitOperations(String pods, Moment since) {
        Waiting.until("operations of " + pods, PATIENCE,
                () -> history.acknowledged(pods, since, Moment.now()) >= 5, this::described);
    }

    /** Waits until the lock {@link Workloads#KEPT} was granted with a greater token than this one. */
    public History.Grant awaitKeeperAfter(long token) {
        Waiting.until("a holder of " + Workloads.KEPT, PATIENCE,
                () -> history.lastGrant(Workloads.KEPT).filter(grant -> grant.token() > token).isPresent(),
                this::described);
        return history.lastGrant(Workloads.KEPT).orElseThrow();
    }

    /** Describes its state in one line. */
    public String described() {
        CoordinationClusterStatus status = status();
        StringBuilder text = new StringBuilder();
        status.conditions().forEach(each -> text.append(each.type()).append('=').append(each.status())
                .append('(').append(each.reason()).append(") "));
        return text + "leader " + status.leader() + ", epoch " + status.epoch() + ", pods "
                + pods().stream().map(pod -> pod.getMetadata().getName()
                        + (PodView.isReady(pod) ? "" : " not ready")).toList();
    }

    /** Its pods. */
    public List<Pod> pods() {
        return client().pods().inNamespace(namespace).withLabel("synod.dev/cluster", name).list()
                .getItems();
    }

    /**
     * The pod of the current leader, according to the members, because the status may be some seconds old.
     */
    public String leader() {
        List<String> found = new ArrayList<>(1);
        Waiting.until("a leader", PATIENCE, () -> {
            List<String> leaders = pods().stream().filter(this::leads).map(pod -> pod.getMetadata().getName())
                    .toList();
            return leaders.size() == 1 && found.add(leaders.getFirst());
        }, this::described);
        return found.getFirst();
    }

    private boolean leads(Pod pod) {
        try {
            return metrics(pod).of("synod_member_role{role=\"leader\"}") == 1;
        } catch (IOException | KubernetesClientException away) {
            return false;
        }
    }

    private Metrics metrics(Pod pod) throws IOException {
        try (LocalPortForward way = stage.access().open(pod, PROBES_PORT)) {
            return Metrics.at(way.getLocalPort());
        }
    }

    /**
     * The number of leader elections in this epoch, including unsuccessful ones: the greatest round of a
     * ballot.
     */
    public long rounds() throws IOException {
        double most = 0;
        for (Pod pod : pods()) {
            most = Math.max(most, metrics(pod).of("synod_member_ballot_round")); // NaN stays
        }
        if (Double.isNaN(most)) {
            throw new IOException("a member does not report synod_member_ballot_round");
        }
        return (long) most;
    }

    /**
     * Kills the process of a container with SIGKILL, and waits until the kubelet has restarted it.
     *
     * @return false if the pods do not run on this machine, and nothing was done
     */
    public boolean killProcess(String pod, String container) {
        int before = restarts(pod, container);
        if (!processes().kill(pod, container)) {
            return false;
        }
        Waiting.until(container + " of " + pod + " to be started again", PATIENCE,
                () -> restarts(pod, container) > before, this::described);
        return true;
    }

    private int restarts(String pod, String container) {
        Pod now = client().pods().inNamespace(namespace).withName(pod).require();
        return PodView.status(now, container).orElseThrow().getRestartCount();
    }

    /** The answers that its applications have received so far. */
    public History history() {
        return history;
    }

    /** The ids of the members, by pod. */
    public Map<String, String> memberIds() {
        Map<String, String> ids = new TreeMap<>();
        status().members().forEach(member -> {
            if (member.id() != null) {
                ids.put(member.name(), member.id());
            }
        });
        return ids;
    }

    /** The resource versions of the cluster and of all its objects, by kind and name. */
    public Map<String, String> versions() {
        Map<String, String> versions = new TreeMap<>();
        List<HasMetadata> all = new ArrayList<>();
        Map<String, String> ours = Map.of("synod.dev/cluster", name);
        all.add(resource().require());
        all.addAll(client().apps().statefulSets().inNamespace(namespace).withLabels(ours).list().getItems());
        all.addAll(client().services().inNamespace(namespace).withLabels(ours).list().getItems());
        all.addAll(client().configMaps().inNamespace(namespace).withLabels(ours).list().getItems());
        all.addAll(client().secrets().inNamespace(namespace).withLabels(ours).list().getItems());
        all.addAll(
                client().persistentVolumeClaims().inNamespace(namespace).withLabels(ours).list().getItems());
        all.addAll(client().policy().v1().podDisruptionBudget().inNamespace(namespace).withLabels(ours).list()
                .getItems());
        all.addAll(client().network().v1().networkPolicies().inNamespace(namespace).withLabels(ours).list()
                .getItems());
        all.addAll(pods());
        all.forEach(each -> versions.put(each.getKind() + " " + each.getMetadata().getName(),
                each.getMetadata().getUid() + " at " + each.getMetadata().getResourceVersion()));
        return versions;
    }

    // ---- Faults -------------------------------------------------------------------------------------------

    /** Deletes a pod. The operator is not involved. */
    public void deletePod(String pod, boolean atOnce) {
        var resource = client().pods().inNamespace(namespace).withName(pod);
        String uid = uidOf(pod);
        watch.announcePod(uid);
        if (atOnce) {
            logs.excuse(uid);
        }
        (atOnce ? resource.withGracePeriod(0).delete() : resource.delete())
                .forEach(deleted -> watch.announcePod(String.valueOf(deleted.getUid())));
    }

    /** The UID of a pod; empty if there is no such pod. */
    private String uidOf(String pod) {
        Pod now = client().pods().inNamespace(namespace).withName(pod).get();
        return now == null ? "" : now.getMetadata().getUid();
    }

    /**
     * Evicts a pod, as kubectl drain does.
     *
     * @return false if the PodDisruptionBudget does not allow it now
     */
    public boolean evict(String pod) {
        String uid = uidOf(pod);
        watch.announcePod(uid);
        // Without retries, which would wait until the budget allows it.
        RequestConfig once = new RequestConfigBuilder(client().getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(0).build();
        boolean evicted = client().newClient(once).adapt(KubernetesClient.class).pods()
                .inNamespace(namespace).withName(pod).evict();
        if (!evicted) {
            watch.withdrawPod(uid);
        }
        return evicted;
    }

    /** Announces that the scenario lets another program delete this pod. */
    public void announceDeletion(String pod) {
        watch.announcePod(uidOf(pod));
    }

    /** Announces a recovery, which recreates this pod and its volume. */
    public void announceRecovery(String pod) {
        watch.announceClaim("synod-" + pod);
        watch.announceRecovery();
    }

    /** Deletes the volume of a pod, and the pod that holds it. */
    public void deleteVolume(String pod) {
        watch.announceClaim("synod-" + pod);
        client().persistentVolumeClaims().inNamespace(namespace).withName("synod-" + pod).delete();
        deletePod(pod, false);
    }

    // ---- Checks -------------------------------------------------------------------------------------------

    /**
     * Checks the history of the workload against the current values. The numbers are those since the given
     * moment.
     */
    public Findings judge(Moment since) {
        stage.operator().requireAlive();
        List<String> found = watch.found();
        if (!found.isEmpty()) {
            throw new AssertionError(String.join("; ", found));
        }
        Waiting.until("a run of each pod that was ready", PATIENCE, () -> logs.missing().isEmpty(),
                () -> logs.missing().toString());
        return Judge.judge(history, since, shown(), logs.unheard());
    }

    private Shown shown() {
        List<Shown> shown = new ArrayList<>(1);
        Waiting.until("a listing of all values", PATIENCE, () -> shown.add(shownOnce()), this::described);
        return shown.getFirst();
    }

    private Shown shownOnce() throws IOException {
        Pod pod = pods().stream().filter(PodView::isReady).findFirst().orElseThrow();
        try (LocalPortForward way = stage.access().open(pod, API_PORT);
                Coordination coordination = Coordination.builder().withoutSession()
                        .endpoint("127.0.0.1:" + way.getLocalPort()).tokenFile(token())
                        .callTimeout(Duration.ofSeconds(20)).connect()) {
            return Shown.by(coordination);
        }
    }

    private Path token() throws IOException {
        Secret secret = client().secrets().inNamespace(namespace).withName(name + "-token").require();
        String token = secret.getData().get("token");
        Path file = Files.createTempFile("synod-token-", "");
        file.toFile().deleteOnExit();
        return Files.write(file, Base64.getDecoder().decode(token));
    }

    /** The pods of voters that the operator has deleted so far, in order. */
    public List<String> takenDown() {
        return watch.takenDown();
    }

    /**
     * The number of pods whose containers were observed to start and to end. Their order is already checked.
     */
    public Sidecars.Seen sidecars() {
        return watch.sidecars();
    }

    /** Sets the number of observers through the scale subresource, as kubectl scale does. */
    public void scale(int observers) {
        resource().scale(observers);
    }

    /** Deletes its CoordinationCluster, and waits until its pods are deleted. */
    public void deleteObject() {
        watch.voters(0); // all deletions are expected until it is created again
        resource().delete();
        Waiting.until("the end of the pods of " + name, PATIENCE, () -> pods().isEmpty(),
                () -> pods().size() + " left");
    }

    /** Deletes the cluster and all its objects, including its volumes. */
    public void delete() {
        logs.close();
        watch.close();
        others.forEach(SharedIndexInformer::close);
        deleteObject();
        client().persistentVolumeClaims().inNamespace(namespace).withLabel("synod.dev/cluster", name)
                .delete();
    }

    @Override
    public void close() {
        delete();
    }
}
