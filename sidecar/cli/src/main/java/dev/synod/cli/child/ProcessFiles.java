package dev.synod.cli.child;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads what Linux shows about a process in {@code /proc}. */
final class ProcessFiles {
    static final Path FOLDER = Path.of("/proc");

    private static final int PF_EXITING = 4;

    private ProcessFiles() {}

    /**
     * Whether a process runs. A zombie, whose parent has not yet asked for its exit status, does not, unless
     * only its first thread has ended.
     */
    static boolean isRunning(ProcessHandle process) {
        if (!process.isAlive()) {
            return false;
        }
        String[] fields = afterName(process).split(" ", 19); // the first has the state, the 18th the threads
        return fields.length < 19 || !"ZX".contains(fields[0]) || Integer.parseInt(fields[17]) > 1;
    }

    /** The children of a process, without a search of all; empty if the kernel does not list them. */
    static List<ProcessHandle> children(ProcessHandle process) {
        String[] threads = FOLDER.resolve(process.pid() + "/task").toFile().list();
        return Stream.of(threads == null ? new String[0] : threads)
                .flatMap(thread -> Stream
                        .of(read(process, "task/" + thread + "/children").orElse("").split(" ")))
                .filter(id -> !id.isBlank()).flatMap(id -> ProcessHandle.of(Long.parseLong(id)).stream())
                .toList();
    }

    /** The time since the machine has started, in hundredths of a second; 0 if it is not known. */
    static long nowTicks() {
        try {
            String seconds = Files.readString(FOLDER.resolve("uptime")).split(" ", 2)[0];
            return Long.parseLong(seconds.replace(".", ""));
        } catch (IOException | NumberFormatException e) {
            return 0;
        }
    }

    /** When a process has started, in the unit of {@link #nowTicks}; -1 if it is not known. */
    static long startTicks(ProcessHandle process) {
        String[] fields = afterName(process).split(" ", 21);
        return fields.length < 21 ? -1 : Long.parseLong(fields[19]);
    }

    /** Whether the kernel has begun to end a process, or has ended it. */
    static boolean isEnding(ProcessHandle process) {
        String[] fields = afterName(process).split(" ", 8); // the seventh has the flags
        return fields.length < 8 || (Long.parseLong(fields[6]) & PF_EXITING) != 0;
    }

    /** The process group if it is in the foreground of a terminal, where a Ctrl-C reaches it; else empty. */
    static String foreground(ProcessHandle process) {
        String[] fields = afterName(process).split(" ", 7); // state parent group session terminal foreground
        return fields.length == 7 && fields[2].equals(fields[5]) ? fields[2] : "";
    }

    /** Whether a process ignores INT, as background processes of a shell do. */
    static boolean ignoresInterrupts(ProcessHandle process) {
        return field(process, "status", "SigIgn:")
                .filter(mask -> (Long.parseUnsignedLong(mask, 16) & 1 << 1) != 0).isPresent();
    }

    /** The first word after a label at the start of a line. */
    static Optional<String> field(ProcessHandle process, String file, String label) {
        return read(process, file).orElse("").lines().filter(line -> line.startsWith(label)).findFirst()
                .map(line -> line.substring(label.length()).strip().split(" ", 2)[0]);
    }

    /** The fields of {@code /proc/PID/stat} from the state on; empty if they cannot be read. */
    private static String afterName(ProcessHandle process) {
        // The fields follow the name of the program in parentheses, and the name may contain parentheses.
        String stat = read(process, "stat").orElse("");
        int name = stat.lastIndexOf(") ");
        return name < 0 ? "" : stat.substring(name + 2);
    }

    /** A file of the process; empty if that has ended or belongs to another user, or this is not Linux. */
    static Optional<String> read(ProcessHandle process, String name) {
        try {
            Path file = FOLDER.resolve(Long.toString(process.pid())).resolve(name);
            return Files.isReadable(file)
                    ? Optional.of(new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1))
                    : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
