package dev.synod.claim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DisconnectTest implements Disconnect.Owner {
    private static final CallError BREAK = new CallError("UNAVAILABLE", "", "", false, null);

    private final List<Boolean> decisions = new ArrayList<>();
    private final Disconnect holds = Disconnect.ofHolds(this);
    private final Disconnect attachment = Disconnect.ofAttachment(Disconnect.GRACE_NANOS, this);
    private long nowNanos;
    private long dueNanos;
    private @Nullable Runnable timer;
    private long refusesFromNanos = Long.MAX_VALUE;

    @Test
    void aResetEndsTheGuaranteeInTheFirstHalfOfTheGraceTime() {
        for (Disconnect disconnect : List.of(holds, attachment)) {
            nowNanos = 0;
            disconnect.socketNamed();

            disconnect.streamEnded(BREAK);
            runTimers();

            assertThat(nowNanos).isLessThanOrEqualTo(Disconnect.GRACE_NANOS / 2);
        }
        assertThat(decisions).containsExactly(false, false);
    }

    @Test
    void aSidecarThatClosesItsPortAfterItsConnectionsLeavesTheGuarantee() {
        holds.socketNamed();
        refusesFromNanos = Disconnect.GRACE_NANOS / 10;

        holds.streamEnded(BREAK);
        runTimers();

        assertThat(decisions).containsExactly(true);
    }

    @Test
    void aBreakLeavesTheGuaranteeIfTheSidecarDoesNotWatchTheSocket() {
        attachment.socketNamed();
        attachment.socketDiffers();

        holds.streamEnded(BREAK);
        attachment.streamEnded(BREAK);

        assertThat(decisions).containsExactly(true, true);
    }

    @Test
    void theLastErrorOfTheSidecarSaysWhetherHoldsKeepTheirGuarantee() {
        holds.socketNamed();

        for (String reason : List.of("DRAINING", "NO_LEADER", "SESSION_EXPIRED")) {
            holds.streamEnded(new CallError("UNAVAILABLE", reason, "", false, null));
        }

        assertThat(decisions).containsExactly(true, true, false);
    }

    @Test
    void aNewAttachmentNeedsNoDecision() {
        attachment.socketNamed();
        attachment.streamEnded(BREAK);

        attachment.cancel();
        runTimers();

        assertThat(decisions).isEmpty();
    }

    private void runTimers() {
        for (Runnable due = timer; due != null; due = timer) {
            timer = null;
            nowNanos = dueNanos;
            due.run();
        }
    }

    @Override
    public long nowNanos() {
        return nowNanos;
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        timer = task;
        dueNanos = nowNanos + delayNanos;
        return () -> timer = null;
    }

    @Override
    public boolean isRefused() {
        return nowNanos >= refusesFromNanos;
    }

    @Override
    public void decided(boolean keepsGuarantee) {
        decisions.add(keepsGuarantee);
    }
}
