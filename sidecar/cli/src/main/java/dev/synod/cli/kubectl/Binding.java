package dev.synod.cli.kubectl;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.util.List;

/**
 * A CoordinationBinding, as it was at one moment. Its agents have the rights of its team.
 *
 * @param kubectl runs in the namespace of the binding
 * @param alike the names of all selected bindings of that namespace that use the same cluster
 */
record Binding(Kubectl kubectl, Json object, List<String> alike) implements Sidecars {
    static final String KIND = "coordinationbindings.synod.dev";

    String cluster() {
        return object.text("spec", "cluster", "name");
    }

    String clusterNamespace() {
        return object.text("spec", "cluster", "namespace");
    }

    @Override
    public String namespace() {
        return object.text("metadata", "namespace");
    }

    Json status() {
        return object.at("status");
    }

    Json condition(String type) {
        return Json.find(status().list("conditions"), type, "type");
    }

    boolean isReady() {
        return condition("Ready").text("status").equals("True");
    }

    /** Empty unless the binding is ready. */
    String synodNamespace() {
        return status().text("agent", "synodNamespace");
    }

    @Override
    public List<String> candidates(String avoided) {
        TeamAgents agents = TeamAgents.list(kubectl, null).of(alike).staying();
        if (agents.pods().isEmpty()) {
            throw withoutAgents();
        }
        List<String> found = agents.forOverviews(avoided);
        if (found.isEmpty()) {
            throw new CommandException(ExitStatus.UNAVAILABLE, """
                    this command could end an agent whose memory limit is below 192Mi; raise \
                    synod.dev/agent-memory-limit of one workload, or see kubectl synod status""");
        }
        return found;
    }

    CommandException withoutAgents() {
        return new CommandException(ExitStatus.UNAVAILABLE, """
                %s, which you can reach only through an agent, but none is running; start a pod with the \
                label synod.dev/inject=%s, or see kubectl synod status""".formatted(this, object.name()));
    }

    @Override
    public String toString() {
        return "the binding %s/%s uses the cluster %s/%s".formatted(namespace(), object.name(),
                clusterNamespace(), cluster());
    }
}
