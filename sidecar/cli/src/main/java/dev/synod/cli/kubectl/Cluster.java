package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.util.Comparator;
import java.util.List;

/**
 * A CoordinationCluster, as it was at one moment.
 *
 * @param kubectl runs in the namespace of the cluster
 */
record Cluster(Kubectl kubectl, Json object) implements Sidecars {
    static final String KIND = "coordinationclusters.synod.dev";
    /** The name of the sidecar's container. */
    static final String SIDECAR = "synod";

    private static final int CANDIDATES_MAX = 3;

    /** Reads the cluster again. */
    Cluster current() {
        return new Cluster(kubectl, Json.parse(kubectl.text("get", KIND, name(), "--output=json")));
    }

    String name() {
        return object.name();
    }

    @Override
    public String namespace() {
        return object.text("metadata", "namespace");
    }

    Json status() {
        return object.at("status");
    }

    List<Json> members() {
        return status().list("members");
    }

    /** The leader's pod comes first only if no other member is as healthy. */
    List<String> bestMembers(String avoided) {
        String leader = status().text("leader");
        return members().stream()
                .sorted(Comparator.comparing((Json member) -> !member.text("health").equals("Healthy"))
                        .thenComparing(member -> member.text("name").equals(avoided))
                        .thenComparing(member -> member.text("name").equals(leader)))
                .limit(CANDIDATES_MAX).map(member -> member.text("name")).toList();
    }

    @Override
    public List<String> candidates(String avoided) {
        List<String> found = current().bestMembers(avoided);
        if (found.isEmpty()) {
            throw withoutMembers();
        }
        return found;
    }

    CommandException withoutMembers() {
        return new CommandException(ExitStatus.UNAVAILABLE,
                "the cluster %s has no members; see kubectl synod status".formatted(this));
    }

    Json condition(String type) {
        return Json.find(status().list("conditions"), type, "type");
    }

    boolean is(String condition) {
        return condition(condition).text("status").equals("True");
    }

    /** Whether the condition Ready is true for the current spec. */
    boolean isReady() {
        return is("Ready")
                && status().text("observedGeneration").equals(object.text("metadata", "generation"));
    }

    boolean hasBackups() {
        return !object.at("spec", "backup").equals(Json.NONE);
    }

    String annotation(String name) {
        return object.text("metadata", "annotations", name);
    }

    void annotate(String name, String value) {
        kubectl.text("annotate", KIND, name(), name + "=" + value, "--overwrite");
    }

    /** Selects the objects that the operator created for this cluster. */
    String selector() {
        return "--selector=synod.dev/cluster=" + name();
    }

    /** The pods of the members. */
    List<Json> pods() {
        return kubectl.list("pods", selector() + ",synod.dev/set");
    }

    /** The status of the sidecar in a pod. Beside an application, it is an init container. */
    static Json sidecarOf(Json pod) {
        Json alone = Json.find(pod.list("status", "containerStatuses"), SIDECAR, "name");
        return alone.equals(Json.NONE)
                ? Json.find(pod.list("status", "initContainerStatuses"), SIDECAR, "name")
                : alone;
    }

    @Override
    public String toString() {
        return namespace() + "/" + name();
    }
}
