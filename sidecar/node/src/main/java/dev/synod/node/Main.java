package dev.synod.node;

import dev.synod.log.LogBackend;
import dev.synod.log.LogWriter;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.Halt;
import dev.synod.node.core.StartException;
import dev.synod.node.core.Version;
import dev.synod.node.rpc.Errors;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** The process of a member or an agent. */
public final class Main {
    private static final Duration FLUSH = Duration.ofSeconds(1);

    private Main() {}

    /** Runs until a signal or a failure ends the process, with one of the statuses of {@link ExitCode}. */
    public static void main(String[] arguments) {
        List<String> flags = List.of(arguments);
        if (flags.contains("--help")) {
            System.out.print(HelpText.of());
            return;
        }
        if (flags.contains("--version")) {
            System.out.println("synod " + Version.current());
            return;
        }
        prepare();
        LogWriter log = LogBackend.install();
        ProcessHalt halt = new ProcessHalt(log);
        Thread.setDefaultUncaughtExceptionHandler((thread, thrown) -> halt.halt(ExitCode.SOFTWARE,
                "uncaught exception in thread " + thread.getName() + ": " + thrown, thrown));
        try {
            JvmCheck.check();
            Settings settings = Settings.of(flags, System.getenv());
            log.configure(Level.valueOf(settings.text(Setting.LOG_LEVEL).toUpperCase(Locale.ROOT)),
                    settings.text(Setting.LOG_FORMAT).equals("json"));
            Running running;
            if (settings.isAgent()) {
                JvmRestart.AGENT.enter();
                running = AgentNode.start(settings, halt);
            } else {
                Settings inEffect = chooseCompiler(settings);
                Errors.prepare(); // not in an agent, because its start delays the application
                running = Node.start(MemoryBudget.fit(inEffect, Runtime.getRuntime().maxMemory()), halt);
            }
            running.metrics().ofLog(log::dropped);
            Runtime.getRuntime().addShutdownHook(new Thread(() -> end(running, log), "synod-end"));
            sayStarted();
        } catch (StartException e) {
            log.flush(FLUSH);
            complain(System.err, e);
            Runtime.getRuntime().halt(e.code().status());
        }
        // The thread of the event loop is a daemon, so this thread keeps the process alive.
        Optional<IdleCollection> collection = IdleCollection.ofThisJvm();
        while (true) {
            pause();
            collection.ifPresent(IdleCollection::check);
        }
    }

    /** Starts the JVM again if the optimizing compiler is requested. Returns the settings in effect. */
    private static Settings chooseCompiler(Settings settings) throws StartException {
        if (!settings.flag(Setting.OPTIMIZING_COMPILER)) {
            return settings;
        }
        JvmRestart.OPTIMIZING.enter();
        if (JvmCheck.hasC2()) {
            LoggerFactory.getLogger(Main.class).info("the optimizing compiler is on");
            return settings;
        }
        LoggerFactory.getLogger(Main.class).warn("""
                --optimizing-compiler is ignored: use the image or bin/synod on Linux, and remove \
                -XX:TieredStopAtLevel from your own JVM options""");
        return settings.with(Setting.OPTIMIZING_COMPILER, "false");
    }

    private static void pause() {
        try {
            Thread.sleep(IdleCollection.INTERVAL);
        } catch (InterruptedException e) {
            LoggerFactory.getLogger(Main.class)
                    .debug("the main thread was interrupted, and continues to wait");
        }
    }

    /** Sets the defaults of properties that libraries read when they start. */
    private static void prepare() {
        // A recreated pod has another address, so the JVM must look up names again.
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        setUnlessSet("io.netty.allocator.type", "pooled");
        setUnlessSet("io.netty.allocator.numDirectArenas", "1");
        setUnlessSet("io.netty.allocator.numHeapArenas", "0");
        setUnlessSet("io.netty.allocator.maxOrder", "3");
    }

    private static void setUnlessSet(String property, String value) {
        if (System.getProperty(property) == null) {
            System.setProperty(property, value);
        }
    }

    /** The start time in {@link ProcessHandle.Info} can be wrong by a second, so the JVM's own is used. */
    private static void sayStarted() {
        LoggerFactory.getLogger(Main.class).info("synod {} started in {} ms", Version.current(),
                ManagementFactory.getRuntimeMXBean().getUptime());
    }

    private static void complain(PrintStream out, StartException e) {
        out.println("synod: " + e.getMessage());
        out.flush();
    }

    private static void end(Running running, LogWriter log) {
        running.drain();
        log.flush(FLUSH);
        Runtime.getRuntime().halt(ExitCode.OK.status());
    }

    /** Ends the process without shutdown hooks and without further writes. */
    private record ProcessHalt(LogWriter log) implements Halt {
        @Override
        public void halt(ExitCode reason, String message, @Nullable Throwable cause) {
            ExitCode code = isOutOfMemory(cause) ? ExitCode.OUT_OF_MEMORY : reason;
            LoggerFactory.getLogger(Main.class).error("the process exits with status {} ({}): {}",
                    code.status(),
                    code.meaning(), message, cause);
            log.flush(FLUSH);
            Runtime.getRuntime().halt(code.status());
        }

        private static boolean isOutOfMemory(@Nullable Throwable thrown) {
            for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
                if (cause instanceof OutOfMemoryError) {
                    return true;
                }
            }
            return false;
        }
    }
}
