package dev.synod.operator.status;

import dev.synod.crd.CoordinationClusterStatus.State;
import dev.synod.operator.plan.Confirmed;
import dev.synod.operator.plan.Confirmed.StateSize;
import dev.synod.operator.plan.Mebibytes;
import dev.synod.operator.plan.Observed;
import io.fabric8.kubernetes.api.model.Quantity;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reports the size of the replicated state in the status. The used size changes all the time, and would cause
 * a write in each pass. So it is only updated when it differs by more than an eighth of the size.
 */
final class StateSizeReport {
    private static final int TOLERATED_PART = 8;

    private StateSizeReport() {}

    /** Null before anything is known. Values that cannot be observed now keep their previous content. */
    static @Nullable State of(Optional<Observed> observed, @Nullable State before) {
        long provisioned = observed.map(Observed::provisionedBytes).orElse(0L);
        Confirmed confirmed = observed.map(Observed::confirmed).orElse(null);
        if (provisioned == 0 && confirmed == null) {
            return before;
        }
        State reported = before == null ? new State(null, null, null) : before;
        return new State(
                confirmed == null ? reported.size() : Mebibytes.text(confirmed.state().sizeBytes()),
                confirmed == null ? reported.used() : used(confirmed.state(), reported.used()),
                provisioned == 0 ? reported.provisioned() : Mebibytes.text(provisioned));
    }

    private static String used(StateSize now, @Nullable String reported) {
        long difference = reported == null ? Long.MAX_VALUE : Math.abs(bytes(reported) - now.usedBytes());
        return reported != null && difference <= now.sizeBytes() / TOLERATED_PART
                ? reported
                : Mebibytes.text(now.usedBytes());
    }

    /** Returns a value far from any real one if another program wrote the text. */
    private static long bytes(String reported) {
        try {
            return Quantity.getAmountInBytes(Quantity.parse(reported)).longValue();
        } catch (IllegalArgumentException | ArithmeticException e) {
            return Long.MAX_VALUE / 2;
        }
    }
}
