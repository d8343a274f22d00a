package dev.synod.claim;

import static dev.synod.claim.VirtualSession.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The rules that depend on time, or on an order of events that the simulation does not produce. */
class ClaimTest {
    private final List<String> seen = new ArrayList<>();
    private final List<Claim.Call> calls = new ArrayList<>();
    private final Owner session = new Owner();
    private final Claim lock = Claim.toLock(session, session);

    @Test
    void aWaitWithoutALimitOutlastsAnOutage() {
        lock.request(Claim.UNLIMITED);
        failFor(600, "UNAVAILABLE", "NO_LEADER");

        last().answered(7);

        assertThat(seen).containsOnly("ACQUIRE", "granted 7");
    }

    @Test
    void aWaitEndsSoonAfterItsLimitIfTheSidecarIsSilent() {
        lock.request(3 * SECOND);

        session.pass(4);
        assertThat(seen).containsExactly("ACQUIRE");
        session.pass(1);
        assertThat(seen).containsExactly("ACQUIRE", "unanswered", "CANCEL");
    }

    @Test
    void aWaitWhoseCallsFailEndsAtItsLimitWithTheLastError() {
        lock.request(10 * SECOND);
        session.pass(9);
        session.nowNanos += SECOND - 1;

        failFor(1, "UNAVAILABLE", "NO_LEADER");

        assertThat(seen).containsExactly("ACQUIRE", "unanswered NO_LEADER", "idle");
    }

    @Test
    void aRequestForAPermitWaitsUntilOthersHaveLeftALockOfAnotherKind() {
        session.asksForPermit = true;
        lock.request(Claim.UNLIMITED);
        failFor(600, "FAILED_PRECONDITION", "LOCK_KIND_MISMATCH");

        last().answered(7);

        assertThat(seen).containsOnly("ACQUIRE", "granted 7");
    }

    @Test
    void aSingleTryForAPermitFindsALockOfAnotherKindBusy() {
        session.asksForPermit = true;
        lock.request(0);

        failFor(1, "FAILED_PRECONDITION", "LOCK_KIND_MISMATCH");

        assertThat(seen).containsExactly("ACQUIRE", "busy", "idle");
    }

    @Test
    void aWaitForALockOfAnotherKindEndsAtItsLimit() {
        session.asksForPermit = true;
        lock.request(3 * SECOND);

        failFor(2, "FAILED_PRECONDITION", "LOCK_KIND_MISMATCH");
        assertThat(seen).containsOnly("ACQUIRE");
        failFor(4, "FAILED_PRECONDITION", "LOCK_KIND_MISMATCH");

        assertThat(seen).endsWith("ACQUIRE", "busy", "idle");
    }

    @Test
    void aRequestForAMutexIsRefusedWhileTheLockIsASemaphore() {
        lock.request(Claim.UNLIMITED);

        failFor(1, "FAILED_PRECONDITION", "LOCK_KIND_MISMATCH");

        assertThat(seen).containsExactly("ACQUIRE", "refused", "idle");
    }

    @Test
    void aGrantIsReportedOnlyWithAGuarantee() {
        lock.request(Claim.UNLIMITED);
        session.isGuaranteed = false;
        last().answered(7);
        session.isGuaranteed = true;
        session.pass(1);

        last().answered(7);

        assertThat(seen).containsExactly("ACQUIRE", "ACQUIRE", "granted 7");
    }

    @Test
    void aGrantThatArrivesAfterItsLossIsNotReported() {
        lock.request(Claim.UNLIMITED);
        lock.lost(7);

        last().answered(7);
        session.pass(1);

        assertThat(seen).containsExactly("ACQUIRE", "ACQUIRE");
    }

    @Test
    void aGrantOfAnEarlierAttachmentIsChecked() {
        lock.request(Claim.UNLIMITED);
        lock.reattached();

        last().answered(7);
        last().answered(0);

        assertThat(seen).containsExactly("ACQUIRE", "granted 7", "CHECK", "lost", "idle");
    }

