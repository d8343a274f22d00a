package dev.synod.backup;

import dev.synod.cli.backup.BackupFolder;
import dev.synod.cli.cluster.IncomingBackup;
import dev.synod.cli.command.CommandException;
import dev.synod.cli.command.ExitStatus;
import dev.synod.storage.VolumeKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The backups of all clusters that have had one name, as {@code NAME/CLUSTER-ID/TIME-RANDOM.backup}. The
 * random part keeps two writers from replacing or deleting each other's file.
 */
final class Backups implements AutoCloseable {
    /** Writing never takes this long: an older unfinished file was left by a process that was killed. */
    private static final Duration ABANDONED = Duration.ofHours(1);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile(
            "[^/]+/([0-9a-f-]{36})/([0-9]{8}T[0-9]{6}Z)-[0-9a-f]{8}\\.backup(?:\\.writing)?");

    private final Store store;
    private final String folder;
    private final VolumeKeys keys;

    Backups(Store store, String folder, VolumeKeys keys) {
        this.store = store;
        this.folder = folder;
        this.keys = keys;
    }

    private record Found(String name, String cluster, Instant made) {
        static Optional<Found> of(String name) {
            Matcher parts = NAME.matcher(name);
            try {
                return parts.matches()
                        ? Optional.of(
                                new Found(name, parts.group(1), TIME.parse(parts.group(2), Instant::from)))
                        : Optional.empty();
            } catch (DateTimeParseException e) {
                return Optional.empty(); // the name contains no valid time
            }
        }

        boolean isWhole() {
            return !name.endsWith(BackupFolder.WRITING);
        }
    }

    /** Reads the content of a backup. */
    interface Reader<T, E extends Exception> {
        T read(InputStream in) throws IOException, E;
    }

    private static List<Found> oldestFirst(List<String> names) {
        return names.stream().map(Found::of).flatMap(Optional::stream)
                .sorted(Comparator.comparing(Found::made).thenComparing(Found::name)).toList();
    }

    /**
     * The names of all backups, the oldest first.
     *
     * @throws CommandException if there are only files with other names, which may be renamed backups
     */
    List<String> names() throws IOException {
        List<String> files = store.list(folder);
        List<Found> found = oldestFirst(files);
        if (found.isEmpty() && !files.isEmpty()) {
            throw new CommandException(ExitStatus.DATA, """
                    %s has no backup with a name that synod-backup gives, but other files, such as %s; name \
                    the backup to restore, or delete these files""".formatted(this, files.getFirst()));
        }
        return found.stream().filter(Found::isWhole).map(Found::name).toList();
    }

    /** Fails if the first backup of this cluster would hide those of earlier clusters from a restore. */
    void refuseToHideOthers(UUID cluster) throws IOException {
        List<Found> found = oldestFirst(store.list(folder)).stream().filter(Found::isWhole).toList();
        if (!found.isEmpty() && found.stream().noneMatch(it -> it.cluster().equals(cluster.toString()))) {
            throw new CommandException(ExitStatus.CANNOT_CREATE, """
                    this cluster started empty, and its backup would hide those of an earlier cluster, such \
                    as %s in %s; restore that cluster, or use another prefix or claim"""
                    .formatted(found.getLast().name(), store));
        }
    }

    /**
     * Stores a backup, reads it back, and returns its name. The name sorts after all others, even if the
     * clock was set back. A backup that cannot be verified is deleted, because it would be the latest one.
     */
    String add(UUID cluster, Instant now, Store.Content content) throws IOException {
        Instant made = oldestFirst(store.list(folder)).stream().map(found -> found.made().plusSeconds(1))
                .filter(now::isBefore).max(Comparator.naturalOrder()).orElse(now);
        String name = "%s/%s/%s-%s.backup".formatted(folder, cluster, TIME.format(made),
                HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()));
        MessageDigest written = IncomingBackup.sha256();
        store.write(name,
                Encryption.encrypted(out -> content.writeTo(new DigestOutputStream(out, written)), keys));
        try {
            MessageDigest stored = IncomingBackup.sha256();
            read(name, in -> in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), stored)));
            if (!MessageDigest.isEqual(written.digest(), stored.digest())) {
                throw new IOException("the store returns other bytes than were written");
            }
        } catch (IOException e) {
            store.delete(name);
            throw new IOException("the new backup could not be verified, and was deleted: " + e.getMessage(),
                    e);
        }
        return name;
    }

    /**
     * Deletes the oldest backups of one cluster, and returns their names. Only backups before the verified
     * one count, because another writer may not have verified a later one yet.
     *
     * @param keep how many remain, including the verified one
     */
    List<String> prune(String verified, int keep) throws IOException {
        Found newest = Found.of(verified).orElseThrow();
        List<Found> earlier = oldestFirst(store.list(folder)).stream()
                .filter(it -> it.cluster().equals(newest.cluster()) && it.made().isBefore(newest.made()))
                .toList();
        List<String> deleted = new ArrayList<>();
        long surplus = earlier.stream().filter(Found::isWhole).count() - (keep - 1);
        for (Found old : earlier) {
            if (old.isWhole() ? surplus-- > 0 : old.made().isBefore(newest.made().minus(ABANDONED))) {
                store.delete(old.name());
                deleted.add(old.name());
            }
        }
        return deleted;
    }

    /** Passes the decrypted content of a file in the store to a reader. */
    <T, E extends Exception> T read(String name, Reader<T, E> reader) throws IOException, E {
        try (InputStream stored = store.read(name)) {
            return reader.read(Encryption.decrypted(stored, keys));
        }
    }

    @Override
    public void close() {
        store.close();
    }

    @Override
    public String toString() {
        return store.toString().replaceFirst("/?$", "/") + folder;
    }
}
