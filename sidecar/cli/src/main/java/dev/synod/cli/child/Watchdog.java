package dev.synod.cli.child;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A shell that kills all commands when this process dies. Their locks are free half a second later, which
 * leaves no time for TERM. It notices the death by the end of its input. Thread-safe.
 *
 * <p>It needs Linux and {@code /bin/sh}. The first process of a container needs none, because the kernel ends
 * all others with it.
 */
final class Watchdog {
    /** All marks of this process begin with this. */
    static final String MARK_PREFIX = UUID.randomUUID() + "-";

    /** It searches twice, because a process may start another one during the first search. */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM
            commands=' '
            while read -r sign id; do
                case $sign$commands in
                    +*) commands="$commands$id " ;;
                    *" $id "*) commands="${commands%% "$id" *} ${commands#* "$id" }" ;;
                esac
            done
            kill -KILL $commands
            for search in 1 2; do
                commands=' '
                for file in $(grep -lsF "$1" /proc/[0-9]*/environ); do
                    file=${file%/environ}
                    commands="$commands${file#/proc/} "
                done
                kill -KILL $commands
            done""";

    private static @Nullable Process shell;

    private Watchdog() {}

    /** Starts the shell if none runs. Call it before a command starts. */
    static synchronized void start() {
        boolean isNeeded = ProcessHandle.current().pid() != 1 && new File("/proc/self/environ").exists();
        if (!isNeeded || shell != null && shell.isAlive() || !new File("/bin/sh").canExecute()) {
            return;
        }
        var builder = new ProcessBuilder("/bin/sh", "-c", SCRIPT, "synod-watchdog",
                ProcessFamily.MARK + '=' + MARK_PREFIX).redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD).directory(new File("/"));
        // Otherwise the watchdog of a synodctl that has started this one would kill it before it could act.
        builder.environment().remove(ProcessFamily.MARK);
        builder.environment().put("PATH", "/usr/bin:/bin:" + System.getenv().getOrDefault("PATH", "/sbin"));
        shell = UserCommand.start(builder);
    }

    /** Also kills this command if it has cleared its environment. */
    static void watch(Process command) {
        send("+ " + command.pid());
        var _ = command.onExit().thenRun(() -> send("- " + command.pid()));
    }

    private static synchronized void send(String line) {
        if (shell == null) {
            return;
        }
        try {
            shell.getOutputStream().write((line + '\n').getBytes(US_ASCII));
            shell.getOutputStream().flush();
        } catch (IOException e) {
            shell = null; // somebody has killed it, and the next command starts another one
        }
    }
}
