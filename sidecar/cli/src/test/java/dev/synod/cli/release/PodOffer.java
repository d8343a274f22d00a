package dev.synod.cli.release;

import static dev.synod.cli.release.FileOffer.at;
import static dev.synod.cli.release.FileOffer.list;
import static dev.synod.cli.release.FileOffer.map;

import dev.synod.spec.inject.Agent;
import dev.synod.spec.inject.AgentPod;
import dev.synod.spec.inject.InjectionException;
import dev.synod.spec.inject.LeaderInjection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The annotations that pods may have, and the labels and named ports that they get. */
final class PodOffer {
    /** Has all annotations, and all settings of a job. None has its default value. */
    private static final String POD = """
            kind: Pod
            metadata:
              annotations:
                synod.dev/wait: none
                synod.dev/start-after: first
                synod.dev/agent-cpu-request: 123m
                synod.dev/agent-cpu-limit: 789m
                synod.dev/agent-memory-request: 123Mi
                synod.dev/agent-memory-limit: 789Mi
                synod.dev/agent-seccomp: inherit
                synod.dev/election: web
                synod.dev/election-namespace: shop
                synod.dev/leader-port: 81,82,83,84,85,86,87,88
                synod.dev/leader-check: /up
                synod.dev/leader-ttl: 17s
                synod.dev/leader-route: "true"
                synod.dev/leader-drain: 7s
                synod.dev/leader-protocol: opaque
                synod.dev/leader-connections: "99"
                synod.dev/jobs: >-
                  report schedule="0 3 * * *" port=8080 path=/run check=/up zone=Europe/Berlin catch-up=1h30m
                  attempts=2 retries=3 time-limit=90s finish-within=10s signal=none method=PUT
                  header="Token: ${secret:jobs/token}" replica=leader
            spec:
              initContainers: [{name: first}]
              containers: [{name: app}]
            """;
    private static final Agent AGENT = new Agent(new Agent.Binding("shared"), "sidecar:1",
            Agent.Ports.DEFAULT, "", Agent.Resources.NONE, List.of());
    private static final Set<String> INTERNAL_LABELS = Set.of("synod.dev/owner-uid");

    private final Offer offer;
    private final Path tree;

    PodOffer(Offer offer, Path tree) {
        this.offer = offer;
        this.tree = tree;
    }

    void read() throws IOException, InjectionException {
        offer.has("pod label " + AgentPod.INJECT, "asks for an agent");
        offer.has("pod label " + LeaderInjection.LEADER, "marks the leader");
        offer.has("pod annotation " + LeaderInjection.HANDOVER, "asks for a handover");
        annotations(POD);
        annotations(POD.replace("wait: none", "wait: readiness"));
        // The tests of the operator compare these files with the objects that it creates.
        for (String name : List.of("dedicated", "backup", "recovery")) {
            Path file = tree.resolve("operator/src/test/resources/golden/" + name + ".yaml");
            pods("pod of the operator, " + name, load(Files.readString(file)));
        }
    }

    private void annotations(String manifest) throws InjectionException {
        Map<?, ?> pod = map(load(manifest));
        AgentPod.in(pod).orElseThrow().inject(AGENT);
        pods("pod with an agent", pod);
        metadata(pod, "annotations").forEach((name, value) -> {
            if (differsWithout(String.valueOf(name), manifest, pod)) {
                // One fact for each setting of a job, so that a new setting changes none.
                for (String part : String.valueOf(value).split(" (?=[a-z-]+=)", -1)) {
                    offer.has("pod annotation " + name, "has an effect with " + part);
                }
            }
        });
    }

    private static boolean differsWithout(String annotation, String manifest, Map<?, ?> injected) {
        Map<?, ?> pod = map(load(manifest));
        metadata(pod, "annotations").remove(annotation);
        try {
            AgentPod.in(pod).orElseThrow().inject(AGENT);
            return !at(pod, "spec").equals(at(injected, "spec"));
        } catch (InjectionException e) {
            return true; // other annotations need it
        }
    }

    /** Adds the labels and ports of all pods and pod templates in an object, at any depth. */
    private void pods(String subject, Object object) {
        list(object).forEach(below -> pods(subject, below));
        map(object).values().forEach(below -> pods(subject, below));
        if (map(at(map(object), "spec")).containsKey("containers")) {
            metadata(map(object), "labels").forEach((name, value) -> {
                String label = String.valueOf(name);
                if (label.startsWith("synod.dev/") && !INTERNAL_LABELS.contains(label)) {
                    offer.has(subject, "label " + label + " = " + value);
                }
            });
        }
        if (map(object).containsKey("containerPort")) {
            offer.has(subject, "port " + at(map(object), "name"));
        }
    }

    private static Map<?, ?> metadata(Map<?, ?> pod, String field) {
        return map(at(map(at(pod, "metadata")), field));
    }

    private static Object load(String yaml) {
        return new Load(LoadSettings.builder().build()).loadFromString(yaml);
    }
}
