package dev.synod.operator.observe;

/** A reason why a member's pod does not work, and what a person can do. */
enum PodProblem {
    // spotless:off
    QUOTA("the namespace's quota is used up",
            "raise the ResourceQuota, or request less"),
    NOT_CREATED("Kubernetes refuses to create the pod",
            "change the policy or limit that refuses it, or change spec"),
    NO_SCHEDULER("no scheduler has processed the pod",
            "correct schedulerName in spec.template, or start that scheduler"),
    SCHEDULING_GATE("a scheduling gate holds the pod back",
            "the component that set the gate has to remove it"),
    NO_NODE("no node has enough resources for the pod and may run it",
            "add nodes or free resources on them, or change spec.scheduling or the requested resources"),
    VOLUME_ELSEWHERE("the pod can run only where its volume is, and no node there accepts it",
            """
            restore that node or zone, free resources there, or relax spec.scheduling; if it is lost and the \
            cluster is available or new, replace the member by deleting its claim and its pod"""),
    NODE_GONE("the node with the pod's volume was deleted",
            """
            restore it; or add a node, and use kubectl synod replace or spec.storage.replaceLostAfter, which \
            wait until all other members are healthy"""),
    EARLIER_RULE("running pods still have an earlier anti-affinity, which keeps the pod off their nodes",
            """
            add a node; or delete one of these pods, but not its claim, which stops the service until it is \
            back if the quorum needs it"""),
    NO_VOLUME("the pod's volume claim has no volume yet",
            "if this does not end, create its storage class or repair the provisioner"),
    VOLUME_LOST("the volume behind the pod's claim is gone",
            """
            restore the volume; or, if the cluster is available, replace the member by deleting its claim \
            and its pod"""),
    VOLUME_NOT_MOUNTED("a volume of the pod cannot be attached or mounted",
            "create the missing Secret or ConfigMap; a disk must not be attached to another node"),
    IMAGE("an image cannot be pulled",
            "correct the image, or add the Secret for its registry to spec.pods.imagePullSecrets"),
    NOT_STARTED("a container cannot be started",
            "create the missing Secret or ConfigMap, or correct the container in spec.template"),
    ENDED("a container has ended and is started again",
            "see its log: kubectl logs POD -c CONTAINER --previous"),
    INIT_CONTAINER("an init container has not ended, and the rest of the pod waits for it",
            "check its log"),
    MESH_PROBE("the sidecar's startup probe is redirected to a proxy that starts only after the sidecar",
            "set the annotation sidecar.istio.io/nativeSidecar: \"true\" in spec.pods.annotations"),
    REJECTED("the node has rejected or evicted the pod",
            "another pod replaces it; if this continues, the node lacks the resource that the message names"),
    NODE_AWAY("the pod's node does not respond",
            "restore the node; if it is permanently lost, delete it from Kubernetes"),
    NOT_ENDING("the pod should have ended, but its node has not confirmed that",
            "restore the node; if it is permanently lost, delete it from Kubernetes"),
    FINALIZER("the pod is deleted, but a finalizer keeps it",
            "repair the controller that set it, or remove it from metadata.finalizers of the pod"),
    SILENT("the member's container runs, but does not respond to the operator",
            "check its log, and check that no NetworkPolicy blocks the connection"),
    VOLUME_NOT_GROWN("the volume does not grow",
            "check the events of its claim"),
    OTHER("the pod does not start",
            "check its events");
    // spotless:on

    private final String problem;
    private final String remedy;

    PodProblem(String problem, String remedy) {
        this.problem = problem;
        this.remedy = remedy;
    }

    /** The problem without its solution, as quoted on the troubleshooting page. */
    String problem() {
        return problem;
    }

    /** The text for a message: the problem, the details from Kubernetes, and what to do. */
    String text(String detail) {
        return problem + (detail.isEmpty() ? "" : " (" + detail + ")") + ": " + remedy;
    }
}
