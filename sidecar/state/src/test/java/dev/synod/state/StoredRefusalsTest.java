package dev.synod.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Replies are stored with their session, and the digest of the state covers them. Members with different
 * releases must therefore refuse a command with the same text.
 */
final class StoredRefusalsTest {
    private final Machine machine = new Machine();
    private final long session = machine.open();
    private final List<String> texts = new ArrayList<>();

    private Request next() {
        return machine.request(session);
    }

    private void refused(Command command) {
        Reply reply = machine.apply(command);
        assertThat(reply).isInstanceOf(Reply.Refused.class);
        texts.add(((Reply.Refused) reply).text());
    }

    @Test
    void textsOfLocksAreThoseOfTheFirstRelease() {
        machine.lock(session, "l", "a");
        refused(new Command.AcquireLock(next(), "l", "b", LockMode.PERMIT, 2, false));
        refused(new Command.AcquireLock(next(), "l", "a", LockMode.SHARED, 0, false));
        refused(new Command.ReleaseLock(next(), "l", "b", 0));
        refused(new Command.ReleaseLock(next(), "l", "a", 9));
        refused(new Command.BreakLock(next(), "free", 0, ""));
        refused(new Command.BreakLock(next(), "l", 9, ""));
        assertThat(texts).containsExactly(
                "lock l is in use as another kind; while it is, ask for the same, mutex or semaphore, and as"
                        + " many permits",
                "a of session 1 claims lock l EXCLUSIVE already; release it, or take another owner, for"
                        + " SHARED",
                "lock l is not held by b of session 1",
                "a of session 1 holds lock l by token 2, not 9",
                "lock free is held by nobody; there is nothing to break",
                "nobody holds lock l by token 9");
    }

    @Test
    void textsOfSemaphoresAreThoseOfTheirLevel() {
        machine.agree(5);
        machine.permit(session, "s", "a", 2);
        refused(new Command.AcquireLock(next(), "s", "a", LockMode.PERMIT, 3, false));
        machine.agree(6);
        refused(new Command.AcquireLock(next(), "s", "a", LockMode.PERMIT, 3, false));
        assertThat(texts).containsExactly(
                "lock s is in use as another kind; while it is, ask for the same, mutex or semaphore, and as"
                        + " many permits",
                "a of session 1 already claims lock s with 2 permits; to ask with 3, release it or use"
                        + " another owner");
    }

    @Test
    void textsOfElectionsAreThoseOfTheFirstRelease() {
        machine.campaign(session, "e", "a");
        refused(new Command.Proclaim(next(), "e", "b", 0, Machine.text("v")));
        refused(new Command.Proclaim(next(), "e", "a", 9, Machine.text("v")));
        refused(new Command.Resign(next(), "e", "b"));
        refused(new Command.TransferLeadership(next(), "e", "b", 0));
        assertThat(texts).containsExactly(
                "b of session 1 does not lead election e; only its leader proclaims",
                "election e is led by token 2, not 9",
                "b of session 1 does not stand in election e",
                "nobody called b stands in election e; a candidate has to campaign first");
    }

    @Test
    void textsOfCommitsAreThoseOfTheFirstRelease() {
        machine.lock(session, "l", "a");
        Operation put = new Operation.Put("k", Machine.text("v"));
        refused(commit(new Fence(Domain.LOCK, "l", 1), put));
        refused(commit(new Fence(Domain.LOCK, "l", 9), put));
        refused(commit(new Fence(Domain.LOCK, "l", 2), new Operation.Put("k", Machine.text("v"), 9)));
        assertThat(texts).containsExactly(
                "token 1 of LOCK l is no longer valid; 2 is",
                "token 9 of LOCK l was never given out by this cluster, which is at revision 2",
                "session 9 was never opened here");
    }

    private Command commit(Fence fence, Operation operation) {
        return new Command.Commit(next(), List.of(), List.of(operation), List.of(), List.of(fence));
    }
}
