package dev.synod.group;

import dev.synod.group.GroupOwner.Warning;
import org.jspecify.annotations.Nullable;

/** Warns the client of a replica once when a condition has lasted that is normal for a moment. */
final class LastingWarning {
    private final GroupOwner owner;
    private final Alarm alarm;
    private final Warning warning;
    /** Null while the condition does not hold. */
    private @Nullable Long sinceNanos;
    private boolean hasWarned;

    LastingWarning(GroupOwner owner, Alarm alarm, Warning warning) {
        this.owner = owner;
        this.alarm = alarm;
        this.warning = warning;
    }

    void follow(boolean holds, long afterNanos) {
        if (!holds) {
            sinceNanos = null;
            hasWarned = false;
            return;
        }
        long since = sinceNanos == null ? alarm.nowNanos() : sinceNanos;
        sinceNanos = since;
        if (!hasWarned && alarm.hasPassed(since + afterNanos)) {
            hasWarned = true;
            owner.warn(warning);
        }
    }
}
