package dev.synod.cli.dev;

import com.google.gson.JsonObject;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * One member for the tests of an application. It runs in this process and ends with the standard input, so a
 * test that is killed leaves no process behind.
 */
final class SidecarForTests {
    private static final Duration START_MAX = Duration.ofSeconds(60);
    private static final long POLL_MILLIS = 5;

    private final CommandSpec command;
    private volatile @Nullable LoopbackMember member;

    SidecarForTests(CommandSpec command) {
        this.command = command;
    }

    /** Returns at the end of the standard input. The member stops when the process exits. */
    void run() throws IOException, InterruptedException {
        StateFolder state = StateFolder.temporary();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(state), "end"));
        Thread.setDefaultUncaughtExceptionHandler(
                (thread, cause) -> halt(ExitCode.SOFTWARE, "a bug in Synod", cause));
        LoopbackMember started = start(state);
        var addresses = new JsonObject();
        addresses.addProperty("endpoint", started.address(Setting.LISTEN_NATIVE));
        addresses.addProperty("httpEndpoint", started.address(Setting.LISTEN_HTTP));
        Output.text(command, addresses + "\n");
        System.in.transferTo(OutputStream.nullOutputStream());
    }

    private LoopbackMember start(StateFolder state) throws InterruptedException {
        LoopbackMember started;
        try {
            started = LoopbackMember.alone(
                    LoopbackMember.settings(state.path().resolve("member-0"), "member-0", "127.0.0.1")
                            .with(Setting.OWNER_ONLY, "true"),
                    this::halt);
        } catch (StartException e) {
            throw new CommandException(ExitStatus.UNAVAILABLE, "the member did not start: " + e.getMessage(),
                    e);
        }
        member = started;
        long untilNanos = System.nanoTime() + START_MAX.toNanos();
        while (!started.node().status().ready()) {
            if (System.nanoTime() - untilNanos > 0) {
                throw new CommandException(ExitStatus.UNAVAILABLE,
                        "the member was not ready within %s s".formatted(START_MAX.toSeconds()));
            }
            Thread.sleep(POLL_MILLIS);
        }
        return started;
    }

    private void halt(ExitCode code, String message, @Nullable Throwable cause) {
        Output.note(command,
                "synodctl: the member has failed: " + message + (cause == null ? "" : ": " + cause));
        Runtime.getRuntime().halt(code.status());
    }

    private void end(StateFolder state) {
        LoopbackMember running = member;
        if (running != null) {
            running.close();
        }
        try {
            state.close();
        } catch (IOException e) {
            Output.note(command, "synodctl: the data cannot be deleted: " + e.getMessage());
        }
    }
}
