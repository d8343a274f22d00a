package dev.synod.member.registry;

import dev.synod.member.GroupPlanning;
import dev.synod.member.Handovers;
import dev.synod.member.Part;
import dev.synod.member.Usage;
import dev.synod.member.tree.TreePart;
import java.util.List;

/** Lists the parts of this build. */
public final class PartRegistry {
    /** All parts. Every member has all of them, whichever ports it opens, because any voter may lead. */
    public static final List<Part.Factory> ALL =
            List.of(TreePart::new, Usage::new, Handovers::new, GroupPlanning::new);

    private PartRegistry() {}
}
