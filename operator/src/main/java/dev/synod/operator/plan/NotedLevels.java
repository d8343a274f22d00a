package dev.synod.operator.plan;

import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Levels of the data formats, as stored in the bootstrap record. With them, the operator refuses an image
 * that cannot read the volumes, before any pod runs it.
 *
 * @param inUse the level in use, or the one to which the operator has started to raise the members
 * @param byImage the highest level that the members supported with an image, for images that all of them ran
 */
public record NotedLevels(int inUse, SortedMap<String, Integer> byImage) {
    /** No image is known. */
    public static final NotedLevels NONE = new NotedLevels(Confirmed.Levels.FIRST.inUse(), new TreeMap<>());

    private static final int IMAGES_MAX = 16;

    public NotedLevels {
        byImage = new TreeMap<>(byImage);
    }

    /** The levels of a cluster whose operator was of the first release, and stored no levels. */
    public static NotedLevels ofFirstRelease(String image) {
        return NONE.with(image, Confirmed.Levels.FIRST.supported());
    }

    /** Returns the same with the level that the members support when all of them run {@code image}. */
    public NotedLevels with(String image, int supported) {
        SortedMap<String, Integer> images = new TreeMap<>(byImage);
        images.remove(image);
        if (images.size() >= IMAGES_MAX) {
            // Forget the image with the highest level, which will be refused last.
            images.remove(
                    images.entrySet().stream().max(Comparator.comparing(Map.Entry::getValue)).orElseThrow()
                            .getKey());
        }
        images.put(image, supported);
        return new NotedLevels(inUse, images);
    }

    /** Returns the same with a higher level in use. */
    public NotedLevels raisedTo(int level) {
        return new NotedLevels(Math.max(inUse, level), byImage);
    }

    /** Whether members with this image could not read their volumes. An unknown image is not refused. */
    public boolean isTooOld(String image) {
        return byImage.getOrDefault(image, inUse) < inUse;
    }
}
