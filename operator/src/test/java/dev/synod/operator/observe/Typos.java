package dev.synod.operator.observe;

import java.util.List;

/** Manifests with mistakes in the keys of Synod, and the warnings that they must get. */
public final class Typos {
    private static final String LABELS = "the labels of the pod template (spec.template.metadata)";
    private static final String ANNOTATIONS = "the annotations of the pod template (spec.template.metadata)";
    private static final String MOVE = " has no effect here; move it to ";
    private static final String NO_AGENT = " has no effect without synod.dev/inject in ";
    private static final String INJECT = "synod.dev/inject: minimal";
    private static final String JOBS = "synod.dev/jobs: a schedule=@daily port=80 path=/";
    private static final String ELECTION = "synod.dev/election: web";
    private static final String CONTAINERS =
            "containers: [{name: app, image: app, resources: {requests: {cpu: 100m}}}]";

    private Typos() {}

    /** A manifest, and all its warnings in their order. */
    public record Typo(String manifest, List<String> warnings) {}

    private static Typo typo(String manifest, String... warnings) {
        return new Typo(manifest, List.of(warnings));
    }

    /** The mistakes, and some correct manifests that look similar. */
    public static List<Typo> all(String namespace) {
        return List.of(
                typo(pods(INJECT, JOBS)),
                typo(workload("Deployment", "labels: {%s}, annotations: {%s}".formatted(INJECT, JOBS), INJECT,
                        JOBS)),
                typo(pods("synod.dev/backup: minimal", "")),
                typo(pods("", INJECT + ", " + JOBS), "the annotation synod.dev/inject" + MOVE + LABELS,
                        "the annotation synod.dev/jobs" + NO_AGENT + LABELS),
                typo(pods("", JOBS), "the annotation synod.dev/jobs" + NO_AGENT + LABELS),
                typo(pods(INJECT + ", " + ELECTION, ""), "the label synod.dev/election" + MOVE + ANNOTATIONS),
                typo(pods("synod.io/inject: minimal", JOBS),
                        unknown("label synod.io/inject", "inject", LABELS),
                        "the annotation synod.dev/jobs" + NO_AGENT + LABELS),
                typo(pods("sidecar.synod.dev/inject: minimal", ""),
                        unknown("label sidecar.synod.dev/inject", "inject", LABELS)),
                typo(pods("synod.dev/injcet: minimal", ""),
                        unknown("label synod.dev/injcet", "inject", LABELS)),
                typo(pods(INJECT, "synod.dev/wiat: none"),
                        unknown("annotation synod.dev/wiat", "wait", ANNOTATIONS)),
                typo(pods(INJECT, "Synod.dev/Election: web"),
                        unknown("annotation Synod.dev/Election", "election", ANNOTATIONS)),
                typo(pods(INJECT, "synod.dev/job: a"),
                        unknown("annotation synod.dev/job", "jobs", ANNOTATIONS)),
                typo(pods(INJECT, ELECTION + ", synod.dev/leader_port: '80'"),
                        unknown("annotation synod.dev/leader_port", "leader-port", ANNOTATIONS)),
                typo(pods(INJECT, "synod.dev/schedule: daily"), """
                        the annotation synod.dev/schedule is unknown; see \
                        docs/operate/labels-and-annotations.md"""),
                typo(pods("synod.dev/cluster: minimal", ""), """
                        the label synod.dev/cluster is only for members; to ask for an agent, use the label \
                        synod.dev/inject"""),
                typo(pods(INJECT, "synod.dev/paused: 'true'"),
                        "the annotation synod.dev/paused" + MOVE
                                + "the annotations of a CoordinationCluster"),
                typo(workload("Deployment", "labels: {" + INJECT + "}", "", ""),
                        "the label synod.dev/inject" + MOVE + LABELS),
                typo(workload("Deployment", "annotations: {" + JOBS + "}", INJECT, ""),
                        "the annotation synod.dev/jobs" + MOVE + ANNOTATIONS),
                typo(workload("StatefulSet", "annotations: {" + ELECTION + "}", INJECT, ""),
                        "the annotation synod.dev/election" + MOVE + ANNOTATIONS),
                typo(workload("DaemonSet", "annotations: {" + ELECTION + "}", INJECT, ELECTION + "2"),
                        "the annotation synod.dev/election" + MOVE + ANNOTATIONS),
                typo(workload("ReplicaSet", "labels: {synod.dev/leader: 'true'}", "", ""),
                        "the label synod.dev/leader has no effect here; only Synod sets it, so remove it"),
                typo(object("batch/v1", "Job", "annotations: {" + INJECT + "}",
                        "template: {spec: {restartPolicy: Never, " + CONTAINERS + "}}"),
                        "the annotation synod.dev/inject" + MOVE + LABELS),
                typo(object("batch/v1", "CronJob", "",
                        """
                                schedule: '@daily', jobTemplate: {metadata: {labels: {%s}}, \
                                spec: {template: {spec: {restartPolicy: Never, %s}}}}""".formatted(INJECT,
                                CONTAINERS)),
                        "the label synod.dev/inject" + MOVE + LABELS.replace("(", "(spec.jobTemplate.")),
                typo(object("v1", "Pod", "annotations: {" + INJECT + "}", CONTAINERS),
                        "the annotation synod.dev/inject" + MOVE + "the labels of the pod"),
                typo(object("v1", "Pod", "labels: {" + INJECT + "}, annotations: {synod.dev/wiat: none}",
                        CONTAINERS),
                        unknown("annotation synod.dev/wiat", "wait", "the annotations of the pod")),
                typo(object("v1", "Namespace", "labels: {" + INJECT + "}", "").replace("typo", namespace),
                        "the label synod.dev/inject" + MOVE + "the labels of the pod template of a workload"),
                typo(cluster("annotations: {synod.dev/paused: 'true'}")),
                typo(cluster("annotations: {synod.dev/pause: 'true'}"), unknown("annotation synod.dev/pause",
                        "paused", "the annotations of a CoordinationCluster")),
                typo(cluster("labels: {synod.dev/paused: 'true'}"),
                        "the label synod.dev/paused" + MOVE + "the annotations of a CoordinationCluster"));
    }

    private static String unknown(String key, String meant, String place) {
        return "the %s is unknown; did you mean synod.dev/%s in %s?".formatted(key, meant, place);
    }

    private static String cluster(String metadata) {
        return object("synod.dev/v1alpha1", "CoordinationCluster", metadata, "");
    }

    private static String pods(String labels, String annotations) {
        return workload("Deployment", "", labels, annotations);
    }

    private static String workload(String kind, String metadata, String labels, String annotations) {
        return object("apps/v1", kind, metadata, """
                selector: {matchLabels: {app: a}}, \
                template: {metadata: {labels: {app: a, %s}, annotations: {%s}}, spec: {%s}}"""
                .formatted(labels, annotations, CONTAINERS));
    }

    private static String object(String version, String kind, String metadata, String spec) {
        return "apiVersion: %s\nkind: %s\nmetadata: {name: typo, %s}\nspec: {%s}"
                .formatted(version, kind, metadata, spec);
    }
}
