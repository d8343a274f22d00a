package dev.synod.operator.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.v1.MemberStatus;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Confirmed.StateSize;
import org.junit.jupiter.api.Test;

/** How the status of members is read, from this release and from older ones. */
final class StatusesTest {
    private static final long MIB = 1 << 20;

    private static StateSize state(MemberStatus.Builder status) {
        return Statuses.confirmed(new Names("orders", "shop"), status.build()).state();
    }

    @Test
    void aStateIsAsFullAsItsDataOrItsMemoryWhicheverIsNearerToItsLimit() {
        MemberStatus.Builder status = MemberStatus.newBuilder().setStateBytes(20 * MIB)
                .setStateBytesMax(64 * MIB).setStateMemoryBytesMax(96 * MIB);
        assertThat(state(status.setStateMemoryBytes(24 * MIB))).isEqualTo(new StateSize(64 * MIB, 20 * MIB));
        assertThat(state(status.setStateMemoryBytes(72 * MIB))).isEqualTo(new StateSize(64 * MIB, 48 * MIB));
    }

    @Test
    void aMemberThatReportsNoStateSizeHasTheDefaultSize() {
        assertThat(state(MemberStatus.newBuilder().setStateBytes(3 * MIB)))
                .isEqualTo(new StateSize(16 * MIB, 3 * MIB));
    }
}
