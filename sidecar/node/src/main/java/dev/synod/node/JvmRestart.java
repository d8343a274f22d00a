package dev.synod.node;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Replaces the JVM with one that has other options of the distribution. The entry points read only the form
 * from flags and variables. They know neither the settings file nor the other settings.
 */
enum JvmRestart {
    /** The options and the AOT cache for agents, which need a quarter less memory. */
    AGENT("agent"),
    /** The options for members with the optimizing compiler. */
    OPTIMIZING("optimizing");

    private static final Path COMMAND = Path.of("/proc/self/cmdline");
    private static final Pattern MEMBER_FILE =
            Pattern.compile("(@|-XX:AOTCache=)(.*/lib/)sidecar(\\.(?:options|start|aot))");

    private final String fileName;

    JvmRestart(String fileName) {
        this.fileName = fileName;
    }

    /**
     * Starts the program again in this process. Returns if this JVM was not started with the files for
     * members of a distribution, or cannot be replaced. Call it before anything is opened.
     */
    void enter() {
        if (!Files.exists(COMMAND)) {
            return; // not Linux
        }
        try {
            // This character set keeps all bytes. Each word ends with a zero.
            List<String> words = List.of(Files.readString(COMMAND, ISO_8859_1).split("\0", -1));
            List<String> command = words.subList(0, words.size() - 1);
            List<String> wanted = withOwnFiles(command);
            if (!wanted.equals(command)) {
                execute(wanted);
            }
        } catch (IOException e) {
            LoggerFactory.getLogger(JvmRestart.class).warn(
                    "this process continues without the JVM options in {}.options: {}", fileName,
                    e.toString());
        }
    }

    /** The command with these files in place of those for ordinary members, if they exist. */
    List<String> withOwnFiles(List<String> command) {
        return command.stream().map(word -> {
            Matcher file = MEMBER_FILE.matcher(word);
            return file.matches() && new File(file.group(2) + fileName + file.group(3)).isFile()
                    ? file.group(1) + file.group(2) + fileName + file.group(3)
                    : word;
        }).toList();
    }

    @SuppressWarnings("restricted") // the options of the distribution allow native access
    private static void execute(List<String> command) throws IOException {
        Linker linker = Linker.nativeLinker();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment words = arena.allocate(ADDRESS, command.size() + 1L); // the last one stays null
            for (int i = 0; i < command.size(); i++) {
                words.setAtIndex(ADDRESS, i, arena.allocateFrom(command.get(i), ISO_8859_1));
            }
            int result = (int) linker.downcallHandle(linker.defaultLookup().findOrThrow("execv"),
                    FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS))
                    .invokeExact(arena.allocateFrom(Path.of("/proc/self/exe").toRealPath().toString()),
                            words);
            throw new IllegalStateException("execv returned " + result);
        } catch (Throwable e) {
            throw new IOException("the JVM cannot be started again: " + e, e);
        }
    }
}
