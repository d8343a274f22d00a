package dev.synod.e2e.workload;

import com.google.gson.JsonObject;
import java.time.Duration;
import java.util.Random;

/** Holds a lock as a script does: in a session that is never renewed, for less time than its TTL. */
final class HttpLockWork {
    private static final Duration TTL = Duration.ofSeconds(3);
    /** 90 % of the TTL. The rest covers clocks that run at different speeds. */
    private static final Duration GUARANTEED = Duration.ofMillis(2_700);
    private static final int HOLD_MILLIS_MAX = 1_000;
    private static final int PAUSE_MILLIS_MAX = 2_000;

    private final Journal journal;
    private final Journalled journalled;
    private final Stopping stopping;
    private final HttpApi http;
    private final Random random = new Random();

    HttpLockWork(Journal journal, Stopping stopping, HttpApi http) {
        this.journal = journal;
        this.stopping = stopping;
        this.http = http;
        journalled = new Journalled(journal);
    }

    /** Returns the pause before the next time, in milliseconds. */
    long once() throws InterruptedException {
        long untilNanos = System.nanoTime() + GUARANTEED.toNanos();
        JsonObject created =
                http.call("SessionService/CreateSession", "\"ttl\":\"%ss\"".formatted(TTL.toSeconds()));
        String session = "\"sessionId\":" + created.get("sessionId");
        Guarantee guarantee =
                new Guarantee(() -> Duration.ofNanos(untilNanos - System.nanoTime()), () -> false);
        guarantee.look();
        try {
            hold(session, guarantee);
        } finally {
            journal.write(
                    new Entry.SessionGuaranteed(created.get("sessionNumber").getAsLong(), guarantee.end()));
            http.call("SessionService/CloseSession", session);
        }
        return random.nextInt(PAUSE_MILLIS_MAX);
    }

    private void hold(String session, Guarantee guarantee) throws InterruptedException {
        String name = LockWork.Locks.BRIEF.pick(random);
        long operation = journalled.acquiring(name);
        JsonObject answer = journalled.recordingFailure(operation, () -> http.call("LockService/AcquireLock",
                "%s,\"name\":\"%s\",\"ownerId\":\"script\",\"waitFor\":\"0.5s\"".formatted(session, name)));
        boolean acquired = answer.has("acquired") && answer.get("acquired").getAsBoolean();
        long token = acquired ? answer.get("fencingToken").getAsLong() : 0;
        journalled.acquired(operation, token);
        if (acquired) {
            Belief belief = new Belief(journal, operation, name, token, guarantee);
            stopping.pauseMillis(random.nextInt(HOLD_MILLIS_MAX));
            belief.end();
        }
    }
}
