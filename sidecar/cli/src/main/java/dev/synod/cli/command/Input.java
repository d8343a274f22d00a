package dev.synod.cli.command;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.api.TextFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

/** Reads the input of a command: a file, or standard input if the name of the file is "-". */
public final class Input {
    private static final String STANDARD = "-";

    private Input() {}

    /** The name of a file in messages. */
    public static String name(String file) {
        return file.equals(STANDARD) ? "standard input" : file;
    }

    /** Reads a whole file, or standard input, as text. */
    public static String text(String file) throws IOException {
        try {
            return file.equals(STANDARD)
                    ? TextFile.read(name(file), System.in)
                    : TextFile.read(Path.of(file));
        } catch (FileSystemException | TextFile.NotTextException e) {
            throw e; // its message names the file
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /** Reads standard input unchanged, but at most {@code bytesMax} bytes. */
    public static byte[] standard(int bytesMax) {
        try {
            return System.in.readNBytes(bytesMax);
        } catch (IOException e) {
            throw unreadable(STANDARD, e);
        }
    }

    private static CommandException unreadable(String file, IOException why) {
        return new CommandException(ExitStatus.IO, name(file) + " cannot be read: " + why.getMessage(), why);
    }
}
