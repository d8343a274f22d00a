package dev.synod.storage;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;

/**
 * Turns errors of the operating system into messages with the file, the cause and the remedy, and recognises
 * errors caused by missing space.
 */
final class FileDiskErrors {
    /** ENOSPC, EDQUOT, EFBIG. */
    private static final List<String> FULL =
            List.of("No space left on device", "Disk quota exceeded", "File too large");

    private static final String FREE_SOME =
            "delete what is not needed there, or enlarge the disk; nothing is lost";

    private FileDiskErrors() {}

    /** For errors that are not caused by missing space. */
    static IOException failed(String what, Path path, IOException cause) {
        String reason = reason(cause);
        String advice = advice(reason);
        return new IOException(
                what + " " + path + ": " + reason + (advice.isEmpty() ? "" : " (" + advice + ")"), cause);
    }

    /** Whether an error of {@link #failed} means that this user has no permission. */
    static boolean isDenied(IOException failed) {
        return failed.getCause() instanceof AccessDeniedException;
    }

    /** Whether missing space is among the causes of an error. */
    static boolean isCausedByFullDisk(Throwable error) {
        Throwable cause = error.getCause();
        return error instanceof DiskFullException || (cause != null && isCausedByFullDisk(cause));
    }

    /** For errors of a change that needs up to {@code bytes} more space. */
    static IOException growing(String what, Path path, long bytes, IOException cause) {
        return isFull(path, bytes, cause)
                ? full(what, path, bytes, cause)
                : failed(what, path, cause);
    }

    private static DiskFullException full(String what, Path path, long bytes, IOException cause) {
        String much = bytes > 1 ? " " + bytes + " bytes of " : " ";
        DiskFullException full = new DiskFullException(
                "no space to " + what + much + path + ": " + reason(cause) + " (" + FREE_SOME + ")");
        full.initCause(cause);
        return full;
    }

    /**
     * The text comes from the C library and may be in any language, so the free space of the file system is
     * checked too, unless the text is known to mean something else: after an error of the disk, it is unknown
     * what was written, even if little space is left.
     */
    static boolean isFull(Path path, long bytes, IOException cause) {
        String reason = reason(cause);
        if (FULL.contains(reason)) {
            return true;
        }
        if (!advice(reason).isEmpty() || cause instanceof NoSuchFileException
                || cause instanceof FileAlreadyExistsException || cause instanceof ClosedChannelException) {
            return false;
        }
        try {
            Path folder = Files.isDirectory(path) ? path : path.toAbsolutePath().getParent();
            return folder != null && Files.getFileStore(folder).getUsableSpace() < bytes;
        } catch (IOException e) {
            cause.addSuppressed(e);
            return false;
        }
    }

    /** The cause, without the path. */
    static String reason(IOException cause) {
        return switch (cause) {
            case AccessDeniedException e -> "permission denied";
            case NoSuchFileException e -> "the file does not exist";
            case FileAlreadyExistsException e -> "the file already exists";
            case NotDirectoryException e -> "it is not a folder";
            case FileSystemException e when e.getReason() != null -> e.getReason();
            case ClosedByInterruptException e -> "the thread was interrupted while it used the file";
            case ClosedChannelException e -> "the file is closed";
            default -> cause.getMessage() == null ? cause.toString() : cause.getMessage();
        };
    }

    /** The remedy; empty when there is no general one. */
    static String advice(String reason) {
        return switch (reason) {
            case "permission denied", "Operation not permitted" -> """
                    let the user that runs Synod own the folder and all in it, with chown -R; in a pod, \
                    with securityContext.fsGroup""";
            case "Read-only file system" ->
                    "mount it writable; a disk error may have made it read-only: see the kernel's log";
            case "Input/output error" ->
                    "the disk or its connection has failed: see the kernel's log, and replace the disk";
            case "Too many open files" -> "raise the limit of open files, ulimit -n";
            case "Too many levels of symbolic links (NOFOLLOW_LINKS specified)" ->
                    "a volume's files are never links: remove the link";
            case "Stale file handle" -> "the network file system lost the folder: mount it again";
            case "No locks available", "Function not implemented", "Operation not supported" ->
                    "this type of file system does not support volumes: use a local disk or a block device";
            default -> FULL.contains(reason) ? FREE_SOME : "";
        };
    }
}
