package dev.synod.e2e.workload;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Session;
import dev.synod.client.SessionExpiredException;
import dev.synod.client.SessionState;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Does some work in sessions of the Java client, and records their states and guarantees. */
final class Worker {
    private static final long RETRY_MILLIS = 200;
    private static final Duration LOOK = Duration.ofMillis(100);

    private final Journal journal;
    private final Stopping stopping;
    private final Work work;
    private final long turnsMax;

    /** @param turnsMax how often the work is done before the session is closed */
    Worker(Journal journal, Stopping stopping, Work work, long turnsMax) {
        this.journal = journal;
        this.stopping = stopping;
        this.work = work;
        this.turnsMax = turnsMax;
    }

    /** Opens a session and works until it ends. Returns the pause before the next one, in milliseconds. */
    long inOneSession(Coordination.Builder client) throws InterruptedException {
        try (Coordination coordination = client.connect()) {
            Session session = coordination.session();
            journal.write(new Entry.Session(session.number(), "OPENED"));
            session.onState(
                    status -> journal.write(new Entry.Session(session.number(), status.state().name())));
            Guarantee guarantee = Guarantee.in(session, session::guaranteedFor);
            guarantee.look();
            Thread.startVirtualThread(() -> follow(session, guarantee)); // the work may wait for long
            try {
                work.begin(coordination);
                through(coordination);
            } finally {
                journal.write(new Entry.SessionGuaranteed(session.number(), guarantee.end()));
            }
            return 0;
        } catch (CoordinationException noSidecar) {
            return RETRY_MILLIS;
        }
    }

    private static void follow(Session session, Guarantee guarantee) {
        while (session.state() != SessionState.EXPIRED) {
            guarantee.look();
            LockSupport.parkNanos(LOOK.toNanos());
        }
    }

    private void through(Coordination coordination) throws InterruptedException {
        for (long turn = 0; turn < turnsMax && !stopping.isAsked()
                && coordination.session().state() != SessionState.EXPIRED; turn++) {
            try {
                stopping.pauseMillis(work.once(coordination));
            } catch (SessionExpiredException over) {
                journal.write(new Entry.Session(coordination.session().number(), "EXPIRED"));
                return;
            } catch (CoordinationException passing) {
                stopping.pauseMillis(RETRY_MILLIS); // already recorded
            }
        }
    }
}
