package dev.synod.crd;

/** Annotations with which a person requests something from the operator. */
public final class Annotations {
    /** {@code true}: the operator only renews certificates, keeps volumes, and removes allowed namespaces. */
    public static final String PAUSED = "synod.dev/paused";
    /** Any new value, such as a time: every pod restarts once, one after the other. */
    public static final String RESTART = "synod.dev/restart";
    /**
     * UUID of a member: its place gets an empty volume and a new identity. This is done when no member has
     * that UUID any more.
     */
    public static final String REPLACE_MEMBER = "synod.dev/replace-member";
    /**
     * UUID of a member: a new cluster is created from its volume, after the quorum was permanently lost. The
     * operator never does that without this annotation.
     */
    public static final String RECOVER_FROM = "synod.dev/recover-from";
    /**
     * Any new text, such as a date: the cluster's authority and all its certificates are replaced once. This
     * is done when the Secret of the authority contains the text.
     */
    public static final String RENEW_CERTIFICATES = "synod.dev/renew-certificates";
    /**
     * Any new text, such as a time: one backup is taken now. This is done when {@code status.backup.request}
     * has the text and has ended.
     */
    public static final String BACKUP_NOW = "synod.dev/backup-now";

    private Annotations() {}
}
