package dev.synod.state;

import static dev.synod.state.Machine.refusal;
import static dev.synod.state.Machine.token;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Semaphores whose claims have different numbers of permits. */
final class MixedPermitsTest {
    private final Machine machine = new Machine();
    private long session;

    @BeforeEach
    void openSession() {
        machine.agree(5);
        session = machine.open();
    }

    private Reply permit(String owner, int permits) {
        return machine.permit(session, "s", owner, permits);
    }

    private void release(String owner) {
        assertThat(machine.release(session, "s", owner)).isEqualTo(new Reply.Done(true));
    }

    @Test
    void anotherNumberIsRefusedUntilTheLevelIsRaised() {
        permit("old", 4);
        assertThat(refusal(permit("new", 8))).isEqualTo(Refusal.LOCK_KIND_MISMATCH);
        machine.agree(6);
        token(permit("new", 8));
        assertThat(refusal(machine.lock(session, "s", "mutex"))).isEqualTo(Refusal.LOCK_KIND_MISMATCH);
    }

    @Test
    void aLargerNumberAppliesWhenTheLastHolderWithTheSmallerOneHasLeft() {
        machine.agree(6);
        permit("old1", 2);
        permit("old2", 2);
        for (int i = 1; i <= 5; i++) {
            assertThat(permit("new" + i, 4)).isEqualTo(new Reply.Queued(i));
        }
        release("old1");
        assertThat(machine.holders("s")).containsExactly("new1", "old2");
        assertThat(machine.state.permits("s")).isEqualTo(2);
        release("old2");
        assertThat(machine.holders("s")).containsExactly("new1", "new2", "new3", "new4");
        assertThat(machine.state.permits("s")).isEqualTo(4);
    }

    @Test
    void aSmallerNumberWaitsForFewerHoldersAndIsNotOvertaken() {
        machine.agree(6);
        permit("old1", 4);
        permit("old2", 4);
        permit("old3", 4);
        assertThat(permit("new", 2)).isEqualTo(new Reply.Queued(1));
        assertThat(permit("old4", 4)).isEqualTo(new Reply.Queued(2));
        release("old1");
        assertThat(machine.queue("s")).containsExactly("new", "old4");
        release("old2");
        assertThat(machine.holders("s")).containsExactly("new", "old3");
    }

    @Test
    void aSmallerNumberThatLeavesTheQueueLetsTheOthersIn() {
        machine.agree(6);
        permit("old1", 4);
        permit("new", 1);
        permit("old2", 4);
        machine.apply(new Command.CancelLock(machine.request(session), "s", "new"));
        assertThat(machine.holders("s")).containsExactly("old1", "old2");
    }

    @Test
    void aClaimantCannotChangeItsNumber() {
        machine.agree(6);
        long token = token(permit("a", 4));
        assertThat(refusal(permit("a", 1))).isEqualTo(Refusal.LOCK_MODE_MISMATCH);
        assertThat(token(permit("a", 4))).isEqualTo(token);
    }

    @Test
    void theSnapshotOfLevelSixDoesNotChangeAndKeepsTheNumberInForce() throws IOException {
        machine.agree(6);
        permit("a", 3);
        permit("b", 2);
        permit("c", 3);
        byte[] stream = Machine.streamOf(machine.state);
        try (InputStream in = getClass().getResourceAsStream("/golden/semaphore-level-6.hex")) {
            assertThat(HexFormat.of().formatHex(stream))
                    .isEqualToIgnoringWhitespace(new String(in.readAllBytes(), StandardCharsets.US_ASCII));
        }

        var restored = new Machine(Machine.restored(stream));
        assertThat(restored.state.permits("s")).isEqualTo(2);
        restored.apply(new Command.ReleaseLock(Request.unremembered(session), "s", "b", 0));
        assertThat(restored.holders("s")).containsExactly("a", "c");
    }

    @Test
    void differentNumbersAreNotRestoredBelowLevelSix() {
        machine.state.restore(holder("a", 3));
        assertThatThrownBy(() -> machine.state.restore(holder("b", 2)))
                .isInstanceOf(MalformedException.class);
        assertThatThrownBy(() -> machine.state.restore(
                new Element.OfWaiter("s", new Waiter(claim("b", 2), 1))))
                .isInstanceOf(MalformedException.class);
    }

    @Test
    void moreHoldersThanOneOfThemAllowsAreNotRestored() {
        machine.agree(6);
        machine.state.restore(holder("a", 2));
        machine.state.restore(holder("b", 3));
        assertThatThrownBy(() -> machine.state.restore(holder("c", 3)))
                .isInstanceOf(MalformedException.class);
    }

    private Claim claim(String owner, int permits) {
        return new Claim(new Claimant(session, owner), LockMode.PERMIT, permits);
    }

    private Element holder(String owner, int permits) {
        return new Element.OfHolder("s", new Holder(claim(owner, permits), 1));
    }
}
