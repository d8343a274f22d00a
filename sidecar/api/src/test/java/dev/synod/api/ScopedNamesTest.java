package dev.synod.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The meaning of {@code @NAMESPACE/} at the beginning of a name. */
final class ScopedNamesTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            stock,                own/stock
            common/stock,         own/common/stock
            @common/stock,        common/stock
            @common/a/b,          common/a/b
            @common/,             common/
            @own/stock,           own/stock
            @a/@b/c,              a/@b/c
            @,                    own/@
            @a,                   own/@a
            @/x,                  own/@/x
            @@a/x,                own/@@a/x
            @a*/x,                own/@a*/x
            _synod-job/@common/x, own/_synod-job/@common/x
            """)
    void onlyAValidNamespaceAtTheBeginningIsAScope(String given, String stored) {
        assertThat(ScopedNames.stored("own", given)).isEqualTo(stored);
        assertThat(ScopedNames.scope(given) + ScopedNames.local(given)).isEqualTo(given);
    }

    @Test
    void anEmptyNamespaceIsTheDefault() {
        assertThat(ScopedNames.stored("", "stock")).isEqualTo("default/stock");
    }

    @Test
    void aPrefixComesAfterTheScope() {
        assertThat(ScopedNames.prefixed("jobs/", "@common/a")).isEqualTo("@common/jobs/a");
        assertThat(ScopedNames.prefixed("jobs/", "a")).isEqualTo("jobs/a");
    }
}
