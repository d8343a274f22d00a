package dev.synod.node.leader;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What the downward API shows of this pod. Only users who may change the pod can change it, whereas every pod
 * can reach the agent's probe port.
 *
 * @param isCandidate whether it has the label {@code synod.dev/candidate}, which a debug copy lacks
 * @param handover the annotation {@code synod.dev/handover}; each new value asks a leader to hand over
 * @param isReady whether it lacks the annotation {@code synod.dev/not-ready}
 * @param isLeader whether it has the label {@code synod.dev/leader}
 */
record PodFiles(boolean isCandidate, String handover, boolean isReady, boolean isLeader) {
    /** @param folder null for an agent without these files, which always campaigns */
    static PodFiles read(@Nullable Path folder) throws IOException {
        if (folder == null) {
            return new PodFiles(true, "", true, false);
        }
        return new PodFiles(!Files.readString(folder.resolve("candidate")).isBlank(),
                Files.readString(folder.resolve("handover")),
                !isSet(folder.resolve("not-ready")), isSet(folder.resolve("leader")));
    }

    /** Manifests of earlier releases lack these files. */
    private static boolean isSet(Path file) throws IOException {
        return Files.exists(file) && !Files.readString(file).isBlank();
    }
}
