package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Levels;
import dev.synod.operator.plan.Observed.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the members start to use the data formats of a new release. Until then, a cluster can go back
 * to the previous release.
 *
 * <ol>
 *   <li>A level that the members already use is recorded first: a new cluster starts at its highest level,
 *   and {@code synodctl upgrade} also raises it.
 *   <li>An image that does not support the level in use is not rolled out. The members keep their image, all
 *   other changes continue, and then the status names the refused image.
 *   <li>The operator knows which level an image supports when all members have run it. If the first pod of
 *   another image runs a member of a release with a lower level, the image is refused too, before a second
 *   pod gets it.
 *   <li>When nothing else is left to do, the level is raised: to the one in the spec, or automatically when
 *   the cluster has been Ready for long enough.
 * </ol>
 *
 * @param noted the recorded levels
 * @param newImage the image that is being rolled out, if not all members run it yet
 * @param refusedImage the desired image, if the members could not read their volumes with it
 * @param levelMax the highest level that the spec allows; empty if the level is raised automatically
 * @param after how long the cluster must be Ready before that
 * @param readySince since when it has been Ready; empty if it is not
 */
public record Upgrade(
        NotedLevels noted, Optional<String> newImage, Optional<String> refusedImage, OptionalInt levelMax,
        Duration after,
        Optional<Instant> readySince) {
    /** The highest level of release 0.2.0. */
    private static final int SECOND_RELEASE_LEVEL = 4;

    /** The step that must precede every change of a pod; null if there is none. */
    @Nullable
    Decision first(Desired desired, Observed observed) {
        if (observed.latch() == null) {
            return null;
        }
        Levels levels = levels(observed);
        if (levels.inUse() > noted.inUse()) {
            return new Decision.Act(new Action.RaiseLevel(levels.inUse()), Reason.RecordingLevel,
                    "the operator records that the members use level %d of the data formats"
                            .formatted(levels.inUse()));
        }
        for (Map.Entry<Slot, Pod> pod : observed.pods().entrySet()) {
            Slot slot = pod.getKey();
            int supported = supportedIn(slot, pod.getValue(), observed, levels);
            if (supported < levels.inUse() && newImage.isPresent() && isNew(pod.getValue(), slot, desired)) {
                return new Decision.Act(new Action.RefuseImage(newImage.get(), supported), Reason.ImageTooOld,
                        tooOld(newImage.get(), supported, observed));
            }
        }
        return null;
    }

    /** After a hibernation all pods start with the new image, so no quorum is left if it is too old. */
    private Levels levels(Observed observed) {
        Confirmed confirmed = observed.confirmed();
        return confirmed == null ? new Levels(noted.inUse(), noted.inUse(), Set.of()) : confirmed.levels();
    }

    /** Whether the release of a member does not know the level of its volume. */
    boolean isTooOld(Slot slot, ObservedMember member, Observed observed) {
        Levels levels = levels(observed);
        boolean isUnknown = observed.confirmed() == null && noted.equals(NotedLevels.NONE); // just restored
        return supportedBy(slot, member, levels) < (isUnknown ? Integer.MAX_VALUE : levels.inUse());
    }

    /** The highest level that the image of a pod may support. */
    private static int supportedIn(Slot slot, Pod pod, Observed observed, Levels levels) {
        if (pod.sidecar() == Observed.SidecarState.TOO_OLD) {
            return Math.max(Levels.FIRST.supported(), levels.inUse() - 1);
        }
        ObservedMember member = observed.members().get(slot);
        return member == null ? Integer.MAX_VALUE : supportedBy(slot, member, levels);
    }

    /**
     * The level of a member's release, if that is an earlier one. The member cannot report it: it treats a
     * volume of a higher level as damaged.
     */
    private static int supportedBy(Slot slot, ObservedMember member, Levels levels) {
        if (levels.firstRelease().contains(slot)) {
            return Levels.FIRST.supported();
        }
        return member.version().matches("0\\.[12]\\..*") ? SECOND_RELEASE_LEVEL : Integer.MAX_VALUE;
    }

    /** The step when nothing else is left to do; null if there is none. */
    @Nullable
    Decision last(Observed observed, Levels levels) {
        if (refusedImage.isPresent()) {
            String image = refusedImage.get();
            return new Decision.Blocked(Reason.ImageTooOld,
                    tooOld(image, noted.byImage().getOrDefault(image, 0), observed));
        }
        String image = observed.image();
        if (image != null && noted.byImage().getOrDefault(image, levels.supported()) < levels.supported()) {
            // A member did not respond when the image was recorded, and was treated as one of the first
            // release.
            return new Decision.Act(new Action.PinImage(), Reason.PinningImage,
                    "all members run %s, and support level %d of the data formats with it"
                            .formatted(image, levels.supported()));
        }
        int level = Math.min(levels.supported(), wanted(levels, observed.at()));
        return level > levels.inUse() ? raise(level) : null;
    }

    /** Whether the pod runs the new image, and not one that was desired earlier. */
    private static boolean isNew(Pod pod, Slot slot, Desired desired) {
        return pod.hash().equals(desired.hash(slot.set()));
    }

    private String tooOld(String image, int supported, Observed observed) {
        return """
                the members cannot go back to %s: it supports level %d of the data formats, and the cluster \
                uses level %d. They keep %s: set spec.image to it, or to a later release"""
                .formatted(image, supported, noted.inUse(), observed.image());
    }

    /**
     * A recorded level counts as in use, so the members are raised to it even if the spec now has a lower
     * one.
     */
    private int wanted(Levels levels, Instant now) {
        boolean due = raisesAt(levels).filter(at -> !now.isBefore(at)).isPresent();
        return Math.max(noted.inUse(), due ? levels.supported() : levelMax.orElse(0));
    }

    /** When the level is raised automatically; empty if it is not. */
    public Optional<Instant> raisesAt(Levels levels) {
        return levels.supported() > levels.inUse() && levelMax.isEmpty()
                ? readySince.map(since -> since.plus(after))
                : Optional.empty();
    }

    private static Decision raise(int level) {
        return new Decision.Act(new Action.RaiseLevel(level), Reason.RaisingLevel, """
                the members use level %d of the data formats; images that do not support it are refused from \
                now on"""
                .formatted(level));
    }
}
