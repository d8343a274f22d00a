package dev.synod.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class SparesTest {
    private static final int SEGMENT_BYTES = 20 << 10;
    private static final int STEP_BYTES = 8 << 10;
    private static final VolumeLimits LIMITS = new VolumeLimits(SEGMENT_BYTES, 4 << 10, 0, 1, 1);
    /** The first two are reserves. */
    private static final String NEXT_SEGMENT = "spare-3";

    private final MemoryDisk disk = new MemoryDisk();
    private final Spares spares = new Spares(Samples.checked(disk), LIMITS);

    @Test
    void theNextSegmentIsFilledOneStepAtATime() throws Exception {
        for (int bytes : new int[] {STEP_BYTES, 2 * STEP_BYTES, SEGMENT_BYTES}) {
            assertThat(spares.isUsedUp()).isTrue();
            spares.replenish(STEP_BYTES);
            assertThat(disk.bytes(NEXT_SEGMENT)).hasSize(bytes);
            assertThat(spares.isFilling()).isEqualTo(bytes < SEGMENT_BYTES);
        }
        assertThat(spares.areIncomplete()).isFalse();
    }

    @Test
    void aSegmentThatIsNeededBetweenTwoStepsIsCompletedAtOnce() throws Exception {
        spares.replenish(STEP_BYTES);
        assertThat(spares.take(2 * SEGMENT_BYTES, false))
                .isEqualTo(new Spares.Spare(NEXT_SEGMENT, 2 * SEGMENT_BYTES));
        assertThat(disk.bytes(NEXT_SEGMENT)).hasSize(2 * SEGMENT_BYTES);
        assertThat(spares.isFilling()).isFalse();
    }

    @Test
    void aStartDeletesASegmentThatWasFilledInPart() {
        spares.replenish(STEP_BYTES);
        new Spares(Samples.checked(disk), LIMITS).adopt(disk.list());
        assertThat(disk.list()).containsExactly("spare-1", "spare-2");
    }
}
