package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.node.core.StartException;
import org.junit.jupiter.api.Test;

final class JvmCheckTest {
    private static final String BOTH_COMPILERS = "mixed mode, sharing";
    private static final String C1_ALONE = "mixed mode, emulated-client, sharing";

    @Test
    void c2WithCompactHeadersIsRefusedAndTheErrorSaysWhatToChange() {
        assertThatThrownBy(() -> JvmCheck.check(25, BOTH_COMPILERS, () -> true))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("-XX:-UseCompactObjectHeaders");
    }

    @Test
    void eitherOfThemAloneIsAccepted() {
        assertThatCode(() -> JvmCheck.check(25, C1_ALONE, () -> true)).doesNotThrowAnyException();
        assertThatCode(() -> JvmCheck.check(25, BOTH_COMPILERS, () -> false)).doesNotThrowAnyException();
    }

    @Test
    void aJdkWithTheFixMayHaveBoth() {
        assertThatCode(() -> JvmCheck.check(27, BOTH_COMPILERS, () -> true)).doesNotThrowAnyException();
    }
}
