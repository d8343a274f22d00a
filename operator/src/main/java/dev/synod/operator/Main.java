package dev.synod.operator;

import dev.synod.log.LogBackend;
import dev.synod.log.LogWriter;
import dev.synod.operator.api.ApiClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the operator until SIGTERM. An uncaught exception on any thread ends the process. */
public final class Main {
    /** Exit status for a wrong setting, as in sysexits.h. */
    private static final int USAGE = 64;
    private static final int SOFTWARE = 70;
    private static final Duration FLUSH = Duration.ofSeconds(2);

    private Main() {}

    /**
     * Runs the operator.
     *
     * @param arguments {@code --version}, or none
     */
    public static void main(String[] arguments) {
        if (arguments.length == 1 && arguments[0].equals("--version")) {
            System.out.println("synod operator " + Version.current());
            return;
        }
        if (arguments.length > 0) {
            end(USAGE, """
                    unknown argument '%s'; allowed: --version or no argument. Settings are environment \
                    variables, see docs/operate/install.md""".formatted(arguments[0]));
        }
        OperatorConfig config;
        try {
            config = OperatorConfig.of(System.getenv(), hostName(System.getenv()));
        } catch (IllegalArgumentException e) {
            end(USAGE, String.valueOf(e.getMessage()));
            return;
        }
        run(config);
    }

    private static void run(OperatorConfig config) {
        prepare();
        LogWriter log = LogBackend.install();
        log.configure(config.logLevel(), false);
        Logger logger = LoggerFactory.getLogger(Main.class);
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> {
            logger.error("the operator ends with status {}, because the thread {} failed", SOFTWARE,
                    thread.getName(), thrown);
            log.flush(FLUSH);
            Runtime.getRuntime().halt(SOFTWARE);
        });
        Running running;
        try {
            running = Running.start(config, () -> {
                log.flush(FLUSH);
                Runtime.getRuntime().halt(SOFTWARE);
            });
        } catch (IOException | RuntimeException e) {
            logger.error("the operator cannot start", e);
            log.flush(FLUSH);
            Runtime.getRuntime().halt(SOFTWARE);
            return;
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            running.stop();
            log.flush(FLUSH);
            Runtime.getRuntime().halt(0);
        }, "synod-end"));
        logger.info("synod operator {} has started as {} in namespace {}, and watches {}", Version.current(),
                config.pod(), config.namespace(),
                config.watched().isEmpty() ? "all namespaces" : config.watched());
        while (true) {
            try {
                Thread.currentThread().join(); // all other threads are daemons
            } catch (InterruptedException e) {
                logger.debug("the main thread was interrupted, and continues to wait");
            }
        }
    }

    /** Sets the properties that libraries read when they start. */
    private static void prepare() {
        Security.setProperty("networkaddress.cache.ttl", "5");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        System.setProperty("jdk.httpclient.keepalive.timeout",
                String.valueOf(ApiClients.IDLE_MAX.toSeconds()));
        // Everybody can connect to the JDK's HTTP servers, for probes and for the webhook.
        System.setProperty("jdk.httpserver.maxConnections", "512");
        System.setProperty("sun.net.httpserver.maxReqTime", "10");
        // A scraper that stops reading must not keep the answers of members in memory.
        System.setProperty("sun.net.httpserver.maxRspTime", "60");
        System.setProperty("sun.net.httpserver.nodelay", "true");
        // The API server closes an idle connection after 90 s, so none is closed while it sends a review.
        System.setProperty("sun.net.httpserver.idleInterval", "120");
    }

    /**
     * Reads the name from the kernel if no variable contains it. A name server that does not respond would
     * delay the start.
     */
    private static String hostName(Map<String, String> environment) {
        String name = environment.getOrDefault("HOSTNAME", "");
        if (!name.isBlank()) {
            return name;
        }
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return "synod-operator";
        }
    }

    private static void end(int status, String message) {
        System.err.println("synod-operator: " + message);
        System.err.flush();
        Runtime.getRuntime().halt(status);
    }
}
