package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Options;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.List;
import org.junit.jupiter.api.Test;

final class WaitingCommandsTest {
    private final WaitingCommands waiting = new WaitingCommands();

    private static Proposal proposal(Command command) {
        return new Proposal(CommandCodec.encode(command), Proposal.Kind.REPEATABLE,
                Proposal.Outcome.any(() -> {}));
    }

    private static Proposal put(long session) {
        Request request = Request.unremembered(session);
        return proposal(Command.Commit.of(request, new Operation.Put("key", Bytes.EMPTY)));
    }

    private static Proposal acquire(long session) {
        Request request = Request.unremembered(session);
        return proposal(new Command.AcquireLock(request, "lock", "me", LockMode.EXCLUSIVE, 1, true));
    }

    private static Proposal release(long session) {
        return proposal(new Command.ReleaseLock(Request.unremembered(session), "lock", "me", 0));
    }

    @Test
    void aReleaseGoesOnBeforeTheWritesOfOthers() {
        Proposal write = put(0);
        Proposal other = put(1);
        Proposal release = release(2);
        waiting.add(write);
        waiting.add(other);
        waiting.add(release);
        assertThat(waiting.next(10, 1_000)).containsExactly(release, write, other);
    }

    @Test
    void aReleaseDoesNotOvertakeWhatItsOwnSessionAskedForBefore() {
        Proposal acquire = acquire(1);
        Proposal release = release(1);
        waiting.add(acquire);
        waiting.add(release);
        assertThat(waiting.all()).containsExactly(acquire, release);

        waiting.remove(acquire);
        waiting.remove(release);
        Proposal write = put(2);
        Proposal again = release(1);
        waiting.add(write);
        waiting.add(again);
        assertThat(waiting.all()).containsExactly(again, write);
    }

    @Test
    void repeatedCommandsGoBeforeAllOthers() {
        Proposal repeated = put(1);
        waiting.add(release(2));
        waiting.addFirst(repeated);
        assertThat(waiting.next(1, 1)).containsExactly(repeated);
    }

    @Test
    void aFloodOfReleasesDoesNotKeepWritesWaiting() {
        Proposal write = put(0);
        waiting.add(write);
        waiting.add(release(1));
        int overtaken = 0;
        for (; !waiting.next(1, 1).contains(write); overtaken++) {
            assertThat(overtaken).isLessThan(5_000);
            waiting.remove(waiting.next(1, 1).getFirst());
            waiting.add(release(overtaken + 1));
            waiting.add(release(overtaken + 1));
        }
        assertThat(overtaken).isPositive();
    }

    @Test
    void aFloodOfWritesLeavesSpaceForReleases() {
        MemberOptions options = MemberOptions.of(Options.DEFAULT);
        for (int i = 0; i < options.waitingMax(); i++) {
            waiting.add(put(0));
        }
        assertThat(waiting.isCrowdedFor(put(0), options)).isTrue();
        assertThat(waiting.isCrowdedFor(release(1), options)).isFalse();
    }

    private void flood(Proposal proposal) {
        while (!waiting.isCrowdedFor(proposal, MemberOptions.DEFAULT)) {
            waiting.add(proposal);
        }
    }

    @Test
    void aFloodOfOneSessionLeavesSpaceForOthersAndForItsOwnReleases() {
        flood(acquire(1));

        assertThat(waiting.count()).isEqualTo(MemberOptions.DEFAULT.waitingMax());
        assertThat(List.of(acquire(2), put(0), release(1)))
                .noneMatch(proposal -> waiting.isCrowdedFor(proposal, MemberOptions.DEFAULT));
    }

    @Test
    void floodsOfWritesAndReleasesLeaveSpaceForTheReleasesOfOthers() {
        flood(put(0));
        flood(release(1));
        flood(release(2));

        assertThat(waiting.isCrowdedFor(release(3), MemberOptions.DEFAULT)).isFalse();
    }
}
