package dev.synod.operator.plan;

import dev.synod.operator.plan.ObservedMember.Agents;
import dev.synod.operator.plan.ObservedMember.Slowness;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The content of a volume; it is empty while its id is null. */
final class Volume {
    @Nullable UUID id;
    @Nullable UUID cluster;
    boolean activated;
    boolean faulty;
    boolean full;
    long applied;
    /** The end of its log, which survives a restart, unlike the applied index. */
    long last;

    void learn(long upTo) {
        applied = upTo;
        last = Math.max(last, applied);
    }

    /** What a member of a release reports that does not know its format. */
    ObservedMember unreadable() {
        return new ObservedMember(ObservedMember.Phase.FAULTY, id, cluster, activated, false, 0,
                new ObservedMember.Log(0, 0, 0, 0), ObservedMember.Electorate.NONE, false, "0.2.0",
                "the snapshot is damaged", 0, Slowness.NONE, Agents.NONE);
    }
}
