package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Tuning;
import dev.synod.node.settings.Setting;
import dev.synod.spec.SettingFlags;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TuningTest {
    @Test
    void everyFieldIsASettingOfTheMembers() {
        for (RecordComponent field : Tuning.class.getRecordComponents()) {
            assertThat(SettingFlags.of(Map.of(field.getName(), "1s")))
                    .isSubsetOf(
                            Arrays.stream(Setting.values()).map(setting -> setting.flag() + "=1s").toList());
            assertThat(SettingFlags.variable(field.getName()))
                    .isIn(Arrays.stream(Setting.values()).map(Setting::variable).toList());
        }
    }

    @Test
    void theDefaultsAreThoseOfTheMembers() {
        assertThat(SidecarContainer.flags(Tuning.DEFAULT)).isNotEmpty().isSubsetOf(
                Arrays.stream(Setting.values()).map(set -> set.flag() + "=" + set.fallback()).toList());
    }
}
