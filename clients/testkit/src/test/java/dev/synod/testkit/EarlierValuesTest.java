package dev.synod.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.client.Coordination;
import dev.synod.client.KeyRange;
import dev.synod.client.KeyValue;
import dev.synod.client.Value;
import org.junit.jupiter.api.Test;

@SynodTest
final class EarlierValuesTest {
    @Test
    void theValuesOfAnEarlierRevisionCanBeReadAfterTheyWereDeleted(TestCluster cluster) {
        try (Coordination application = cluster.connect(0)) {
            application.values().put("color/roof", Value.of("red"));
            long painted = application.values().put("color/door", Value.of("blue"));

            assertThat(application.values().deleteAsync("color/door").join()).isTrue();
            assertThat(application.values().deleteAsync("color/door").join()).isFalse();

            assertThat(application.values().get("color/door")).isEmpty();
            assertThat(application.values().getAt("color/door", painted).orElseThrow().value())
                    .isEqualTo(Value.of("blue"));
            assertThat(application.values().listAt(KeyRange.prefix("color/"), painted).values())
                    .extracting(KeyValue::key).containsExactly("color/door", "color/roof");
        }
    }
}
