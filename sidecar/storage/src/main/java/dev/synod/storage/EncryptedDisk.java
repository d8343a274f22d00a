package dev.synod.storage;

import java.io.IOException;
import java.util.List;

/**
 * A disk whose files with data of applications are encrypted, see {@link EncryptedFile}. Files that were
 * written without a key or with an earlier one stay as they are, and can be used.
 */
public final class EncryptedDisk implements Disk {
    private final Disk disk;
    private final VolumeKeys keys;

    private EncryptedDisk(Disk disk, VolumeKeys keys) {
        this.disk = disk;
        this.keys = keys;
    }

    /**
     * Encrypts new files with the first of the keys, if there are any. This changes nothing on the disk.
     *
     * @throws FolderRefusedException when a file is encrypted with another key, with
     *     {@link KeyMissingException} as its cause, or when this user has no permission to open a file
     */
    public static EncryptedDisk of(Disk disk, VolumeKeys keys) throws FolderRefusedException {
        EncryptedDisk encrypted = new EncryptedDisk(disk, keys);
        List<String> names;
        try {
            names = disk.list();
        } catch (IOException e) {
            return encrypted; // this is reported when the volume is read
        }
        for (String name : names) {
            encrypted.ensureReadable(name);
        }
        return encrypted;
    }

    private void ensureReadable(String name) throws FolderRefusedException {
        try (DiskFile file = open(name)) {
            file.size();
        } catch (KeyMissingException e) {
            throw new FolderRefusedException("""
                    the volume cannot be read: %s; use --volume-key FILE with a file that contains this key"""
                    .formatted(e.getMessage()), e);
        } catch (IOException e) {
            if (VolumeFiles.isOwn(name) && FileDiskErrors.isDenied(e)) {
                // Otherwise an intact volume would be reported as damaged, and perhaps deleted.
                throw new FolderRefusedException("the volume cannot be used: " + e.getMessage(), e);
            }
            return; // damage is reported when the volume is read
        }
    }

    /**
     * Deletes the files for future segments that have another encryption than new files. They contain
     * nothing, and the volume creates them again when it is recovered. Must be called before that, so that
     * nothing is written without the current key.
     */
    public EncryptedDisk withoutOutdatedSpares() throws IOException {
        for (String name : disk.list()) {
            if (Spares.isSpare(name) && !isCurrent(name)) {
                disk.delete(name);
            }
        }
        return this;
    }

    private boolean isCurrent(String name) {
        try (DiskFile file = disk.open(name)) {
            return EncryptedFile.isCurrent(file, keys);
        } catch (IOException e) {
            return false; // an unreadable spare file is replaced as well
        }
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return EncryptedFile.created(disk.create(name), name, keys);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        DiskFile file = disk.open(name);
        try {
            return EncryptedFile.opened(file, name, keys);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    @Override
    public List<String> list() throws IOException {
        return disk.list();
    }

    /**
     * A spare file that becomes a segment gets a new salt. Otherwise, a member on a copy of this volume would
     * encrypt other records in the same way. This needs no sync, because the first write to a segment writes
     * its first page again.
     */
    @Override
    public void rename(String from, String to) throws IOException {
        if (Spares.isSpare(from) && keys.encrypt()) {
            try (DiskFile file = disk.open(from)) {
                if (EncryptedFile.isCurrent(file, keys)) {
                    byte[] page = EncryptedFile.firstPage(keys, keys.salt(EncryptedFile.SALT_BYTES));
                    file.write(0, page, 0, page.length);
                }
            }
        }
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void syncDirectory() throws IOException {
        disk.syncDirectory();
    }

    @Override
    public boolean awaitSpace(String what) {
        return disk.awaitSpace(what);
    }
}
