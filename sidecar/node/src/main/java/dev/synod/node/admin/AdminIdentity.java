package dev.synod.node.admin;

import java.time.Duration;

/**
 * Data about the process that the member itself does not have.
 *
 * @param clusterName name of the cluster, free text
 * @param memberName name of the member, free text
 * @param version version of the program
 * @param startedNanos start time, as {@link System#nanoTime}
 * @param volumeKeyId id of the key that encrypts the volume; empty if there is none
 */
public record AdminIdentity(String clusterName, String memberName, String version, long startedNanos,
        String volumeKeyId) {
    Duration uptime() {
        return Duration.ofNanos(System.nanoTime() - startedNanos);
    }
}
