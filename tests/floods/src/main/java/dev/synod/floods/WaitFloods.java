package dev.synod.floods;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.client.SessionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/** Floods of calls that wait for locks. */
final class WaitFloods {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private WaitFloods() {}

    static List<Flood> all() {
        return List.of(
                new Flood("waiters", "1,100 waiters of one application", WaitFloods::waiters),
                new Flood("given-up", "300 waits given up after 10 ms", WaitFloods::givenUp));
    }

    private static Coordination application(Members members) {
        return Coordination.builder().endpoint(members.target().endpoint()).connectTimeout(PATIENCE)
                .callTimeout(PATIENCE).connect();
    }

    /** The holder must be able to release the lock, however many calls wait. */
    private static void waiters(Members members, Tally tally) throws InterruptedException {
        try (Coordination application = application(members)) {
            LockHandle first = application.lock("flood/crowd-0").acquire(PATIENCE);
            int locks = 5; // the client sends only 256 waits for each
            for (int i = 1; i < locks; i++) {
                application.lock("flood/crowd-" + i).acquire(PATIENCE);
            }
            List<CompletableFuture<LockHandle>> waiting = new ArrayList<>();
            for (int i = 0; i < 1_100; i++) {
                waiting.add(application.lock("flood/crowd-" + i % locks).acquireAsync());
            }
            Calls.hold(3);
            CompletableFuture<Void> released = first.closeAsync();
            try {
                CompletableFuture.anyOf(waiting.toArray(CompletableFuture[]::new))
                        .get(PATIENCE.toSeconds() / 2, TimeUnit.SECONDS);
                released.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                tally.took();
            } catch (TimeoutException e) {
                tally.wrong("the lock was released, but no waiting call got it within 15 s");
            } catch (ExecutionException e) {
                tally.refused(e);
                tally.wrong("the release or a waiting call was refused");
            }
            waiting.forEach(each -> each.cancel(true));
            application.forceClose(); // frees the locks that it holds
        }
    }

    /** Cancelled waits must not cause the member to close the connection. */
    private static void givenUp(Members members, Tally tally) throws InterruptedException {
        try (Coordination other = application(members); Coordination application = application(members)) {
            other.lock("flood/taken").acquire(PATIENCE);
            AtomicBoolean over = new AtomicBoolean(); // at the end, the application closes its session itself
            application.session().onState(status -> {
                if (!over.get() && status.state() != SessionState.ACTIVE) {
                    tally.wrong("the application's session was " + status.state());
                }
            });
            for (int i = 0; i < 300; i++) {
                CompletableFuture<LockHandle> wait = application.lock("flood/taken").acquireAsync();
                try {
                    wait.get(10, TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    wait.cancel(true);
                    tally.took();
                } catch (ExecutionException e) {
                    tally.refused(e);
                }
            }
            over.set(true);
            other.forceClose();
        }
    }
}
