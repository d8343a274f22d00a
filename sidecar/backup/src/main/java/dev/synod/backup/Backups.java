package dev.synod.backup;

import dev.synod.admin.backup.BackupFolder;
import dev.synod.admin.backup.Encryption;
import dev.synod.admin.backup.IncomingBackup;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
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
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;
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
    /** The suffix of a file beside a backup that failed its check and could not be deleted. */
    private static final String REJECTED = ".rejected";
    private static final String FILE = "([0-9a-f-]{36})/([0-9]{8}T[0-9]{6}Z)-[0-9a-f]{8}\\.backup";
    private static final Pattern NAME = Pattern.compile("[^/]+/" + FILE + "(?:\\.writing)?");
    private static final Pattern AT_ANY_DEPTH = Pattern.compile("(?:.*/)?([^/]+)/" + FILE + "(?:\\.\\w+)?");

    private final Store store;
    private final String folder;
    private final VolumeKeys keys;

    Backups(Store store, String folder, VolumeKeys keys) {
        this.store = store;
        this.folder = folder;
        this.keys = keys;
    }

    /** The keys that encrypt and decrypt. */
    VolumeKeys keys() {
        return keys;
    }

    /** The same backups with other keys. Both objects use one store, so close only one of them. */
    Backups with(VolumeKeys other) {
        return new Backups(store, folder, other);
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

    /** The backups that are complete and have not failed their check, the oldest first. */
    private static List<Found> usable(List<String> names) {
        Set<String> all = Set.copyOf(names);
        return oldestFirst(names).stream().filter(it -> it.isWhole() && !all.contains(it.name() + REJECTED))
                .toList();
    }

    /**
     * The names of all usable backups, the oldest first. It is empty only if the store certainly has none.
     *
     * @throws CommandException if there are only other files, which may be moved, renamed or packed backups
     */
    List<String> names() throws IOException {
        List<Found> found = usable(store.list(folder));
        Optional<String> other = found.isEmpty() ? store.find(this::mayBeBackup) : Optional.empty();
        if (other.isPresent()) {
            throw new CommandException(ExitStatus.DATA, """
                    %s has no verified backup, but other files, such as %s, may be backups; name the backup \
                    to restore, or use a prefix or claim without other files""".formatted(this, other.get()));
        }
        return found.stream().map(Found::name).toList();
    }

    /** Only unfinished files and the backups of clusters with other names certainly are none of ours. */
    private boolean mayBeBackup(String name) {
        Matcher parts = AT_ANY_DEPTH.matcher(name);
        return !name.endsWith(".backup" + BackupFolder.WRITING)
                && (!parts.matches() || name.startsWith(folder + "/") || parts.group(1).equals(folder));
    }

    /**
     * Explains why the newest backup may be that of a copy; empty if its cluster wrote all its backups after
     * those of the others, as a restored or recovered one does.
     */
    Optional<String> conflict() throws IOException {
        List<Found> found = usable(store.list(folder));
        return Turn.last(found).map(turn -> """
                two clusters have written backups to %s in turns, so Latest cannot choose between %s and \
                %s; name the backup to restore, and give each cluster its own prefix or claim"""
                .formatted(this, turn.other().name(), found.getLast().name()));
    }

    /** A backup of the cluster that wrote last, and a later one of another cluster. */
    private record Turn(Found own, Found other) {
        static Optional<Turn> last(List<Found> oldestFirst) {
            Found other = null;
            for (Found found : oldestFirst.reversed()) {
                boolean isOwn = found.cluster().equals(oldestFirst.getLast().cluster());
                if (isOwn && other != null) {
                    return Optional.of(new Turn(found, other));
                }
                if (!isOwn && other == null) {
                    other = found;
                }
            }
            return Optional.empty();
        }
    }

    /** Fails if the first backup of this cluster would hide those of earlier clusters from a restore. */
    void refuseToHideOthers(UUID cluster) throws IOException {
        List<Found> found = usable(store.list(folder));
        if (!found.isEmpty() && found.stream().noneMatch(it -> it.cluster().equals(cluster.toString()))) {
            throw new CommandException(ExitStatus.CANNOT_CREATE, """
                    this cluster started empty or from another source, and its backup would hide those of \
                    an earlier cluster, such as %s in %s; restore that cluster, or use another prefix or \
                    claim"""
                    .formatted(found.getLast().name(), store));
        }
    }

    /**
     * Stores a backup, reads it back, and returns its name. The name sorts after all others, even if the
     * clock was set back. A backup that cannot be verified is discarded, because it would be the latest.
     */
    String add(UUID cluster, Instant now, Store.Content content) throws IOException {
        Instant made = oldestFirst(store.list(folder)).stream().map(found -> found.made().plusSeconds(1))
                .filter(now::isBefore).max(Comparator.naturalOrder()).orElse(now);
        String name = "%s/%s/%s-%s.backup".formatted(folder, cluster, TIME.format(made),
                HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt()));
        MessageDigest written = IncomingBackup.sha256();
        store.write(name, file -> Encryption
                .write(out -> content.writeTo(new DigestOutputStream(out, written)), keys, file));
        try {
            MessageDigest stored = IncomingBackup.sha256();
            read(name, in -> in.transferTo(new DigestOutputStream(OutputStream.nullOutputStream(), stored)));
            if (!MessageDigest.isEqual(written.digest(), stored.digest())) {
                throw new IOException("the store returns other bytes than were written");
            }
        } catch (IOException e) {
            throw new IOException("the new backup could not be verified, and %s: %s"
                    .formatted(discard(name, e), e.getMessage()), e);
        }
        return name;
    }

    /** Hides a backup from Latest, also in a store that forbids deletion, and says what was done. */
    private String discard(String name, IOException cause) {
        try {
            store.delete(name);
            return "was deleted";
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
        try {
            store.write(name + REJECTED, out -> out.write('\n'));
            return "was marked as rejected";
        } catch (IOException e) {
            cause.addSuppressed(e);
            return "you must delete " + name;
        }
    }

    /**
     * Deletes the oldest backups of one cluster, and returns their names. Only backups before the verified
     * one count, because another writer may not have verified a later one yet. The backup that shows a
     * {@link #conflict} is kept as well.
     *
     * @param keep how many remain, including the verified one
     */
    List<String> prune(String verified, int keep) throws IOException {
        Found newest = Found.of(verified).orElseThrow();
        List<String> files = store.list(folder);
        Predicate<Found> isEarlier =
                it -> it.cluster().equals(newest.cluster()) && it.made().isBefore(newest.made());
        List<Found> usable = usable(files);
        Set<Found> kept = new HashSet<>();
        usable.reversed().stream().filter(isEarlier).limit(keep - 1L).forEach(kept::add);
        Turn.last(usable.subList(0, usable.indexOf(newest) + 1)).ifPresent(turn -> kept.add(turn.own()));
        List<String> deleted = new ArrayList<>();
        for (Found old : oldestFirst(files).stream().filter(isEarlier).toList()) {
            if (old.isWhole() ? !kept.contains(old) : old.made().isBefore(newest.made().minus(ABANDONED))) {
                store.delete(old.name());
                deleted.add(old.name());
                if (files.contains(old.name() + REJECTED)) {
                    store.delete(old.name() + REJECTED);
                }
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
