package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AttachmentTest {
    private static final long MS = 1_000_000;

    /** Their monotonic clocks start at different times. */
    @Test
    void twoClientsSendTheirHeartbeatsAtTheSameMoments() {
        long one = Attachment.aligned(8_110 * MS, 5_000 * MS, 100_000, 250 * MS);
        long other = Attachment.aligned(-900 * MS, -4_000 * MS, 100_001, 250 * MS);

        assertThat(one - 5_000 * MS).isEqualTo(3_000 * MS);
        assertThat(other + 4_000 * MS).isEqualTo(2_999 * MS);
    }
}