    @Test
    void aRefusedCheckReleasesNothing() {
        lock.request(0);
        last().answered(7);
        lock.reattached();

        failFor(1, "PERMISSION_DENIED", "PERMISSION_DENIED");

        assertThat(seen).containsExactly("ACQUIRE", "granted 7", "CHECK", "refused");
    }

    @Test
    void aClaimThatWasDeniedAtOnceNeedsNoWithdrawal() {
        lock.request(Claim.UNLIMITED);

        failFor(1, "PERMISSION_DENIED", "PERMISSION_DENIED");

        assertThat(seen).containsExactly("ACQUIRE", "refused", "idle");
    }

    @Test
    void aTokenThatIsRefusedForATtlEndsTheSession() {
        lock.request(Claim.UNLIMITED);
        lock.withdraw();

        failFor(10, "UNAUTHENTICATED", "UNAUTHENTICATED");
        assertThat(seen).endsWith("CANCEL");
        failFor(1, "UNAUTHENTICATED", "UNAUTHENTICATED");
        assertThat(seen).endsWith("given up");
    }

    @Test
    void aLeadershipOutlastsTheLimitOfItsWait() {
        Claim.toLead(session, session).request(SECOND);
        last().answered(0);
        last().answered(7);

        session.pass(60);

        assertThat(seen).containsExactly("CAMPAIGN", "granted 7");
    }

    @Test
    void aLeaderThatIsAskedToResignKeepsItsGrantUntilItsOwnerWithdraws() {
        Claim election = Claim.toLead(session, session);
        election.request(Claim.UNLIMITED);
        last().answered(7);

        last().resignRequested();
        session.pass(60);
        assertThat(seen).containsExactly("CAMPAIGN", "granted 7", "asked to resign");
        election.withdraw();

        assertThat(seen).endsWith("RESIGN");
    }

    @Test
    void aCandidateThatIsAskedToResignLeavesTheQueueAndKeepsItsRequest() {
        Claim.toLead(session, session).request(Claim.UNLIMITED);
        last().answered(0);

        last().resignRequested();
        last().answered(0);
        failFor(2, "UNAVAILABLE", "POD_IS_COPY");
        last().answered(7);

        assertThat(seen).containsExactly("CAMPAIGN", "RESIGN", "CAMPAIGN", "CAMPAIGN", "CAMPAIGN",
                "granted 7");
    }

    @Test
    void aCandidateWhoseRepeatedCampaignIsRefusedForItsPodLeavesTheQueue() {
        Claim.toLead(session, session).request(Claim.UNLIMITED);
        last().answered(0);
        failFor(1, "UNAVAILABLE", "NO_LEADER");

        failFor(1, "UNAVAILABLE", "POD_IS_COPY");

        assertThat(seen).containsExactly("CAMPAIGN", "CAMPAIGN", "RESIGN");
    }

    private Claim.Call last() {
        return calls.get(calls.size() - 1);
    }

    private void failFor(int seconds, String code, String reason) {
        for (int i = 0; i < seconds; i++) {
            last().failed(new CallError(code, reason, "", false, null));
            session.pass(1);
        }
    }

    private final class Owner extends VirtualSession implements ClaimOwner {
        boolean asksForPermit;

        Owner() {
            super(ClaimTest.this.seen);
        }

        @Override
        public Runnable send(Claim.Call call) {
            calls.add(call);
            seen.add(call.step().name());
            return () -> {};
        }

        @Override
        public boolean asksForPermit() {
            return asksForPermit;
        }

        @Override
        public void granted(long token) {
            seen.add("granted " + token);
        }

        @Override
        public void lost(String cause) {
            seen.add("lost");
        }

        @Override
        public void resignRequested() {
            seen.add("asked to resign");
        }

        @Override
        public void busy() {
            seen.add("busy");
        }

        @Override
        public void unanswered(@Nullable CallError last) {
            seen.add(last == null ? "unanswered" : "unanswered " + last.reason());
        }

        @Override
        public void refused(CallError error) {
            seen.add("refused");
        }

        @Override
        public void idle() {
            seen.add("idle");
        }
    }
}
