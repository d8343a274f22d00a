package dev.synod.testkit;

import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.node.Node;
import dev.synod.node.core.Coordinator;
import dev.synod.node.core.RequestFailedException;
import dev.synod.state.Command;
import dev.synod.state.Reply;
import dev.synod.state.Session;
import dev.synod.state.SessionKey;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Ends a session as a leader does. The command has no effect if the session was attached again or another
 * member leads in the meantime; then it is sent again.
 */
final class Expiry {
    private static final Duration ATTEMPT = Duration.ofSeconds(5);

    private final long id;
    private boolean asked;

    /** @param id the number of the session, or its key, which its client has */
    Expiry(long id) {
        this.id = id;
    }

    /** Returns whether the session has ended. If not, call this method again. */
    boolean attempt(Node leader) {
        Coordinator coordinator = leader.coordinator();
        Command.ExpireSession[] command = new Command.ExpireSession[1];
        long[] number = {id};
        List<Long> living = given(coordinator.read(Consistency.linearizable(), ATTEMPT, state -> {
            number[0] = SessionKey.isKey(id) ? state.sessionWithKey(id) : id;
            Session session = state.session(number[0]);
            if (session != null) {
                command[0] = new Command.ExpireSession(number[0], session.attachGeneration(), state.term());
            }
            return state.sessions().stream().map(Session::id).toList();
        }));
        if (living == null) {
            return false;
        }
        if (!living.contains(number[0])) {
            if (!asked) {
                throw new IllegalArgumentException("""
                        there is no session %d: it has ended, or it belongs to another cluster; the \
                        sessions of this cluster are %s"""
                        .formatted(id, living));
            }
            return true;
        }
        asked = true;
        return given(coordinator.submit(command[0], ATTEMPT)) instanceof Answer.Replied replied
                && replied.reply() instanceof Reply.Done done && done.changed();
    }

    /** Returns the result; null if the leader did not answer in time or could not. */
    private static <T> @Nullable T given(CompletableFuture<T> answer) {
        try {
            return answer.get(2 * ATTEMPT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            return null; // the leader was paused or killed
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RequestFailedException) {
                return null;
            }
            throw new IllegalStateException("the leader could not look for a session", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
