package dev.synod.spring;

import dev.synod.client.Candidacy;
import dev.synod.client.Coordination;
import dev.synod.client.Election;
import dev.synod.client.Leadership;
import dev.synod.client.LeadershipListener;
import dev.synod.client.LockLostException;
import dev.synod.client.Loss;
import dev.synod.client.Names;
import dev.synod.client.SessionExpiredException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.integration.leader.Context;
import org.springframework.integration.leader.event.AbstractLeaderEvent;
import org.springframework.integration.leader.event.OnGrantedEvent;
import org.springframework.integration.leader.event.OnRevokedEvent;

/** The candidate of this application for one role. It enters the election again whenever it has left it. */
final class Role implements Context {
    private static final Logger LOG = LoggerFactory.getLogger(SynodLeaders.class);
    private static final int AGAIN_SECONDS = 1;
    private static final int AGAIN_SECONDS_MAX = 30;
    private static final int AFTER_REFUSAL_SECONDS = 10;
    /** How long a revocation waits for the interrupted listeners of the grant, if the guarantee allows. */
    private static final long LISTENER_MILLIS = 1000;

    private final Coordination coordination;
    private final String name;
    private final Election election;
    private final ApplicationEventPublisher events;
    /** Held during a revocation, so that the next grant waits for it, also across two campaigns. */
    private final Object publishing = new Object();
    /** The current campaign; null while the role is stopped. Changed while this object is locked. */
    private volatile @Nullable Campaign campaign;
    private @Nullable Candidacy candidacy;
    /** The grant that was published last, until it is revoked. */
    private volatile @Nullable Grant granted;
    /** Work that has only checked the leadership has no known end. It is assumed to run until this time. */
    private volatile long checkedUntilNanos = System.nanoTime();
    /** The pause before the next campaign. It doubles with each grant in a row whose listener fails. */
    private volatile int againSeconds = AGAIN_SECONDS;

    Role(Coordination coordination, String name, ApplicationEventPublisher events) {
        this.coordination = coordination;
        this.name = name;
        this.events = events;
        election = coordination.election(name);
    }

    synchronized void start() {
        if (campaign == null) {
            enter();
        }
    }

    /** Resigns. The result is completed when no listener runs and the last grant is revoked. */
    synchronized CompletableFuture<Void> stop() {
        campaign = null;
        if (candidacy != null) {
            candidacy.resign();
        }
        // The resignation itself is not awaited, because it lasts as long as an outage.
        return CompletableFuture.runAsync(() -> {
            synchronized (publishing) {
                if (campaign == null) {
                    revoke();
                }
            }
        }, Daemons.named("synod-resignation"));
    }

    private void enter() {
        Campaign next = new Campaign();
        campaign = next;
        candidacy = election.candidate(Names.escape(coordination.session().identity())).start(next);
        candidacy.ended().whenComplete((nothing, failure) -> {
            // A session that has expired is replaced by SessionRenewal.
            boolean refused = failure != null && !(failure instanceof SessionExpiredException)
                    && !(failure instanceof LockLostException);
            int seconds = refused ? AFTER_REFUSAL_SECONDS : againSeconds;
            if (refused && campaign == next) {
                LOG.warn("this application is no candidate for the role {}; trying again in {} s: {}", name,
                        seconds, String.valueOf(failure));
            }
            CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(() -> enterAfter(next));
        });
    }

    private synchronized void enterAfter(Campaign ended) {
        if (campaign == ended) {
            enter();
        }
    }

    private void revoke(Leadership leadership) {
        synchronized (publishing) {
            Grant grant = granted;
            if (grant != null && grant.leadership == leadership) {
                revoke();
            }
        }
    }

