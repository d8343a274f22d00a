package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NamesTest {
    private static final Names NAMES = new Names("orders", "shop");

    @Test
    void messagesNameMembersByTheirPods() {
        String id = "voter 12345678-0000-4000-8000-000000000000";
        assertThat(PodNames.in("the pod of voter 0 waits for observer 11, the volume of voter 2 and " + id,
                new Names("stock", "shop")))
                .isEqualTo("the pod stock-0 waits for stock-observers-11, the volume of stock-2 and " + id);
    }

    @Test
    void everyPlaceIsFoundByItsPodAndByItsAddress() {
        for (int ordinal = 0; ordinal < 64; ordinal++) {
            for (Slot slot : List.of(Slot.voter(ordinal), Slot.observer(ordinal))) {
                assertThat(NAMES.slotOfPod(NAMES.pod(slot))).isEqualTo(slot);
                assertThat(NAMES.slotOfAddress(NAMES.address(slot, 7401))).isEqualTo(slot);
            }
        }
        assertThat(NAMES.address(Slot.observer(11), 7401))
                .isEqualTo("orders-observers-11.orders-peers.shop.svc:7401");
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "orders-", "orders-01", "orders-x", "stock-0", "orders-eu-0"})
    void otherPodsHaveNoOrdinal(String pod) {
        assertThat(NAMES.slotOfPod(pod)).isNull();
    }

    @Test
    void anAddressOutsideTheClusterHasNoSlot() {
        assertThat(NAMES.slotOfAddress("orders-0.stock-peers.shop.svc:7401")).isNull();
        assertThat(NAMES.slotOfAddress("127.0.0.1:7401")).isNull();
    }

    @Test
    void theRecordOfTheCreationCanBeRead() {
        BootstrapRecord record = new BootstrapRecord(new Latch(new UUID(1, 2),
                List.of(new UUID(3, 4), new UUID(5, 6)), true), "synod/sidecar:1", 16 << 20);
        ConfigMap stored = record.toConfigMap(Clusters.desired("voters: {}"));
        assertThat(stored.getMetadata().getName()).isEqualTo("orders-bootstrap");
        assertThat(BootstrapRecord.of(stored)).isEqualTo(record);
        assertThat(stored.getData()).as("as an older operator writes it").doesNotContainKey(
                "provisionedStateBytes");
        BootstrapRecord larger = new BootstrapRecord(record.latch(), record.image(), 64 << 20);
        assertThat(BootstrapRecord.of(larger.toConfigMap(Clusters.desired("voters: {}"))))
                .isEqualTo(larger);
    }

    @Test
    void anInvalidBootstrapRecordIsRefusedWithTheReason() {
        ConfigMap stored =
                new BootstrapRecord(new Latch(new UUID(1, 2), List.of(), true), "i", 16 << 20)
                        .toConfigMap(Clusters.desired("voters: {}"));
        stored.getData().put("initialised", "perhaps");
        assertThatThrownBy(() -> BootstrapRecord.of(stored)).hasMessageContainingAll("initialised",
                "'perhaps'",
                "true or false");
        stored.getData().remove("initialised");
        assertThatThrownBy(() -> BootstrapRecord.of(stored)).hasMessageContaining("missing");
        stored.getData().putAll(Map.of("initialised", "true", "provisionedStateBytes", "64Mi"));
        assertThatThrownBy(() -> BootstrapRecord.of(stored)).hasMessageContainingAll("provisionedStateBytes",
                "'64Mi'", "a number of bytes");
    }
}
