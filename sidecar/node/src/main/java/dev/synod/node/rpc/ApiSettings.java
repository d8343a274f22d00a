package dev.synod.node.rpc;

import dev.synod.node.access.Access;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the native API.
 *
 * @param clusterName name of the cluster in the status; free text
 * @param memberName name of this process in the status; free text
 * @param access the clients and their rights
 * @param unaryTimeout timeout of a unary call without a deadline; 5 s by default
 * @param limits limits of connections and calls
 * @param runsEarlierTimes whether a new job may run a planned time from before the creation of the cluster
 */
public record ApiSettings(
        String clusterName,
        String memberName,
        Access access,
        Duration unaryTimeout,
        CallLimits limits,
        boolean runsEarlierTimes) {
    /** Maximum size of a request in bytes: 1.5 MiB, which is enough for a value of 1 MiB. */
    public static final int REQUEST_BYTES_MAX = 3 << 19;

    /**
     * The default settings without access rules.
     *
     * @param tokenFile file with the token that every call must send as {@code authorization: Bearer}; null
     *     if no token is required
     * @throws IllegalArgumentException if the file contains no token
     */
    public static ApiSettings of(String clusterName, String memberName, @Nullable Path tokenFile) {
        return withAccess(clusterName, memberName, Access.toAll(tokenFile));
    }

    /** The default settings with these access rules. */
    public static ApiSettings withAccess(String clusterName, String memberName, Access access) {
        return new ApiSettings(clusterName, memberName, access, Duration.ofSeconds(5), CallLimits.DEFAULT,
                false);
    }

    /** These settings with other limits. */
    public ApiSettings with(CallLimits other) {
        return new ApiSettings(clusterName, memberName, access, unaryTimeout, other, runsEarlierTimes);
    }

    /** These settings with another {@link #runsEarlierTimes}. */
    public ApiSettings runningEarlierTimes(boolean runs) {
        return new ApiSettings(clusterName, memberName, access, unaryTimeout, limits, runs);
    }
}
