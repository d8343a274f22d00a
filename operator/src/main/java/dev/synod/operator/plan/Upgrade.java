package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Levels;
import dev.synod.operator.plan.Observed.Pod;
import dev.synod.spec.OldestRelease;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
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
 *   another image runs a member with a lower level, or one before the {@link OldestRelease}, the image is
 *   refused too, before a second pod gets it.
 *   <li>If all members are before that release, a rolling restart would mix them with current ones. So they
 *   are only stopped, for a hibernation.
 *   <li>When nothing else is left to do, the level is raised: to the one in the spec, or automatically when
 *   the cluster has been Ready for long enough.
 * </ol>
 *
 * @param noted the recorded levels
 * @param newImage the image that is being rolled out, if not all members run it yet
 * @param refusedImage the desired image, if the members do not get it
 * @param levelMax the highest level that the spec allows; empty if the level is raised automatically
 * @param after how long the cluster must be Ready before that
 * @param readySince since when it has been Ready; empty if it is not
 * @param hold what a user must set before they get that image; empty if it is refused as too old
 */
public record Upgrade(
        NotedLevels noted, Optional<String> newImage, Optional<String> refusedImage, OptionalInt levelMax,
        Duration after, Optional<Instant> readySince, String hold) {
    /** The level that is recorded for an image before the {@link OldestRelease}, so that it stays refused. */
    private static final int OF_REFUSED_RELEASE = Levels.FIRST.supported();

    /** Without a hold. */
    public Upgrade(NotedLevels noted, Optional<String> newImage, Optional<String> refusedImage,
            OptionalInt levelMax, Duration after, Optional<Instant> readySince) {
        this(noted, newImage, refusedImage, levelMax, after, readySince, "");
    }

    /** Returns the same with a hold, or with none for an empty text. */
    public Upgrade heldBy(String reason) {
        return new Upgrade(noted, newImage, refusedImage, levelMax, after, readySince, reason);
    }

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
        return confirmed == null ? new Levels(noted.inUse(), noted.inUse()) : confirmed.levels();
    }

    /** The highest level that the image of a pod may support. */
    private static int supportedIn(Slot slot, Pod pod, Observed observed, Levels levels) {
        if (pod.sidecar() == Observed.SidecarState.TOO_OLD) {
            return Math.max(Levels.FIRST.supported(), levels.inUse() - 1);
        }
        ObservedMember member = observed.members().get(slot);
        return member != null && member.isTooOld() ? OF_REFUSED_RELEASE : Integer.MAX_VALUE;
    }

    /**
     * Why the members of a cluster with a quorum are not changed; null if they may be. If only some are too
     * old, the rolling restart continues and replaces them. A single pod may always get another image.
     */
    static @Nullable Decision ofOldMembers(Desired desired, Observed observed) {
        Collection<ObservedMember> members = observed.members().values();
        boolean replacesAll = observed.pods().size() == 1 && observed.pods().entrySet().stream()
                .noneMatch(pod -> isNew(pod.getValue(), pod.getKey(), desired));
        if (desired.hibernate() || replacesAll || !members.stream().allMatch(ObservedMember::isTooOld)) {
            return null;
        }
        return members.stream().findFirst().map(member -> new Decision.Blocked(Reason.ImageTooOld,
                OldestRelease.refusal("release %s of the members".formatted(member.version())))).orElse(null);
    }

    /** The step when nothing else is left to do; null if there is none. */
    @Nullable
    Decision last(Observed observed, Levels levels) {
        if (!hold.isEmpty()) {
            return new Decision.Blocked(Reason.UpgradeHeld,
                    "the members keep %s, because %s".formatted(observed.image(), hold));
        }
        if (refusedImage.isPresent()) {
            String image = refusedImage.get();
            return new Decision.Blocked(Reason.ImageTooOld,
                    tooOld(image, noted.byImage().getOrDefault(image, 0), observed));
        }
        String image = observed.image();
        if (image != null && noted.byImage().getOrDefault(image, levels.supported()) < levels.supported()) {
            // A member did not respond when the image was recorded, so its level was unknown.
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
        if (supported == OF_REFUSED_RELEASE) {
            return OldestRelease.refusal("the image " + image) + ". The members keep " + observed.image();
        }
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
