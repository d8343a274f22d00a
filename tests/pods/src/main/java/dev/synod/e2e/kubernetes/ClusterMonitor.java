package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.HTTPGetAction;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;

/**
 * Observes a cluster as long as it exists. The operator must follow the rule for deleting voters
 * ({@link OneAtATime}), no volume may be deleted unexpectedly, and each member must start before its
 * application and end after it ({@link Sidecars}). A scenario announces its own deletions.
 */
final class ClusterMonitor implements AutoCloseable {
    private static final int PROBE_MILLIS = 1_000;

    private final OneAtATime rule;
    private final Sidecars sidecars = new Sidecars();
    private final Set<String> announcedClaims = new ConcurrentSkipListSet<>();
    private final List<String> found = new ArrayList<>();
    private final SharedIndexInformer<Pod> pods;
    private final SharedIndexInformer<PersistentVolumeClaim> claims;

    /** @param seen receives each pod of the cluster after each change, including its last state */
    ClusterMonitor(KubernetesClient client, String namespace, String cluster, int voters,
            Consumer<Pod> seen) {
        rule = new OneAtATime(cluster, voters, this::saysThatItServes);
        pods = client.pods().inNamespace(namespace).withLabel("synod.dev/cluster", cluster)
                .inform(new Changes<>(pod -> {
                    seen.accept(pod);
                    podChanged(pod);
                }, pod -> {
                    seen.accept(pod);
                    podGone(pod);
                }));
        claims = client.persistentVolumeClaims().inNamespace(namespace)
                .withLabel("synod.dev/cluster", cluster)
                .inform(new Changes<>(this::claimChanged, this::claimChanged));
    }

    /** Sets the desired number of voters. Pods with higher numbers may be deleted. */
    synchronized void voters(int asked) {
        rule.voters(asked);
    }

    /**
     * Reports that the cluster has reached its spec, with this number of voters. From now on no volume may be
     * deleted.
     */
    synchronized void settled(int asked) {
        voters(asked);
        announcedClaims.clear();
    }

    /** Announces that the scenario deletes the pod with this UID, or has just deleted it. */
    synchronized void announcePod(String uid) {
        rule.announce(uid);
    }

    /** Withdraws the announcement. */
    synchronized void withdrawPod(String uid) {
        rule.withdraw(uid);
    }

    /** Announces a recovery from a lost quorum: pods may be recreated until no voter is away. */
    synchronized void announceRecovery() {
        rule.recovers();
    }

    /** Announces that this claim will be deleted. */
    void announceClaim(String claim) {
        announcedClaims.add(claim);
    }

    /** The errors since the last call; empty if there were none. */
    synchronized List<String> found() {
        List<String> all = new ArrayList<>(found);
        found.clear();
        all.addAll(rule.found());
        all.addAll(sidecars.found());
        return all;
    }

    /** The pods of voters that the operator has deleted so far, in order. */
    synchronized List<String> takenDown() {
        return rule.takenDown();
    }

    /** The number of pods whose containers were observed to start and to end. */
    synchronized Sidecars.Seen sidecars() {
        return sidecars.seen();
    }

    private synchronized void podChanged(Pod pod) {
        sidecars.seen(pod);
        if (pod.getMetadata().getDeletionTimestamp() != null) {
            podGone(pod);
        } else {
            rule.there(pod.getMetadata().getName(), pod.getMetadata().getUid(), memberHasStarted(pod),
                    System.nanoTime());
        }
    }

    /**
     * Whether the member is ready, according to its startup probe. The readiness of the pod also includes the
     * application, for which the operator does not wait.
     */
    private static boolean memberHasStarted(Pod pod) {
        return PodView.status(pod, ClusterUnderTest.SIDECAR)
                .filter(status -> Boolean.TRUE.equals(status.getStarted())).isPresent();
    }

    /** Calls the same probe as the kubelet, which reports the result to the API server later. */
    private boolean saysThatItServes(String name) {
        return pods.getStore().list().stream()
                .filter(pod -> pod.getMetadata().getName().equals(name)
                        && pod.getMetadata().getDeletionTimestamp() == null
                        && pod.getStatus() != null && pod.getStatus().getPodIP() != null)
                .findAny().filter(ClusterMonitor::answersItsProbe).isPresent();
    }

    private static boolean answersItsProbe(Pod pod) {
        HTTPGetAction probe =
                PodView.container(pod, ClusterUnderTest.SIDECAR).getStartupProbe().getHttpGet();
        String base = "http://" + pod.getStatus().getPodIP() + ":" + probe.getPort().getIntVal();
        try {
            URLConnection ready = URI.create(base + "/healthz/ready").toURL().openConnection();
            ready.setConnectTimeout(PROBE_MILLIS);
            ready.setReadTimeout(PROBE_MILLIS);
            return ((HttpURLConnection) ready).getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException e) {
            return false;
        }
    }

    private synchronized void podGone(Pod pod) {
        sidecars.seen(pod);
        rule.gone(pod.getMetadata().getName(), pod.getMetadata().getUid(), System.nanoTime());
    }

    private synchronized void claimChanged(PersistentVolumeClaim claim) {
        String name = claim.getMetadata().getName();
        boolean goes = claim.getMetadata().getDeletionTimestamp() != null;
        boolean announced = announcedClaims.contains(name) || !rule.isVoter(name.replaceFirst("^synod-", ""));
        if (goes && !announced) {
            found.add("the claim " + name + " was deleted unexpectedly");
        }
    }

    @Override
    public void close() {
        pods.close();
        claims.close();
    }
}
