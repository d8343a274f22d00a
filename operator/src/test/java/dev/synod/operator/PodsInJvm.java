package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.synod.bytes.Bytes;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.node.Node;
import dev.synod.node.core.Coordinator;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.operator.members.OwnAddress;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Plays the parts of Kubernetes that run pods, for one namespace of an API server without controllers: the
 * StatefulSet controller, the garbage collector, the controllers of volume claims, and a kubelet. A pod is a
 * member in this JVM, with the settings, files and volume of its container. Things happen only in
 * {@link #turn}, which one thread calls.
 */
final class PodsInJvm implements AutoCloseable {
    /** A storage class whose volumes grow under their pods. */
    static final String GROWS = "grows";
    /** A storage class whose volumes grow when a pod mounts them. */
    static final String GROWS_WHEN_MOUNTED = "grows-when-mounted";

    private static final String ORPHAN = "orphan";
    private static final String SIDECAR = "synod";
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String RESIZE_PENDING = "FileSystemResizePending";

    private final KubernetesClient client;
    private final String namespace;
    private final Path folder;
    /** The members by the UIDs of their pods. */
    private final Map<String, Node> members = new ConcurrentHashMap<>();
    /** The addresses by the names of their pods. */
    private final Map<String, String> addresses = new ConcurrentHashMap<>();
    private int started;

    PodsInJvm(KubernetesClient client, String namespace, Path folder) {
        this.client = client;
        this.namespace = namespace;
        this.folder = folder;
        client.resource(new ServiceAccountBuilder().withNewMetadata().withName("default")
                .withNamespace(namespace).endMetadata().build()).create();
        for (String grows : List.of(GROWS, GROWS_WHEN_MOUNTED)) {
            client.resource(new StorageClassBuilder().withNewMetadata().withName(grows).endMetadata()
                    .withProvisioner("synod.example/jvm").withAllowVolumeExpansion(true).build())
                    .serverSideApply();
        }
    }

    /**
     * Each part does everything that is due. Changes that an operator makes meanwhile are handled in the next
     * turn.
     */
    void turn() {
        try {
            turnAll();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT
                    && e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
        }
    }

    private void turnAll() {
        List<StatefulSet> sets = sets();
        for (StatefulSet set : sets) {
            if (set.isMarkedForDeletion()) {
                letGo(set);
            } else {
                fill(set);
            }
        }
        for (Pod pod : collectGarbage(sets)) {
            if (pod.isMarkedForDeletion()) {
                end(pod);
            } else if (!members.containsKey(uid(pod))) {
                start(pod);
            }
        }
        for (PersistentVolumeClaim claim : claims()) {
            if (claim.isMarkedForDeletion() && !isUsed(claim)) {
                edit(claim, it -> it.getMetadata().setFinalizers(List.of()));
            } else {
                resize(claim);
            }
        }
    }

    private boolean isUsed(PersistentVolumeClaim claim) {
        return pods().stream().flatMap(PodsInJvm::claimsOf).anyMatch(claim.getMetadata().getName()::equals);
    }

    private List<StatefulSet> sets() {
        return client.apps().statefulSets().inNamespace(namespace).list().getItems();
    }

    List<Pod> pods() {
        return client.pods().inNamespace(namespace).list().getItems();
    }

    List<PersistentVolumeClaim> claims() {
        return client.persistentVolumeClaims().inNamespace(namespace).list().getItems();
    }

    private static String uid(HasMetadata object) {
        return object.getMetadata().getUid();
    }

    private <T extends HasMetadata> void edit(T object, Consumer<T> change) {
        client.resource(object).edit(it -> {
            change.accept(it);
            return it;
        });
    }

    // ---- The StatefulSet controller

    private void fill(StatefulSet set) {
        List<Pod> existing = pods();
        List<PersistentVolumeClaim> claims = claims();
        for (int ordinal = 0; ordinal < set.getSpec().getReplicas(); ordinal++) {
            String name = set.getMetadata().getName() + "-" + ordinal;
            PersistentVolumeClaim claim = claim(set, name, claims);
            Pod pod = existing.stream().filter(it -> it.getMetadata().getName().equals(name)).findAny()
                    .orElse(null);
            if (pod != null) {
                own(set, pod);
            } else if (!claim.isMarkedForDeletion()) {
                client.resource(pod(set, name, claim.getMetadata().getName())).create();
            }
        }
        existing.stream().filter(pod -> isOwnedBy(pod, uid(set)) && !pod.isMarkedForDeletion())
                .filter(pod -> ordinal(pod) >= set.getSpec().getReplicas())
                .forEach(pod -> client.resource(pod).delete());
    }

    private static int ordinal(Pod pod) {
        String name = pod.getMetadata().getName();
        return Integer.parseInt(name.substring(name.lastIndexOf('-') + 1));
    }

    private PersistentVolumeClaim claim(StatefulSet set, String pod, List<PersistentVolumeClaim> claims) {
        PersistentVolumeClaim template = set.getSpec().getVolumeClaimTemplates().getFirst();
        String name = template.getMetadata().getName() + "-" + pod;
        PersistentVolumeClaim claim =
                claims.stream().filter(it -> it.getMetadata().getName().equals(name)).findAny().orElse(null);
        if (claim == null) {
            claim = client.resource(new PersistentVolumeClaimBuilder(template).editMetadata().withName(name)
                    .withNamespace(namespace).addToLabels(set.getSpec().getSelector().getMatchLabels())
                    .endMetadata().editSpec().withVolumeName("jvm").endSpec().withStatus(null).build())
                    .create();
        }
        return claim;
    }

    private void own(StatefulSet set, Pod object) {
        if (!isOwnedBy(object, uid(set)) && !object.isMarkedForDeletion()) {
            edit(object, it -> {
                List<OwnerReference> owners = new ArrayList<>(it.getMetadata().getOwnerReferences());
                owners.add(owner(set));
                it.getMetadata().setOwnerReferences(owners);
            });
        }
    }

    private static OwnerReference owner(StatefulSet set) {
        return new OwnerReferenceBuilder().withApiVersion("apps/v1").withKind("StatefulSet")
                .withName(set.getMetadata().getName()).withUid(uid(set)).withController(true).build();
    }

    private static boolean isOwnedBy(HasMetadata object, String uid) {
        return object.getMetadata().getOwnerReferences().stream().anyMatch(it -> it.getUid().equals(uid));
    }

    private Pod pod(StatefulSet set, String name, String claim) {
        PodTemplateSpec template = set.getSpec().getTemplate();
        return new PodBuilder().withMetadata(template.getMetadata()).editMetadata().withName(name)
                .withNamespace(namespace).withOwnerReferences(owner(set)).endMetadata()
                .withSpec(template.getSpec()).editSpec().withNodeName("jvm").withHostname(name)
                .withSubdomain(set.getSpec().getServiceName())
                .addNewVolume().withName(set.getSpec().getVolumeClaimTemplates().getFirst().getMetadata()
                        .getName())
                .withNewPersistentVolumeClaim(claim, false).endVolume().endSpec().build();
    }

    // ---- The garbage collector

    /** Removes the owner from pods whose StatefulSet was deleted without them. */
    private void letGo(StatefulSet set) {
        if (set.getMetadata().getFinalizers().contains(ORPHAN)) {
            pods().stream().filter(it -> isOwnedBy(it, uid(set)))
                    .forEach(object -> edit(object, it -> it.getMetadata().setOwnerReferences(
                            it.getMetadata().getOwnerReferences().stream()
                                    .filter(owner -> !owner.getUid().equals(uid(set))).toList())));
        }
        edit(set, it -> it.getMetadata().setFinalizers(List.of()));
    }

    /** Returns the pods afterwards. Claims are owned by clusters only, which these tests do not delete. */
    private List<Pod> collectGarbage(List<StatefulSet> known) {
        List<Pod> pods = pods();
        if (pods.stream().noneMatch(pod -> isGarbage(pod, known))) {
            return pods;
        }
        // Owners are read after their objects, so that an owner that was just created is not treated as
        // missing.
        List<StatefulSet> owners = sets();
        pods.stream().filter(pod -> isGarbage(pod, owners)).forEach(pod -> client.resource(pod).delete());
        return pods();
    }

    private static boolean isGarbage(Pod pod, List<StatefulSet> owners) {
        return !pod.isMarkedForDeletion() && !pod.getMetadata().getOwnerReferences().isEmpty()
                && owners.stream().noneMatch(owner -> isOwnedBy(pod, uid(owner)));
    }

    // ---- Claims

    private static Quantity requested(PersistentVolumeClaim claim) {
        return Objects.requireNonNull(claim.getSpec().getResources().getRequests().get("storage"));
    }

    private void resize(PersistentVolumeClaim claim) {
        boolean isNew = !"Bound".equals(claim.getStatus().getPhase());
        if (!isNew && requested(claim).equals(claim.getStatus().getCapacity().get("storage"))) {
            return;
        }
        if (isNew || claim.getSpec().getStorageClassName().equals(GROWS)) {
            hasItsSize(claim);
        } else if (claim.getStatus().getConditions().isEmpty()) {
            client.resource(claim).editStatus(it -> {
                it.setStatus(new PersistentVolumeClaimStatusBuilder(it.getStatus()).addNewCondition()
                        .withType(RESIZE_PENDING).withStatus("True")
                        .withLastTransitionTime(now()).endCondition().build());
                return it;
            });
        }
    }

    private void hasItsSize(PersistentVolumeClaim claim) {
        client.resource(claim).editStatus(it -> {
            it.setStatus(new PersistentVolumeClaimStatusBuilder(it.getStatus()).withPhase("Bound")
                    .withCapacity(Map.of("storage", requested(it))).withConditions(List.of()).build());
            return it;
        });
    }

    private static String now() {
        return Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    // ---- The kubelet

    private static Stream<String> claimsOf(Pod pod) {
        return pod.getSpec().getVolumes().stream().filter(it -> it.getPersistentVolumeClaim() != null)
                .map(it -> it.getPersistentVolumeClaim().getClaimName());
    }

    private void end(Pod pod) {
        Node member = members.remove(uid(pod));
        if (member != null) {
            member.close();
        }
        client.resource(pod).withGracePeriod(0).delete();
    }

    private void start(Pod pod) {
        String name = pod.getMetadata().getName();
        String address = OwnAddress.of(started++ % 250); // not that of an earlier pod
        Container container = pod.getSpec().getContainers().stream()
                .filter(it -> it.getName().equals(SIDECAR)).findAny().orElseThrow();
        try {
            Map<String, Path> mounts = mounts(pod, container);
            Map<String, String> environment = new LinkedHashMap<>();
            for (EnvVar variable : container.getEnv()) {
                environment.put(variable.getName(), here(value(pod, variable), mounts, address));
            }
            Settings settings = Settings.of(
                    container.getArgs().stream().map(it -> here(it, mounts, address)).toList(), environment)
                    .with(Setting.SEGMENT_BYTES, "1MiB");
            addresses.put(name, address);
            members.put(uid(pod), Node.start(settings, (code, message, cause) -> {
                throw new AssertionError(name + ": " + message, cause);
            }, peer -> {
                String known = addresses.get(peer.host().substring(0, peer.host().indexOf('.')));
                if (known == null) {
                    throw new UnknownHostException(peer.host());
                }
                return new InetSocketAddress(known, peer.port());
            }));
        } catch (StartException | IOException e) {
            throw new AssertionError("the member of " + name + " does not start", e);
        }
        client.resource(pod).editStatus(it -> new PodBuilder(it).withNewStatus().withPhase("Running")
                .withPodIP(address).addNewPodIP(address)
                .addNewCondition().withType("Ready").withStatus("True").endCondition()
                .addNewContainerStatus().withName(SIDECAR).withImage(container.getImage()).withImageID("jvm")
                .withContainerID("jvm://" + address).withReady(true).withStarted(true).withRestartCount(0)
                .withNewState().withNewRunning().withStartedAt(now()).endRunning().endState()
                .endContainerStatus().endStatus().build());
    }

    /** The folders of this machine by their paths in the container. */
    private Map<String, Path> mounts(Pod pod, Container container) throws IOException {
        Map<String, Path> mounts = new LinkedHashMap<>();
        for (VolumeMount mount : container.getVolumeMounts()) {
            for (Volume volume : pod.getSpec().getVolumes()) {
                if (!volume.getName().equals(mount.getName())) {
                    continue;
                }
                if (volume.getPersistentVolumeClaim() != null) {
                    mounts.put(mount.getMountPath(),
                            mounted(volume.getPersistentVolumeClaim().getClaimName()));
                } else if (volume.getSecret() != null) {
                    mounts.put(mount.getMountPath(), files(pod, volume.getSecret().getSecretName()));
                }
            }
        }
        return mounts;
    }

    private Path mounted(String name) throws IOException {
        PersistentVolumeClaim claim =
                client.persistentVolumeClaims().inNamespace(namespace).withName(name).require();
        hasItsSize(claim);
        return Files.createDirectories(volume(claim));
    }

    private Path files(Pod pod, String name) throws IOException {
        Secret secret = client.secrets().inNamespace(namespace).withName(name).require();
        Path files = Files.createDirectories(folder.resolve(uid(pod)).resolve(name));
        for (Map.Entry<String, String> entry : secret.getData().entrySet()) {
            Files.write(files.resolve(entry.getKey()), Base64.getDecoder().decode(entry.getValue()));
        }
        return files;
    }

    private String value(Pod pod, EnvVar variable) {
        return variable.getValueFrom() == null
                ? Objects.requireNonNullElse(variable.getValue(), "")
                : client.getKubernetesSerialization()
                        .convertValue(pod, JsonNode.class)
                        .at("/" + variable.getValueFrom().getFieldRef().getFieldPath().replace('.', '/'))
                        .asText();
    }

    /** Translates a path or an address of a container to this machine. */
    private static String here(String text, Map<String, Path> mounts, String address) {
        String here = text.replace("127.0.0.1:", address + ":").replace("0.0.0.0:", address + ":");
        for (Map.Entry<String, Path> mount : mounts.entrySet()) {
            here = here.replace(mount.getKey(), mount.getValue().toString());
        }
        return here;
    }

    /** The number of members that were started so far. */
    int started() {
        return started;
    }

    // ---- An application

    /** Writes a value through one of the members, and repeats that if the leader changes. */
    void put(String key, String value) {
        put(key, value, 0);
    }

    /** The same for a key that ends with a session. */
    void put(String key, String value, long session) {
        Bytes bytes = Bytes.of(value.getBytes(StandardCharsets.UTF_8));
        Command put = Command.Commit.of(Request.NONE, new Operation.Put(key, bytes, session));
        await().atMost(PATIENCE.multipliedBy(3)).pollInSameThread().untilAsserted(
                () -> assertThat(member().submit(put, PATIENCE).join()).isInstanceOf(Answer.Replied.class));
    }

    /** Reads it through one of the members; empty for none. */
    String get(String key) {
        Operation.Range wanted = new Operation.Range(KeyRange.of(key), 1, false);
        return member().read(Consistency.linearizable(), PATIENCE, state -> ((Reply.Ranged) state
                .range(wanted, 0)).found().values().stream().findAny()
                .map(found -> new String(found.value().array(), StandardCharsets.UTF_8)).orElse("")).join();
    }

    /** Opens a session that nobody renews, and returns its number. */
    long open(String identity, Duration ttl) {
        return ((Reply.Attached) reply(new Command.OpenSession(Math.toIntExact(ttl.toMillis()), identity,
                List.of(), Bytes.of(new byte[32])))).session();
    }

    /** Acquires a lock, or joins its queue. */
    Reply acquire(long session, String lock) {
        return reply(new Command.AcquireLock(Request.unremembered(session), "default/" + lock, "owner",
                LockMode.EXCLUSIVE, 1, true));
    }

    private Reply reply(Command command) {
        return ((Answer.Replied) member().submit(command, PATIENCE).join()).reply();
    }

    /** The folder of a claim's volume. */
    Path volume(PersistentVolumeClaim claim) {
        return folder.resolve(uid(claim));
    }

    /** The revision of each member. */
    List<Long> revisions() {
        return members.values().stream().map(node -> node.status().revision()).toList();
    }

    private Coordinator member() {
        return members.values().iterator().next().coordinator();
    }

    @Override
    public void close() {
        members.values().forEach(Node::close);
    }
}
