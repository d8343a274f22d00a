package dev.synod.admin.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A folder of backups. Their names, such as {@code 20261123T030000Z-7d4cbe29.backup}, contain the time in UTC
 * and the beginning of the cluster's id. Files with other names are ignored.
 */
public final class BackupFolder {
    /** The suffix of a backup that is not complete yet. */
    public static final String WRITING = ".writing";

    /** The form of the names, for messages. */
    public static final String FORM = "TIME-CLUSTER.backup";

    /** Writing never takes this long: an older unfinished file was left by a process that was killed. */
    private static final Duration ABANDONED = Duration.ofHours(1);

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'");
    private static final Pattern NAME =
            Pattern.compile("([0-9]{8}T[0-9]{6}Z)-([0-9a-f]{8})\\.backup(" + Pattern.quote(WRITING) + ")?");

    private final Path folder;

    /** @param folder must exist */
    public BackupFolder(Path folder) {
        this.folder = folder;
    }

    private record Found(Path file, Instant made, String cluster, boolean whole) {
        static @Nullable Found of(Path file) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (!name.matches() || !Files.isRegularFile(file)) {
                return null;
            }
            try {
                return new Found(file, LocalDateTime.parse(name.group(1), TIME).toInstant(ZoneOffset.UTC),
                        name.group(2), name.group(3) == null);
            } catch (DateTimeParseException e) {
                return null; // the name contains no valid time
            }
        }

        boolean isCalledAs(Found other) {
            return file.getFileName().equals(other.file.getFileName());
        }
    }

    /**
     * The file for a new backup. Its name sorts after those of all other backups of the cluster, even if the
     * clock was set back.
     */
    public Path file(Instant now, UUID cluster) throws IOException {
        Instant after =
                found().stream().filter(each -> each.whole() && each.cluster().equals(prefix(cluster)))
                        .map(found -> found.made().plusSeconds(1)).max(Comparator.naturalOrder()).orElse(now);
        return name(after.isAfter(now) ? after : now, cluster);
    }

    private Path name(Instant now, UUID cluster) {
        return folder.resolve(TIME.format(now.atOffset(ZoneOffset.UTC)) + "-" + prefix(cluster) + ".backup");
    }

    private static String prefix(UUID cluster) {
        return cluster.toString().substring(0, 8);
    }

    /**
     * The newest backup of each cluster, according to its name. The keys are the beginnings of the clusters'
     * ids.
     */
    public SortedMap<String, Path> newest() throws IOException {
        SortedMap<String, Path> newest = new TreeMap<>();
        found().stream().filter(Found::whole).sorted(Comparator.comparing(Found::made))
                .forEach(each -> newest.put(each.cluster(), each.file()));
        return newest;
    }

    /**
     * Deletes the oldest backups of a cluster, and unfinished files that other writers left behind. The
     * backup that was just written is always kept, even if the clock was set back.
     *
     * @param written the backup that was just written
     * @param keep how many backups to keep, including that one; at least 1
     * @return the deleted files
     */
    public List<Path> prune(Path written, int keep) throws IOException {
        Found newest = Found.of(written);
        if (newest == null || keep < 1) {
            throw new IllegalArgumentException(
                    written + " must be a backup in this folder, and " + keep + " must be at least 1");
        }
        List<Found> same = found().stream().filter(each -> each.cluster().equals(newest.cluster())).toList();
        List<Path> deleted = new ArrayList<>();
        List<Found> others = same.stream().filter(each -> each.whole() && !each.isCalledAs(newest))
                .sorted(Comparator.comparing(Found::made)).toList();
        for (Found old : others.subList(0, Math.max(0, others.size() - (keep - 1)))) {
            Files.deleteIfExists(old.file());
            deleted.add(old.file());
        }
        for (Found left : same) {
            if (!left.whole() && left.made().isBefore(newest.made().minus(ABANDONED))) {
                Files.deleteIfExists(left.file());
                deleted.add(left.file());
            }
        }
        return deleted;
    }

    private List<Found> found() throws IOException {
        List<Found> found = new ArrayList<>();
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Found backup = Found.of(file);
                if (backup != null) {
                    found.add(backup);
                }
            }
        }
        return found;
    }
}
