/**
 * The rules of jobs: when a run is due, and how exactly one client gets it. The stream {@code Hold} of the
 * sidecar and the simulator run them.
 *
 * <p>In: the settings of a job, pings, outcomes, and the results of calls. Out: calls, and starts of runs.
 *
 * <p>It is deterministic: clocks, timers and calls come through {@link dev.synod.claim.ClaimSession} and
 * {@link dev.synod.job.JobOwner}. Planned times are seconds since 1970.
 */
@NullMarked
package dev.synod.job;

import org.jspecify.annotations.NullMarked;
