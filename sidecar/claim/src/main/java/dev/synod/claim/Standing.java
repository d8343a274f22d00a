package dev.synod.claim;

/** Which work a pod gets. Records of replicas store the position of a constant. */
public enum Standing {
    /** It gets its share. A process outside Kubernetes always has this standing. */
    READY,
    /** It keeps what it has, and starts only the work that no ready pod takes. */
    NOT_READY,
    /** It is not ready, but may become ready by working. It gets one shard, or one run of a job. */
    ON_TRIAL,
    /** It is a copy, as from {@code kubectl debug}, or has left its workload. It gets no work. */
    COPY
}
