package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class NamesTest {
    @Test
    void aValidNameIsNotEscaped() {
        assertThat(Names.escape("orders/a_b-4.2")).isEqualTo("orders/a_b-4.2");
    }

    /** Two versions of an application must agree on the name of a lock. */
    @Test
    void anEscapedNameNeverChanges() {
        assertThat(Names.escape("order:42")).isEqualTo("order_42.da68380de022bac727782efee3c495d4");
    }

    @Test
    void differentTextsGiveDifferentValidNames() {
        List<String> texts = List.of("", " ", "a:b", "a b", "a_b", "größe", "🔒", "x".repeat(160),
                "x".repeat(161), "x".repeat(10_000), "x".repeat(10_001));

        assertThat(texts.stream().map(Names::escape)).doesNotHaveDuplicates()
                .allSatisfy(name -> Names.checked("lock", name, "n".repeat(63)));
    }
}
