package dev.synod.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The name of this pod or host. It comes from the system itself and never from a name server, because a name
 * server that does not respond would delay the application for many seconds.
 */
public final class HostName {
    private static final Path OF_THE_KERNEL = Path.of("/proc/sys/kernel/hostname");

    private HostName() {}

    /**
     * Returns the value of {@code POD_NAME} or {@code HOSTNAME}, or else the name that the system has.
     * Without any of them, the name contains the number of this process.
     */
    public static String current() {
        return of(System::getenv);
    }

    static String of(UnaryOperator<@Nullable String> environment) {
        for (String variable : new String[] {"POD_NAME", "HOSTNAME", "COMPUTERNAME"}) {
            String value = environment.apply(variable);
            if (value != null && !value.isEmpty()) {
                return value;
            }
        }
        String name = ofTheSystem();
        return name.isEmpty() ? "pid-" + ProcessHandle.current().pid() : name;
    }

    private static String ofTheSystem() {
        try {
            if (Files.isReadable(OF_THE_KERNEL)) {
                return Files.readString(OF_THE_KERNEL).strip();
            }
            Process hostname = new ProcessBuilder("hostname").redirectErrorStream(true).start();
            hostname.getOutputStream().close();
            String name = new String(hostname.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return hostname.waitFor() == 0 ? name.strip() : "";
        } catch (IOException e) {
            return ""; // this system has no such command
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "";
        }
    }
}
