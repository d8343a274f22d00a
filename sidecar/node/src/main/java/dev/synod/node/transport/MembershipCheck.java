package dev.synod.node.transport;

import dev.synod.node.tls.Membership;
import dev.synod.paxos.Configuration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which members may use their certificates here: those of the configuration.
 *
 * <p>While this member knows no leader, others may, too. Its configuration may then be outdated, and the
 * callers may have replaced all members that it knows. A member that has just left may still connect for a
 * while, because it must learn that it was removed.
 */
final class MembershipCheck implements Membership {
    static final long LEAVE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier clock;
    private final Map<UUID, Long> left = new HashMap<>();
    private BooleanSupplier led = () -> false;
    private Configuration configuration = Configuration.NONE;

    MembershipCheck(LongSupplier clock) {
        this.clock = clock;
    }

    /** Whether this member knows a leader. */
    void ledWhen(BooleanSupplier known) {
        led = known;
    }

    void configured(Configuration now) {
        long nanos = clock.getAsLong();
        left.values().removeIf(since -> nanos - since >= LEAVE_NANOS);
        configuration.everyone().forEach(member -> left.put(member.uuid(), nanos));
        now.everyone().forEach(member -> left.remove(member.uuid()));
        configuration = now;
    }

    @Override
    public @Nullable String refusal(UUID member) {
        Long since = left.get(member);
        boolean leaving = since != null && clock.getAsLong() - since < LEAVE_NANOS;
        return configuration.member(member) != null || leaving || !led.getAsBoolean()
                ? null
                : "member " + member + " does not belong to the cluster: it was removed, or is not added yet";
    }
}
