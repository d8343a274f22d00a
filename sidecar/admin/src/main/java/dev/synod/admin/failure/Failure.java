package dev.synod.admin.failure;

import dev.synod.api.TextFile;
import dev.synod.client.CoordinationException;
import dev.synod.storage.DiskFailedException;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.FolderRefusedException;
import dev.synod.storage.NotRecoverableException;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/**
 * The exit status and the message for an exception.
 *
 * @param status the exit status of the process
 * @param message one line: what was wrong, with which value, what to do
 */
public record Failure(ExitStatus status, String message) {
    /** Treats an exception that no command expects as a bug. */
    public static Failure of(Throwable failure) {
        return switch (failure) {
            case CommandException e -> new Failure(e.status(), text(e));
            case NotRecoverableException e -> new Failure(ExitStatus.DATA, text(e));
            case FolderRefusedException e -> new Failure(ExitStatus.CANNOT_CREATE, text(e));
            case DiskFullException e -> new Failure(ExitStatus.CANNOT_CREATE, text(e));
            case DiskFailedException e -> new Failure(ExitStatus.IO, text(e));
            case StatusRuntimeException e -> {
                CallFailure call = CallFailure.of(e);
                yield new Failure(call.status(), call.message());
            }
            case CoordinationException e -> {
                CallFailure call = CallFailure.of(e);
                yield new Failure(call.status(), call.message());
            }
            case NoSuchFileException e -> new Failure(ExitStatus.IO, e.getFile() + " does not exist");
            case AccessDeniedException e -> new Failure(ExitStatus.DENIED,
                    e.getFile() + " cannot be used by this user: permission denied");
            case TextFile.NotTextException e -> new Failure(ExitStatus.CONFIGURATION, text(e));
            case IOException e -> new Failure(ExitStatus.IO, text(e));
            default -> new Failure(ExitStatus.SOFTWARE,
                    "a bug: %s; please run the command again with SYNOD_DEBUG=1, and report its output"
                            .formatted(failure));
        };
    }

    private static String text(Throwable failure) {
        String message = failure.getMessage();
        return message == null ? failure.toString() : message;
    }
}
