package dev.synod.operator.model;

import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.NotedLevels;
import dev.synod.operator.plan.Slot;
import dev.synod.spec.SidecarMemory;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The bootstrap record of a cluster, in a ConfigMap that the cluster owns: its identity, its initial voters,
 * and whether they may vote. It also contains the recorded image and the memory of the members. The status of
 * a cluster may be lost, but this record must not be.
 *
 * @param latch identity, initial voters and whether they may vote
 * @param image the image of the sidecar: the last desired image that all members ran; before that, the
 *     default image when the cluster was created
 * @param provisionedBytes size of the state for which members need memory
 * @param levels the levels of the data formats: in use, and supported by images
 */
public record BootstrapRecord(
        Latch latch, String image, long provisionedBytes, NotedLevels levels) {
    private static final String CLUSTER = "clusterId";
    private static final String INITIAL = "initialVoters";
    private static final String INITIALISED = "initialised";
    /**
     * Replaces "false" once there is an initial state. Operators before release 0.3.0 refuse this value. They
     * would format the remaining volumes without that state, and the states of the members would differ.
     */
    private static final String FORMATTING = "formatting";
    /** Replaces "false" during a restore. Those operators refuse it too, and create no empty cluster. */
    private static final String RESTORING = "restoring";
    private static final String NO_BACKUP = "startedWithoutBackup";
    private static final String FIRST_LEVEL = "firstLevel";
    private static final String FIRST_REVISION = "firstRevision";
    private static final String IMAGE = "image";
    private static final String PROVISIONED = "provisionedStateBytes";
    private static final String LEVEL = "level";
    private static final String LEVELS_OF_IMAGES = "levelsOfImages";
    private static final String RECOVERY_ORDINAL = "recoveryVoter";
    private static final String RECOVERY_SURVIVOR = "recoveryFromMember";
    private static final String RECOVERY_CLUSTER = "recoveryClusterId";
    private static final String RECOVERY_MEMBER = "recoveryMemberId";
    private static final String RECOVERY_WRITING = "recoveryWriting";
    private static final String RECOVERY_REFUSED = "recoveryRefused";
    private static final String RECOVERY_DONE = "recoveryDone";
    private static final String AWAY_SINCE = "noQuorumSince";
    private static final String AWAY_SEEN = "noQuorumSeen";

    /** Creates the record of a new cluster. */
    public BootstrapRecord(Latch latch, String image, long provisionedBytes) {
        this(latch, image, provisionedBytes, NotedLevels.NONE);
    }

    /** Returns the same with another latch. */
    public BootstrapRecord with(Latch other) {
        return new BootstrapRecord(other, image, provisionedBytes, levels);
    }

    /**
     * Returns the record of the created cluster, whose initial voters may vote.
     *
     * @param defaultImage the operator's default image, which may have changed since the first pass
     */
    public BootstrapRecord initialisedWith(String defaultImage) {
        return new BootstrapRecord(latch.set(), defaultImage, provisionedBytes, levels);
    }

    /** Returns the same with memory for a state of another size. */
    public BootstrapRecord provisioned(long stateBytes) {
        return new BootstrapRecord(latch, image, stateBytes, levels);
    }

    /**
     * Returns the same with another image, which all members run, and the level that they support with it.
     */
    public BootstrapRecord pinned(String other, int supported) {
        return new BootstrapRecord(latch, other, provisionedBytes, levels.with(other, supported));
    }

    /** Returns the same with the level that members support with an image. */
    public BootstrapRecord supporting(String other, int supported) {
        return new BootstrapRecord(latch, image, provisionedBytes, levels.with(other, supported));
    }

    /**
     * Returns the same with a level in use.
     *
     * @param asked the desired image. While members change to it, their supported level does not belong to
     *     one image
     * @param running an image that members run, all of which support the level. It becomes the recorded image
     *     if the cluster could not go back to the earlier one
     */
    public BootstrapRecord raisedTo(int level, String asked, int supported, String running) {
        NotedLevels known = (asked.equals(image) ? levels.with(image, supported) : levels).raisedTo(level);
        return known.isTooOld(image)
                ? new BootstrapRecord(latch, running, provisionedBytes,
                        known.with(running, Math.max(level, supported)))
                : new BootstrapRecord(latch, image, provisionedBytes, known);
    }

    /** The ConfigMap that stores the record. */
    public ConfigMap toConfigMap(DesiredObjects desired) {
        Map<String, String> data = new TreeMap<>(Map.of(
                CLUSTER, latch.cluster().toString(),
                INITIAL, String.join("\n", latch.initial().stream().map(UUID::toString).toList()),
                INITIALISED, latch.restore() == Latch.Restore.RUNNING
                        ? RESTORING
                        : String.valueOf(latch.initialised()),
                IMAGE, image,
                LEVEL, String.valueOf(levels.inUse()),
                LEVELS_OF_IMAGES, String.join("\n", levels.byImage().entrySet().stream()
                        .map(entry -> entry.getValue() + " " + entry.getKey()).toList())));
        put(data, NO_BACKUP, latch.restore() == Latch.Restore.EMPTY ? "true" : null);
        Latch.Start start = latch.start();
        if (start != null) {
            data.put(FIRST_LEVEL, String.valueOf(start.level()));
            data.put(FIRST_REVISION, String.valueOf(start.revision()));
            data.replace(INITIALISED, "false", FORMATTING);
        }
        if (provisionedBytes != SidecarMemory.STATE_BYTES_MIN) {
            data.put(PROVISIONED, String.valueOf(provisionedBytes));
        }
        Latch.Recovery recovery = latch.recovery();
        if (recovery != null) {
            data.put(RECOVERY_ORDINAL, String.valueOf(recovery.slot().ordinal()));
            data.put(RECOVERY_SURVIVOR, recovery.survivor().toString());
            data.put(RECOVERY_CLUSTER, recovery.cluster().toString());
            data.put(RECOVERY_MEMBER, recovery.member().toString());
            data.put(RECOVERY_WRITING, String.valueOf(recovery.writing()));
        }
        Latch.Notes notes = latch.notes();
        put(data, RECOVERY_REFUSED, notes.refused());
        put(data, RECOVERY_DONE, notes.done());
        put(data, AWAY_SINCE, notes.away() == null ? null : notes.away().since());
        put(data, AWAY_SEEN, notes.away() == null ? null : notes.away().seen());
        return new ConfigMapBuilder().withMetadata(desired.meta(desired.names().bootstrap()))
                .withData(data)
                .build();
    }

    private static void put(Map<String, String> data, String name, @Nullable Object value) {
        if (value != null) {
            data.put(name, value.toString());
        }
    }

    /**
     * Reads the stored record.
     *
     * @throws IllegalArgumentException with the ConfigMap, the field and what is allowed, if a user has made
     *     it invalid
     */
    public static BootstrapRecord of(ConfigMap stored) {
        String initialised = field(stored, INITIALISED);
        if (!List.of("true", "false", FORMATTING, RESTORING).contains(initialised)) {
            throw wrong(stored, INITIALISED, initialised, "true or false");
        }
        List<UUID> initial = Stream.of(field(stored, INITIAL).split("\n")).filter(line -> !line.isBlank())
                .map(line -> uuid(stored, INITIAL, line)).toList();
        Latch latch = new Latch(uuid(stored, CLUSTER, field(stored, CLUSTER)), initial, start(stored),
                initialised.equals("true"), restore(stored), recovery(stored), notes(stored));
        return new BootstrapRecord(latch, field(stored, IMAGE), provisioned(stored),
                levels(stored));
    }

    private static Latch.Restore restore(ConfigMap stored) {
        if (field(stored, INITIALISED).equals(RESTORING)) {
            return Latch.Restore.RUNNING;
        }
        return stored.getData().containsKey(NO_BACKUP) ? Latch.Restore.EMPTY : Latch.Restore.NONE;
    }

    private static Latch.@Nullable Start start(ConfigMap stored) {
        String revision = stored.getData().get(FIRST_REVISION);
        if (revision == null) {
            return null;
        }
        if (!revision.matches("[1-9][0-9]{0,15}")) {
            throw wrong(stored, FIRST_REVISION, revision, "a positive number of at most 16 digits");
        }
        return new Latch.Start(level(stored, FIRST_LEVEL, field(stored, FIRST_LEVEL)),
                Long.parseLong(revision));
    }

    private static NotedLevels levels(ConfigMap stored) {
        String inUse = stored.getData().get(LEVEL);
        if (inUse == null) {
            return NotedLevels.ofFirstRelease(field(stored, IMAGE));
        }
        NotedLevels levels = NotedLevels.NONE.raisedTo(level(stored, LEVEL, inUse));
        for (String line : stored.getData().getOrDefault(LEVELS_OF_IMAGES, "").lines().toList()) {
            String[] words = line.split(" ", 2);
            if (words.length == 2) {
                levels = levels.with(words[1], level(stored, LEVELS_OF_IMAGES, words[0]));
            }
        }
        return levels;
    }

    private static int level(ConfigMap stored, String name, String text) {
        if (!text.matches("[1-9][0-9]{0,3}")) {
            throw wrong(stored, name, text, "a number from 1 to 9999");
        }
        return Integer.parseInt(text);
    }

    /** Older operators did not write this field. Their members have memory for the default size. */
    private static long provisioned(ConfigMap stored) {
        String text = stored.getData().get(PROVISIONED);
        if (text == null) {
            return SidecarMemory.STATE_BYTES_MIN;
        }
        if (!text.matches("[1-9][0-9]{0,11}")) {
            throw wrong(stored, PROVISIONED, text, "a number of bytes");
        }
        return Math.max(SidecarMemory.STATE_BYTES_MIN, Long.parseLong(text));
    }

    /** Whether a recovery or a restore is in progress. */
    public static boolean notesRecovery(ConfigMap stored) {
        return stored.getData() != null && (stored.getData().containsKey(RECOVERY_ORDINAL)
                || RESTORING.equals(stored.getData().get(INITIALISED)));
    }

    private static Latch.@Nullable Recovery recovery(ConfigMap stored) {
        String ordinal = stored.getData().get(RECOVERY_ORDINAL);
        if (ordinal == null) {
            return null;
        }
        if (!ordinal.matches("[0-9]{1,5}")) {
            throw wrong(stored, RECOVERY_ORDINAL, ordinal, "the number of a voter's pod");
        }
        return new Latch.Recovery(Slot.voter(Integer.parseInt(ordinal)),
                uuid(stored, RECOVERY_SURVIVOR, field(stored, RECOVERY_SURVIVOR)),
                uuid(stored, RECOVERY_CLUSTER, field(stored, RECOVERY_CLUSTER)),
                uuid(stored, RECOVERY_MEMBER, field(stored, RECOVERY_MEMBER)),
                // Older operators did not write this field, and a user may not either. An existing Job also
                // shows that the volume may have been written.
                !stored.getData().getOrDefault(RECOVERY_WRITING, "false").equals("false"));
    }

    private static Latch.Notes notes(ConfigMap stored) {
        Instant since = instant(stored, AWAY_SINCE);
        Instant seen = instant(stored, AWAY_SEEN);
        return new Latch.Notes(optionalUuid(stored, RECOVERY_REFUSED), optionalUuid(stored, RECOVERY_DONE),
                since == null || seen == null ? null : new Latch.Away(since, seen));
    }

    private static @Nullable UUID optionalUuid(ConfigMap stored, String name) {
        String text = stored.getData().get(name);
        return text == null ? null : uuid(stored, name, text);
    }

    private static @Nullable Instant instant(ConfigMap stored, String name) {
        String text = stored.getData().get(name);
        try {
            return text == null ? null : Instant.parse(text);
        } catch (DateTimeParseException e) {
            throw wrong(stored, name, text, "a time such as 2026-11-23T12:00:00Z");
        }
    }

    private static String field(ConfigMap stored, String name) {
        String value = stored.getData() == null ? null : stored.getData().get(name);
        if (value == null) {
            throw wrong(stored, name, "missing", "what the operator wrote when it created the cluster");
        }
        return value;
    }

    private static UUID uuid(ConfigMap stored, String name, String text) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            throw wrong(stored, name, text, "a UUID");
        }
    }

    private static IllegalArgumentException wrong(ConfigMap stored, String name, String value,
            String allowed) {
        return new IllegalArgumentException("""
                the field %s of ConfigMap %s is '%s'; allowed: %s. Restore its previous value: without it, \
                the operator does not know whether this cluster was ever created"""
                .formatted(name, stored.getMetadata().getName(), value, allowed));
    }
}
