package dev.synod.spring;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.Session;
import dev.synod.client.SessionState;
import dev.synod.client.Subscription;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens a new session whenever the current one has expired. What the old one held stays lost. */
final class SessionRenewal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionRenewal.class);
    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration POLL = Duration.ofMillis(100);

    private final Coordination coordination;
    private final Thread thread = new Thread(this::run, "synod-renewal");

    SessionRenewal(Coordination coordination) {
        this.coordination = coordination;
    }

    void start() {
        coordination.session(); // a client without a session fails here, and not later on the thread
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits until {@code expired} is replaced. Returns false if the time is over or the client is closed. */
    boolean awaitNext(Session expired, long timeoutNanos) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (coordination.session() == expired) {
            if (!thread.isAlive() || System.nanoTime() - startNanos >= timeoutNanos) {
                return false;
            }
            Thread.sleep(POLL.toMillis()); // a job or the application may also renew the session
        }
        return true;
    }

    private void run() {
        try {
            while (true) {
                Session session = coordination.session();
                awaitEnd(session);
                LOG.warn("the session {} with Synod has ended, and its locks are lost; opening a new one",
                        session.number());
                if (!replace(session)) {
                    return;
                }
            }
        } catch (InterruptedException closed) {
            // the application stops
        }
    }

    private static void awaitEnd(Session session) throws InterruptedException {
        CountDownLatch ended = new CountDownLatch(1);
        Subscription states = session.onState(status -> {
            if (status.state() == SessionState.EXPIRED) {
                ended.countDown();
            }
        });
        try (states) {
            if (session.state() != SessionState.EXPIRED) {
                ended.await();
            }
        }
    }

    /** Returns false if the client is closed. */
    private boolean replace(Session expired) throws InterruptedException {
        while (true) {
            try {
                coordination.renew();
                return true;
            } catch (IllegalStateException renewedOrClosed) {
                return coordination.session() != expired;
            } catch (CoordinationException failure) {
                Thread.sleep(RETRY.toMillis()); // first, because an interrupt also makes the call fail
                LOG.warn("no session with Synod could be opened; trying again: {}", failure.getMessage());
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt(); // the client cannot be closed while it waits for a new session
    }
}
