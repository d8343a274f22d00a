package org.example;

import dev.synod.client.Cache;
import dev.synod.client.Candidacy;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Job;
import dev.synod.client.JobTask;
import dev.synod.client.KeyRange;
import dev.synod.client.Registration;
import dev.synod.client.Value;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.shedlock.SynodLockProvider;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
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
            useValues(synod);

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
        Job often = synod.job("invoices", "@every 2s");
        List<Instant> planned = new CopyOnWriteArrayList<>();
        JobTask<RuntimeException> write = run -> {
            synod.values().whileHeld(run).put("invoices", Value.of(run.planned().toString()));
            planned.add(run.planned());
        };
        while (planned.size() < 2) {
            often.runDue(write);
        }
        require(planned.getFirst().isBefore(planned.getLast()), "a planned time starts once");
        try {
            synod.job("never", "0 3 30 2 *").start(write).close();
            require(false, "February 30 is refused");
        } catch (CoordinationException refused) {
            require(refused.reason() == ErrorReason.ERROR_REASON_ARGUMENT_INVALID, "the right reason");
        }
    }

    /** The examples of docs/use/values.md. */
    private static void useValues(Coordination c) {
        Value visits = c.values().update("visits",
                old -> Value.of("" + (Long.parseLong(old.map(Value::text).orElse("0")) + 1)));
        require(visits.text().equals("1"), "the first visit");

        c.values().transact(tx -> {
            long a = Long.parseLong(tx.get("accounts/a").map(Value::text).orElse("0"));
            long b = Long.parseLong(tx.get("accounts/b").map(Value::text).orElse("0"));
            tx.put("accounts/a", Value.of("" + (a - 30)));
            tx.put("accounts/b", Value.of("" + (b + 30)));
            return a - 30;
        });
        require(c.values().get("accounts/b").orElseThrow().value().text().equals("30"), "the transfer");

        try (Registration registration = c.values().registerWhileReady("services/web/web-0",
                Value.of("http://web-0:8000"))) {
            registration.set(Value.of("http://web-0:8000 draining"));
        }
        try (Cache servers = c.values().cache("services/web/")) {   // keep it as long as your program runs
            servers.values().forEach((key, server) -> System.out.println(server.value().text()));
        }
        require(c.values().get("services/web/web-0").isEmpty(), "a closed registration has no key");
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
