package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.model.Names;
import org.junit.jupiter.api.Test;

/** When a change of the leader is reported by an event. */
final class NamedLeadersTest {
    private static final Names ORDERS = new Names("orders", "shop");

    private final NamedLeaders leaders = new NamedLeaders();

    @Test
    void theSameLeaderAfterALostQuorumIsNotReportedAsAChange() {
        assertThat(leaders.isAnother(ORDERS, "orders-1", "orders-1")).isFalse();
        assertThat(leaders.isAnother(ORDERS, null, "orders-1")).isFalse();
    }

    @Test
    void anotherLeaderIsAChangeEvenAfterATimeWithoutAQuorum() {
        assertThat(leaders.isAnother(ORDERS, "orders-1", "orders-1")).isFalse();
        assertThat(leaders.isAnother(ORDERS, null, "orders-2")).isTrue();
        assertThat(leaders.isAnother(ORDERS, "orders-2", "orders-0")).isTrue();
    }

    @Test
    void aNewActiveOperatorContinuesFromTheStatus() {
        assertThat(leaders.isAnother(ORDERS, "orders-1", "orders-2")).isTrue();
    }

    @Test
    void theFirstLeaderIsNotReportedAsAChange() {
        assertThat(leaders.isAnother(ORDERS, null, "orders-0")).isFalse();
        leaders.forget(ORDERS);
        assertThat(leaders.isAnother(ORDERS, null, "orders-1")).isFalse();
    }
}
