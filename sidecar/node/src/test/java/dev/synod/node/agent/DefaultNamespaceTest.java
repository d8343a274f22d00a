package dev.synod.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.coordination.v1.GetValueRequest;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

final class DefaultNamespaceTest {
    private static final byte TAG = 10;

    private final UnaryOperator<byte[]> complete = new DefaultNamespace("billing").inField(TAG);

    @Test
    void aMissingAndAnEmptyNamespaceAreReplaced() throws Exception {
        assertThat(GetValueRequest.parseFrom(complete.apply(new byte[0])).getNamespace())
                .isEqualTo("billing");
        assertThat(GetValueRequest.parseFrom(complete.apply(new byte[] {TAG, 0})).getNamespace())
                .isEqualTo("billing");
    }

    @Test
    void aRequestWithANamespaceAndAMalformedOneStayAsTheyAre() {
        byte[] named = {TAG, 1, 'a'};
        byte[] cut = {TAG + 8, 9};

        assertThat(complete.apply(named)).isSameAs(named);
        assertThat(complete.apply(cut)).isSameAs(cut);
    }
}
