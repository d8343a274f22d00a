package dev.synod.operator.observe;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Jobs that back up a cluster.
 *
 * @param scheduledSince when the CronJob was created; null if there is none
 * @param runs the Jobs that still exist, scheduled or requested
 * @param request the value of the annotation that requests a backup; empty if there is none
 * @param requested the Job for that value; null if there is none
 * @param stopped whether the members are stopped for a hibernation
 * @param problem why the objects could not be read or written; empty if they could
 */
public record ObservedBackups(
        @Nullable Instant scheduledSince, List<JobRun> runs, String request, @Nullable JobRun requested,
        boolean stopped, String problem) {
    /** Nothing is known, except for the problem, if there is one. */
    public static ObservedBackups unknown(String request, String problem) {
        return new ObservedBackups(null, List.of(), request, null, false, problem);
    }
}
