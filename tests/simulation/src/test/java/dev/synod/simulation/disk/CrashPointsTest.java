package dev.synod.simulation.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.SeededRandom;
import dev.synod.storage.DiskFailedException;
import dev.synod.storage.DiskFullException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
final class CrashPointsTest {
    static final int SEGMENT_BYTES = 4 << 10;
    static final int ENTRY_BYTES_MAX = 700;
    private static final int STEPS = 40;

    /** With an even seed, the volume is encrypted. */
    private static VolumeRun fresh(long seed) {
        VolumeRun run = VolumeRun.fresh(seed, SEGMENT_BYTES, ENTRY_BYTES_MAX);
        return seed % 2 == 0 ? run.encrypted() : run;
    }

    /** Runs a script until the disk stops it. Returns whether the disk did. */
    private static boolean crashed(VolumeRun run, int steps) throws DiskFullException {
        try {
            run.start();
            for (int i = 0; i < steps; i++) {
                run.step();
            }
            return false;
        } catch (SimulatedCrash crash) {
            return true;
        }
    }

    static void everyCrashPoint(long seed, int steps, int survivals) throws DiskFullException {
        for (long number = 1; true; number++) {
            for (int survival = 0; survival < survivals; survival++) {
                VolumeRun run = fresh(seed);
                run.disk().crashBefore(number);
                if (!crashed(run, steps)) {
                    return;
                }
                run.useDisk(run.disk().copy(new SeededRandom(SeededRandom.mix(number) + survival)));
                if (survival == 0) {
                    run.disk().processDeath();
                } else {
                    run.disk().powerCut();
                }
                crashWithinRecovery(run, number + survival);
                run.start();
                run.step();
                run.step();
            }
        }
    }

    /** The first recovery is interrupted at some point, too. */
    private static void crashWithinRecovery(VolumeRun run, long draw) throws DiskFullException {
        run.disk().crashBefore(run.disk().operations() + 1 + Math.floorMod(SeededRandom.mix(draw), 25));
        try {
            run.start();
        } catch (SimulatedCrash crash) {
            if (draw % 3 == 0) {
                run.disk().processDeath();
            } else {
                run.disk().powerCut();
            }
        }
        run.disk().processDeath();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aCrashAtAnyOperationLosesNoAcknowledgedDataAndIsNeverReportedAsDamage(long seed)
            throws DiskFullException {
        everyCrashPoint(seed, STEPS, 2);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {3, 4, 5})
    void aCrashLosesNoAcknowledgedDataWithOtherOperationsEither(long seed) throws DiskFullException {
        everyCrashPoint(seed, STEPS, 4);
        for (long other = 200 * seed; other < 200 * seed + 50; other++) {
            crashesOverAndOver(other, 30);
            syncErrors(other, 10);
        }
    }

    static void crashesOverAndOver(long seed, int lives) throws DiskFullException {
        VolumeRun run = fresh(seed);
        SeededRandom random = new SeededRandom(seed).child("crashes");
        for (int life = 0; life < lives; life++) {
            run.disk().crashBefore(run.disk().operations() + 1 + random.below(random.chance(0.3) ? 30 : 300));
            try {
                run.start();
                while (true) {
                    run.step();
                }
            } catch (SimulatedCrash crash) {
                if (random.chance(0.3)) {
                    run.disk().processDeath();
                } else {
                    run.disk().powerCut();
                }
            }
        }
        run.start();
    }

    @Test
    void aMemberThatDiesOverAndOverKeepsEverythingAcknowledged() throws DiskFullException {
        for (long seed = 100; seed < 120; seed++) {
            crashesOverAndOver(seed, 30);
        }
    }

    static void syncErrors(long seed, int lives) throws DiskFullException {
        VolumeRun run = fresh(seed);
        SeededRandom random = new SeededRandom(seed).child("errors");
        run.start();
        for (int life = 0; life < lives; life++) {
            run.disk().order(DiskFault.SYNC_FAILED, 1 + random.below(20));
            try {
                while (run.disk().hits(DiskFault.SYNC_FAILED) <= life) {
                    run.step();
                }
                run.step();
            } catch (DiskFailedException expected) {
                // The process ends here.
            }
            // The page cache survives, and with it pages that never reached the disk: a start must not rest
            // on them.
            run.disk().processDeath();
            run.start();
            if (random.chance(0.5)) {
                run.step();
            }
            run.disk().powerCut();
            run.start();
        }
    }

    @Test
    void dataReadAfterAFailedSyncIsMadeDurableBeforeItIsUsed() throws DiskFullException {
        for (long seed = 1; seed <= 30; seed++) {
            syncErrors(seed, 10);
        }
    }

    @Test
    void afterAFailedSyncEveryCallIsRefused() throws DiskFullException {
        VolumeRun run = VolumeRun.fresh(5, SEGMENT_BYTES, ENTRY_BYTES_MAX);
        run.start();
        run.disk().order(DiskFault.SYNC_FAILED, 1);
        run.append(run.history().promised());
        assertThat(failure(() -> run.volume().sync())).isTrue();
        assertThat(failure(() -> run.volume().sync())).isTrue();
        assertThat(failure(() -> run.volume().seal())).isTrue();
        assertThat(failure(() -> run.volume().replenish())).isTrue();
    }

    private static boolean failure(Runnable call) {
        try {
            call.run();
            return false;
        } catch (DiskFailedException e) {
            return true;
        }
    }
}
