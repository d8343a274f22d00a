package org.example;

import dev.synod.client.Candidacy;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Job;
import dev.synod.client.JobTask;
import dev.synod.client.KeyRange;
import dev.synod.client.Operation;
import dev.synod.client.Value;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.shedlock.SynodLockProvider;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;

/** Uses each kind of call with the libraries that a BOM has chosen: commands, streams and errors. */
public final class Plain {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    public static void main(String[] arguments) throws Exception {
        try (Coordination synod = Coordination.connect();
                Candidacy me = synod.election("leader").candidate("me").start()) {
            me.await(PATIENCE).orElseThrow();

            CompletableFuture<Boolean> seen = new CompletableFuture<>();
            synod.lock("watched").watch(view -> seen.complete(true));
            seen.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

            Runnable report =
                    () -> synod.values().put("runs/" + SynodLockProvider.currentToken(), Value.EMPTY);
            runHourly(synod, report);
            runHourly(synod, report);
            require(synod.values().list(KeyRange.prefix("runs/")).values().size() == 1, "the job runs once");

            runJob(synod);

            try {
                synod.lock("free").breakLock("test");
                require(false, "a free lock cannot be broken");
            } catch (CoordinationException refused) {
                require(refused.reason() == ErrorReason.ERROR_REASON_LOCK_NOT_HELD, "the right reason");
            }
        }
        System.out.println("passed on Java " + Runtime.version().feature());
    }

    private static void runJob(Coordination synod) throws InterruptedException {
        Job yearly = synod.job("invoices", "@every 8760h");
        JobTask<RuntimeException> write = run -> synod.values().commit().whileHeld(run)
                .then(Operation.put("invoices", Value.of(run.planned().toString()))).run();
        require(yearly.runDue(write) && !yearly.runDue(write), "a planned time starts once");
        try {
            synod.job("never", "0 3 30 2 *").start(write).close();
            require(false, "February 30 is refused");
        } catch (CoordinationException refused) {
            require(refused.reason() == ErrorReason.ERROR_REASON_ARGUMENT_INVALID, "the right reason");
        }
    }

    private static void runHourly(Coordination synod, Runnable report) {
        LockingTaskExecutor jobs = new DefaultLockingTaskExecutor(new SynodLockProvider(synod));
        jobs.executeWithLock(report,
                new LockConfiguration(Instant.now(), "report", Duration.ofHours(1), Duration.ofMinutes(1)));
    }

    private static void require(boolean fact, String expected) {
        if (!fact) {
            throw new AssertionError("expected: " + expected);
        }
    }
}
