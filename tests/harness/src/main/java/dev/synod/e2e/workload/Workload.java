package dev.synod.e2e.workload;

import dev.synod.client.Coordination;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The program in the container. It runs until it receives SIGTERM, or for a given time. Then it finishes its
 * operations, releases its claims, and writes the last line.
 *
 * <p>In addition to the environment variables of the client, it reads {@code SYNOD_WORKLOAD_RATE}, the
 * operations on values per second (1 to 500, default 5; operations on locks and elections are not included),
 * {@code SYNOD_WORKLOAD_SECONDS}, the running time (default: until SIGTERM), and {@code SYNOD_WORKLOAD_KEEP}:
 * if it is {@code true}, the workload also keeps a lock. With {@code SYNOD_WORKLOAD_SHARDS}, it joins a group
 * with this number of shards instead of using values, locks and an election. The work of the first
 * {@code SYNOD_WORKLOAD_BROKEN_SHARDS} shards then fails.
 */
public final class Workload {
    /** The exit status after a signal before the first line, as for a JVM without a shutdown hook. */
    public static final int NEVER_BEGUN = 143;

    private static final int USAGE = 64;
    private static final int SOFTWARE = 70;
    private static final Duration END = Duration.ofSeconds(20);

    private Workload() {}

    /** Takes no arguments. */
    public static void main(String[] arguments) throws InterruptedException, IOException {
        Map<String, String> environment = System.getenv();
        int rate;
        int seconds;
        int shards;
        int broken;
        try {
            rate = number(environment, "SYNOD_WORKLOAD_RATE", 5, 500);
            seconds = number(environment, "SYNOD_WORKLOAD_SECONDS", Integer.MAX_VALUE, Integer.MAX_VALUE);
            shards = number(environment, "SYNOD_WORKLOAD_SHARDS", 0, 1_024);
            broken = number(environment, "SYNOD_WORKLOAD_BROKEN_SHARDS", 0, 1_024);
        } catch (IllegalArgumentException wrong) {
            System.err.println("workload: " + wrong.getMessage());
            System.exit(USAGE);
            return;
        }
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {
            System.err.println("workload: " + thread.getName() + " broke");
            thrown.printStackTrace();
            Runtime.getRuntime().halt(SOFTWARE);
        });
        PrintStream out =
                new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        List<Application> begun = new ArrayList<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(begun), "workload-end"));
        synchronized (begun) {
            Application application = new Application(pod(environment), rate, out::println);
            if (shards == 0) {
                application.useJavaClient(Coordination::builder);
            } else {
                application.shareShards(Coordination::builder, shards, broken);
            }
            if (Boolean.parseBoolean(environment.get("SYNOD_WORKLOAD_KEEP"))) {
                application.keepALock(Coordination::builder);
            }
            begun.add(application);
        }
        Thread.sleep(Duration.ofSeconds(seconds));
        System.exit(0);
    }

    private static void end(List<Application> begun) {
        synchronized (begun) {
            if (begun.isEmpty()) {
                Runtime.getRuntime().halt(NEVER_BEGUN);
            }
            try {
                begun.getFirst().stop();
                begun.getFirst().awaitEnd(END);
            } catch (InterruptedException | IllegalStateException e) {
                System.err.println("workload: " + e.getMessage());
                Runtime.getRuntime().halt(SOFTWARE);
            }
            Runtime.getRuntime().halt(0); // and not with 143, the status after a signal
        }
    }

    private static String pod(Map<String, String> environment) {
        String name = environment.getOrDefault("POD_NAME", environment.getOrDefault("HOSTNAME", ""));
        return name.isEmpty() ? "pid-" + ProcessHandle.current().pid() : name;
    }

    private static int number(Map<String, String> environment, String name, int otherwise, int most) {
        String text = environment.get(name);
        if (text == null || text.isEmpty()) {
            return otherwise;
        }
        if (!text.matches("[0-9]{1,9}") || Integer.parseInt(text) < 1 || Integer.parseInt(text) > most) {
            throw new IllegalArgumentException(
                    name + " is \"" + text + "\"; it is a number from 1 to " + most);
        }
        return Integer.parseInt(text);
    }
}
