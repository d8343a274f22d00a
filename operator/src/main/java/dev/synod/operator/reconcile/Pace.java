package dev.synod.operator.reconcile;

import dev.synod.crd.BackupStatus;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.plan.Reason;
import dev.synod.operator.status.PassResult;
import java.time.Duration;

/**
 * Decides when the next pass runs. Changes of pods trigger a pass too, but members do not notify the
 * operator.
 */
final class Pace {
    /** The check whether this operator is active needs no request. */
    static final Duration STANDING_BY = Duration.ofSeconds(2);

    private static final Duration AT_ONCE = Duration.ofMillis(200);
    private static final Duration BEGINNING = Duration.ofSeconds(1);
    private static final Duration MOVING = Duration.ofSeconds(2);
    private static final Duration WAITING = Duration.ofSeconds(5);
    static final Duration SETTLED = Duration.ofSeconds(10);

    private Pace() {}

    /** Jobs trigger no pass, and a person waits for the backup that they requested. */
    static Duration after(PassResult outcome, CoordinationClusterStatus status) {
        BackupStatus.Request request = status.backup() == null ? null : status.backup().request();
        boolean isAwaited = request != null && request.state() == BackupStatus.State.Running
                && outcome instanceof PassResult.Decided(Decision it) && it.reason() == Reason.AsDesired;
        return isAwaited ? MOVING : after(outcome);
    }

    private static Duration after(PassResult outcome) {
        return switch (outcome) {
            case PassResult.Failed failed -> WAITING;
            case PassResult.Paused paused -> SETTLED;
            case PassResult.Decided(Decision decision) -> switch (decision) {
                case Decision.Act act -> AT_ONCE;
                case Decision.Await await -> after(await.reason());
                case Decision.Blocked blocked -> SETTLED;
                case Decision.Settled settled -> SETTLED;
            };
        };
    }

    private static Duration after(Reason awaited) {
        return switch (awaited) {
            case Bootstrapping -> BEGINNING;
            case MemberDown, QuorumLost, MembersUnreachable -> WAITING;
            default -> MOVING;
        };
    }
}
