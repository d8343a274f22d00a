package dev.synod.simulation.world;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/** Consequences of faults, and random events of the network and the disks. */
enum Consequence {
    A_BIT_FLIPPED,
    A_SPOILED_WRITE_CAME_TO_LIGHT,
    DISK_WORK_LONG_DELAYED,
    FRAME_CUT_OFF_BY_PARTITION,
    FRAME_CUT_OFF_FOR_ITS_IDENTITY,
    FRAME_DAMAGED,
    FRAME_DUPLICATED,
    FRAME_LONG_DELAYED,
    FRAME_LOST,
    FRAME_LOST_WITH_ITS_CONNECTION,
    FRAME_REORDERED,
    FRAME_TO_NOBODY,
    FRAME_WITHOUT_SPACE,
    IDENTITY_FORKED_ALIVE,
    IDENTITY_FORKED_STOPPED,
    KILLED_BETWEEN_EFFECTS,
    NOTHING_THERE_TO_ROT,
    POWER_LOST_AT_A_DISK_OPERATION,
    PROCESS_HALTED,
    ROLLBACK_CALLED_OFF,
    ROLLED_BACK,
    ROLLED_BACK_MEMBER_BELIEVED,
    ROLLED_BACK_MEMBER_CONDEMNED,
    ROLLED_BACK_MEMBER_REFUSED,
    THE_WRITE_OF_A_PROMISE_WAS_SPOILED;

    /** Those that happen only in one of hundreds of runs. */
    private static final EnumSet<Consequence> RARE =
            EnumSet.of(FRAME_WITHOUT_SPACE, NOTHING_THERE_TO_ROT, ROLLED_BACK_MEMBER_BELIEVED,
                    ROLLED_BACK_MEMBER_CONDEMNED);

    private final String text = name().toLowerCase(Locale.ROOT).replace('_', ' ');

    /** The name in tables. */
    String text() {
        return text;
    }

    /** The names that must occur in any large batch, without the rare ones. */
    static List<String> demanded() {
        return EnumSet.complementOf(RARE).stream().map(Consequence::text).toList();
    }
}
