package dev.synod.operator.status;

import dev.synod.crd.Backup;
import dev.synod.crd.BackupStatus;
import dev.synod.crd.BackupStatus.Request;
import dev.synod.crd.BackupStatus.State;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.observe.JobRun;
import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.observe.ObservedBackups;
import dev.synod.operator.plan.Observed.JobState;
import dev.synod.spec.schema.Durations;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports the backups. Kubernetes deletes old Jobs, so the last success is also taken from the status. */
final class BackupReport {
    static final String TYPE = "BackupFresh";
    private static final String FAILED = "BackupFailed";
    /** Kubernetes starts a missed backup when the cluster has woken, and its Job may take this long. */
    private static final Duration CATCHES_UP = Duration.ofHours(1);

    private final ObservedBackups observed;
    private final BackupStatus before;

    BackupReport(ObservedBackups observed, @Nullable BackupStatus before) {
        this.observed = observed;
        this.before = before == null ? new BackupStatus(null, null, null, null) : before;
    }

    BackupStatus status() {
        return newest(JobState.SUCCEEDED).filter(run -> isAfterSuccess(run, before))
                .map(run -> new BackupStatus(run.ended().toString(),
                        run.message().isEmpty() ? null : run.message(),
                        run.warning().isEmpty() ? null : run.warning(), request()))
                .orElseGet(() -> new BackupStatus(before.lastSuccessTime(), before.lastName(),
                        before.lastWarning(), request()));
    }

    private Optional<JobRun> newest(JobState state) {
        return observed.runs().stream().filter(run -> run.state() == state)
                .max(Comparator.comparing(JobRun::ended));
    }

    private static boolean isAfterSuccess(JobRun run, BackupStatus status) {
        return ObjectReader.time(status.lastSuccessTime()).map(run.ended()::isAfter).orElse(true);
    }

    private @Nullable Request request() {
        String id = observed.request();
        JobRun run = observed.requested();
        if (id.isEmpty() || before.hasEnded(id)) {
            return id.isEmpty() ? null : before.request();
        }
        if (run == null) {
            return new Request(id, State.Running, observed.problem().isEmpty()
                    ? "the backup starts next, unless the cluster is being created, paused or hibernated"
                    : observed.problem());
        }
        return switch (run.state()) {
            case SUCCEEDED -> new Request(id, State.Succeeded, run.message());
            case FAILED -> new Request(id, State.Failed, run.message());
            case RUNNING -> new Request(id, State.Running,
                    trouble(run).orElse("the backup is being written"));
        };
    }

    private static Optional<String> trouble(JobRun run) {
        return run.message().isEmpty()
                ? Optional.of(run.obstacle()).filter(it -> !it.isEmpty()).map(it -> "its pod waits: " + it)
                : Optional.of("it is tried again: " + run.message());
    }

    /**
     * The condition. Its message has no age, which would cause a write in each pass.
     *
     * @param reported the conditions in the stored status
     */
    Fact fresh(CoordinationClusterSpec spec, List<Condition> reported, Instant now) {
        Backup backup = spec.backup();
        if (!observed.problem().isEmpty()) {
            return new Fact(Truth.False, "NotScheduled", observed.problem());
        }
        if (backup == null || observed.stopped()) {
            return new Fact(Truth.Unknown, "Suspended", "no backup is taken while the members are stopped");
        }
        BackupStatus status = status();
        // A failure counts until the next success, also if its Job is deleted.
        Optional<String> failure = newest(JobState.FAILED).filter(run -> isAfterSuccess(run, status))
                .map(run -> "the last backup failed: " + run.message())
                .or(() -> reported.stream().filter(it -> it.reason().equals(FAILED)
                        && Objects.equals(status.lastSuccessTime(), before.lastSuccessTime()))
                        .map(Condition::message).findAny());
        if (failure.isPresent()) {
            return new Fact(Truth.False, FAILED, failure.get());
        }
        Optional<Instant> last = ObjectReader.time(status.lastSuccessTime());
        Instant since = last.orElse(Objects.requireNonNullElse(observed.scheduledSince(), now));
        String running = observed.runs().stream().filter(run -> run.state() == JobState.RUNNING)
                .flatMap(run -> trouble(run).stream()).map(it -> "; one is in progress, and " + it)
                .findFirst().orElse("");
        Duration maxAge = Durations.parse(backup.maxAge()).orElse(Duration.ZERO);
        if (Duration.between(since, now).compareTo(maxAge) > 0) {
            if (HibernationReport.wokeAfter(now.minus(Collections.min(List.of(maxAge, CATCHES_UP))),
                    reported)) {
                return new Fact(Truth.Unknown, "NoBackupYet",
                        "the cluster has had no backup since its members started" + running);
            }
            return new Fact(Truth.False, "BackupTooOld",
                    "no backup has succeeded since %s, which is longer than spec.backup.maxAge%s"
                            .formatted(since, running));
        }
        String warning = status.lastWarning() == null ? "" : "; warning: " + status.lastWarning();
        return last.isPresent()
                ? new Fact(Truth.True, "BackupVerified",
                        "a backup was verified at " + since + running + warning)
                : new Fact(Truth.Unknown, "NoBackupYet", "this cluster has no backup yet" + running);
    }
}