    /** Returns when all listeners have returned. Call it while {@link #publishing} is held. */
    private void revoke() {
        Grant grant = granted;
        if (grant == null) {
            return;
        }
        granted = null;
        LOG.info("this application no longer leads the role {}", name);
        grant.thread.interrupt();
        long waitMillis = Math.min(LISTENER_MILLIS, coordination.session().guaranteedFor().toMillis());
        if (!grant.returned.copy().completeOnTimeout(false, waitMillis, TimeUnit.MILLISECONDS).join()) {
            // The listener may wait for this event, or may still start work that the second event must stop.
            publish(new OnRevokedEvent(this, this, name));
            grant.returned.join();
        }
        publish(new OnRevokedEvent(this, this, name));
    }

    /** Keeps the leadership for work that has checked it. */
    private void awaitCheckedWork() {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, checkedUntilNanos - System.nanoTime(), TimeUnit.NANOSECONDS).join();
    }

    /** Returns false if a listener has failed. */
    private boolean publish(AbstractLeaderEvent event) {
        try {
            events.publishEvent(event);
            return true;
        } catch (Throwable failure) {
            LOG.error("a listener of {} for the role {} failed", event.getClass().getSimpleName(), name,
                    failure);
            return false;
        }
    }

    /** Only for reports. Work must use {@link #leadership}. */
    boolean leads() {
        Grant grant = granted;
        return grant != null && grant.leadership.isHeld();
    }

    Optional<Leadership> leadership() {
        Grant grant = granted;
        if (grant == null || !grant.leadership.isHeld()) {
            return Optional.empty();
        }
        if (Thread.currentThread() != grant.thread) { // the work of a listener ends with the revocation
            checkedUntilNanos = System.nanoTime() + coordination.session().ttl().toNanos();
        }
        return Optional.of(grant.leadership).filter(Leadership::isHeld); // it may have ended meanwhile
    }

    @Override
    public boolean isLeader() {
        return leadership().isPresent();
    }

    /** Gives the leadership to the next candidate, if there is one, and becomes the last in the queue. */
    @Override
    public void yield() {
        Grant grant = granted;
        if (grant != null) {
            checkedUntilNanos = System.nanoTime();
            grant.leadership.resign();
        }
    }

    @Override
    public String getRole() {
        return name;
    }

    @Override
    public String toString() {
        return "role " + name;
    }

    /** Publishes a grant on its own thread, so that a listener that works cannot delay the revocation. */
    private final class Grant {
        private final Leadership leadership;
        private final Thread thread = new Thread(this::run, "synod-leader-" + name);
        private final CompletableFuture<Boolean> returned = new CompletableFuture<>();

        Grant(Leadership leadership) {
            this.leadership = leadership;
            thread.setDaemon(true);
        }

        private void run() {
            boolean started = publish(new OnGrantedEvent(Role.this, Role.this, name));
            returned.complete(true);
            if (started) {
                againSeconds = AGAIN_SECONDS;
            } else if (granted == this) {
                int seconds = Math.min(2 * againSeconds, AGAIN_SECONDS_MAX);
                againSeconds = seconds;
                LOG.warn("this application resigns from the role {}, and tries again in {} s", name, seconds);
                leadership.resign();
            }
        }
    }

    /** Spring Integration knows no pause, so jeopardy revokes, and recovery grants again. */
    private final class Campaign implements LeadershipListener {
        @Override
        public void onElected(Leadership leadership) {
            synchronized (publishing) {
                if (campaign != this) {
                    return;
                }
                revoke(); // of the previous campaign, whose thread is late
                LOG.info("this application leads the role {}, with the fencing token {}", name,
                        leadership.fencingToken());
                Grant grant = new Grant(leadership);
                granted = grant;
                grant.thread.start();
            }
        }

        @Override
        public void onJeopardy(Leadership leadership) {
            revoke(leadership);
        }

        @Override
        public void onRestored(Leadership leadership) {
            onElected(leadership);
        }

        @Override
        public void onDeposed(Leadership leadership, Loss why) {
            revoke(leadership);
            if (why.kind() == Loss.Kind.RESIGNED || why.kind() == Loss.Kind.SESSION_CLOSED) {
                awaitCheckedWork();
            }
        }
    }
}
