package dev.synod.cli.child;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A shell that kills all commands when this process dies. Their locks are free half a second later, which
 * leaves no time for TERM. It notices the death by the end of its input. It runs only while a command does,
 * so it does not outlive this process and become a zombie. Thread-safe.
 *
 * <p>It needs Linux and {@code /bin/sh}. The first process of a container needs none, because the kernel ends
 * all others with it.
 */
final class Watchdog {
    private static final long END_MAX_SECONDS = 2;

    /**
     * It finds processes as {@link ProcessFamily} does. It first stops them, so that they start no others,
     * and their children keep their parents. It spares the watchdog of a synodctl that is itself a command.
     */
    private static final String SCRIPT = """
            trap '' HUP INT QUIT TERM
            printf %s "$0" >/proc/$$/comm
            watched=' '
            while read -r sign id; do
                case $sign$watched in
                    +*) watched="$watched$id " ;;
                    *" $id "*) watched="${watched%% "$id" *} ${watched#* "$id" }" ;;
                esac
            done
            search() {
                file=$1 format=$2
                shift 2
                [ $# = 0 ] || printf "$format\\n" "$@" | grep -lswFf - /proc/[0-9]*/"$file"
            }
            stop() {
                new=
                for id; do
                    id=${id#/proc/}
                    id=${id%/*}
                    case $found in *" $id "*) continue ;; esac
                    read -r name </proc/$id/comm && [ "$name" != "$0" ] || continue
                    found="$found$id " new="$new $id"
                done
                kill -STOP $new
            }
            found=' ' commands= marks=
            for id in $watched; do
                case $id in
                    mark=*) marks="$marks ${id#*=}" ;;
                    *) commands="$commands $id" ;;
                esac
            done
            stop $commands
            for round in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16; do
                before=$found
                stop $(search environ "$1=%s" $marks)
                stop $(search status 'PPid:\\t%s' $found)
                stop $(search limits %s $marks)
                [ "$found" != "$before" ] || [ $round = 1 ] || break
            done
            kill -KILL $found""";

    private static final Set<String> WATCHED = new HashSet<>();
    private static List<String> strays = List.of();
    private static @Nullable Process shell;

    private Watchdog() {}

    /** Watches the processes with a mark. Call it before their command starts. */
    static synchronized void watch(long mark) {
        if (shell == null || !shell.isAlive()) { // somebody may have killed it
            shell = start();
            WATCHED.forEach(id -> send("+ " + id));
        }
        add("mark=" + mark);
    }

    /** Also kills this command if it has lost its mark. */
    static void watch(Process command) {
        String id = Long.toString(command.pid());
        add(id);
        var _ = command.onExit().thenRun(() -> remove(id));
    }

    /** Replaces the processes that are watched although they have neither a mark nor a watched parent. */
    static synchronized void watchStrays(List<ProcessHandle> processes) {
        List<String> ids = processes.stream().map(each -> Long.toString(each.pid())).toList();
        strays.stream().filter(id -> !ids.contains(id)).forEach(Watchdog::remove);
        ids.forEach(Watchdog::add);
        strays = ids;
    }

    /** Forgets the processes with a mark. After the last one, it ends the shell and waits for that. */
    static synchronized void forget(long mark) {
        remove("mark=" + mark);
        if (shell != null && WATCHED.stream().noneMatch(id -> id.startsWith("mark="))) {
            Process ending = shell.destroyForcibly();
            shell = null;
            try {
                var _ = ending.waitFor(END_MAX_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt(); // Children waits for it at the end of this process
            }
        }
    }

    private static @Nullable Process start() {
        boolean isNeeded = ProcessHandle.current().pid() != 1 && new File("/proc/self/environ").exists();
        if (!isNeeded || !new File("/bin/sh").canExecute()) {
            return null;
        }
        var builder = new ProcessBuilder("/bin/sh", "-c", SCRIPT, "synod-watchdog", Mark.VARIABLE)
                .redirectOutput(Redirect.DISCARD).redirectError(Redirect.DISCARD).directory(new File("/"));
        builder.environment().put("PATH", "/usr/bin:/bin:" + System.getenv().getOrDefault("PATH", "/sbin"));
        builder.environment().put("LC_ALL", "C"); // an environment need not be text
        return UserCommand.start(builder);
    }

    private static synchronized void add(String id) {
        if (WATCHED.add(id)) {
            send("+ " + id);
        }
    }

    private static synchronized void remove(String id) {
        if (WATCHED.remove(id)) {
            send("- " + id);
        }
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
