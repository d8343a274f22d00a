package dev.synod.operator.model;

import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names of a cluster's objects. Names are keys: a place is found by its number, and never by its position in
 * a sorted list (etcd-operator#443).
 *
 * @param cluster name of the cluster
 * @param namespace the namespace of the cluster
 */
public record Names(String cluster, String namespace) {
    /** Name of the volume in a pod, and prefix of the claims' names. */
    static final String VOLUME = "synod";

    /** Name of the volume with the key of encrypted volumes, in a pod that has such a key. */
    public static final String KEY_VOLUME = "synod-volume-key";

    private static final Pattern ORDINAL = Pattern.compile("0|[1-9][0-9]{0,4}");

    /** The names for a cluster's object. */
    public static Names of(CoordinationCluster cluster) {
        return new Names(cluster.getMetadata().getName(), cluster.getMetadata().getNamespace());
    }

    /** The StatefulSet of a set of pods. */
    public String set(PodSet set) {
        return set == PodSet.VOTERS ? cluster : cluster + "-observers";
    }

    /** The headless Service through which members and agents find members. */
    public String peers() {
        return cluster + "-peers";
    }

    /** The ConfigMap with the bootstrap record. */
    public String bootstrap() {
        return cluster + "-bootstrap";
    }

    /**
     * The CertificateRequest for the certificate of one member. Other requests have the name of their Secret.
     */
    public String request(UUID member) {
        return cluster + "-member-" + member;
    }

    /** The Secret with the authority's certificate and key. */
    public String authority() {
        return cluster + "-ca";
    }

    /** The Secret with the members' certificate. */
    public String memberTls() {
        return cluster + "-member-tls";
    }

    /** The Secret with the certificate that the operator presents to members. */
    public String operatorTls() {
        return cluster + "-operator-tls";
    }

    /** The Secret with the certificate of agents. */
    public String client() {
        return cluster + "-client";
    }

    /** The Secret with the certificate of agents that have their own name. */
    public String client(String agent) {
        return client() + "-" + agent;
    }

    /**
     * The Secret with the certificate of agents in another namespace. No other name has a dot, so no other
     * Secret of any cluster has this name.
     */
    public String clientIn(String other) {
        return client() + "." + other;
    }

    /** The Secret with the token that containers in a member's pod present. */
    public String token() {
        return cluster + "-token";
    }

    /** The Secret with a token for each container of the template, if clients have separate rights. */
    public String containerTokens() {
        return cluster + "-container-tokens";
    }

    /** The ConfigMap with the rights of clients. */
    public String access() {
        return cluster + "-access";
    }

    /** The ConfigMap with the Synod namespace for agents, to which synodctl inject refers. */
    public String synodNamespace() {
        return cluster + "-synod-namespace";
    }

    /** The ConfigMap with the Synod namespace of each team. */
    public String teams() {
        return cluster + "-synod-teams";
    }

    /** An object in a dry run, which is never stored. */
    public String dryRun() {
        return cluster + "-synod-dry-run";
    }

    /** The CronJob for backups. */
    public String backup() {
        return cluster + "-backup";
    }

    /** The Job of a requested backup. */
    public String backupNow() {
        return backup() + "-now";
    }

    /** The Job of a recovery or a restore. */
    public String recovery() {
        return cluster + "-recovery";
    }

    /** The pod of a place. */
    public String pod(Slot slot) {
        return set(slot.set()) + "-" + slot.ordinal();
    }

    /** The claim of a place. */
    public String claim(Slot slot) {
        return VOLUME + "-" + pod(slot);
    }

    /** The address at which peers reach the member in a place. It stays the same for every member there. */
    public String address(Slot slot, int port) {
        return pod(slot) + "." + peers() + "." + namespace + ".svc:" + port;
    }

    /** The address of all members, for agents in any namespace. */
    public String members(int port) {
        return peers() + "." + namespace + ".svc:" + port;
    }

    /** The place of a pod; null if the pod does not belong to this cluster. */
    public @Nullable Slot slotOfPod(String pod) {
        Slot observer = slot(PodSet.OBSERVERS, pod);
        return observer == null ? slot(PodSet.VOTERS, pod) : observer;
    }

    /** Whether this is the name of a member's pod. */
    public boolean isPod(String name) {
        return slotOfPod(name) != null;
    }

    /** The place of a claim; null if the claim does not belong to this cluster. */
    public @Nullable Slot slotOfClaim(String claim) {
        return claim.startsWith(VOLUME + "-") ? slotOfPod(claim.substring(VOLUME.length() + 1)) : null;
    }

    /** The place to which an address belongs; null if it does not belong to this cluster. */
    public @Nullable Slot slotOfAddress(String address) {
        Matcher parts = Pattern.compile("([^.:]+)\\.([^.:]+)(\\..*)?").matcher(address);
        return parts.matches() && parts.group(2).equals(peers()) ? slotOfPod(parts.group(1)) : null;
    }

    private @Nullable Slot slot(PodSet set, String pod) {
        String prefix = set(set) + "-";
        if (!pod.startsWith(prefix) || !ORDINAL.matcher(pod.substring(prefix.length())).matches()) {
            return null;
        }
        return new Slot(set, Integer.parseInt(pod.substring(prefix.length())));
    }
}
