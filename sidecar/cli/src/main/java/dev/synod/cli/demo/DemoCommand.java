package dev.synod.cli.demo;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.cli.command.Spans;
import dev.synod.cli.sidecar.ClientOptions;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.LockTimeoutException;
import dev.synod.client.SessionExpiredException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Increments a number under a lock, round after round. */
@Command(name = "demo",
        description = {"Run a sample application that counts under a lock.",
            "",
            """
                    Run it several times at once to see the clients take turns. In each round, the \
                    application acquires the lock NAME, reads the key NAME, and writes the next number with \
                    its fencing token. It also tries to write with the token of its previous round, like an \
                    application that was suspended and lost the lock; the cluster must reject that.""",
            ""},
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:as many rounds as --rounds asks for are done",
            "65:the value of the key is not a number",
            "70:a stale token was accepted: a bug in Synod"},
        footer = {"", "Examples:",
            "  synodctl demo",
            "  synodctl demo stock --every 200ms --rounds 100"})
public final class DemoCommand implements Callable<Integer> {
    /** How long to wait for the lock before the output says so. */
    private static final Duration WAIT = Duration.ofSeconds(5);

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private ClientOptions client = new ClientOptions();

    // spotless:off
    @Parameters(arity = "0..1", paramLabel = "NAME", defaultValue = "demo",
            description = "The name of the lock and of the key; default ${DEFAULT-VALUE}.")
    private String name = "demo";

    @Option(names = "--every", paramLabel = "DURATION", defaultValue = "1s", converter = Spans.class,
            description = "How long to pause between rounds; default ${DEFAULT-VALUE}.")
    private Duration every = Duration.ofSeconds(1);

    @Option(names = "--work", paramLabel = "DURATION", defaultValue = "0s", converter = Spans.class,
            description = "How long to work under the lock in each round; default ${DEFAULT-VALUE}.")
    private Duration work = Duration.ZERO;

    @Option(names = "--rounds", paramLabel = "N",
            description = "End after N rounds; 0, the default, for no limit.")
    private long rounds;
    // spotless:on

    @Override
    public Integer call() throws InterruptedException {
        if (rounds < 0) {
            throw new CommandException(ExitStatus.USAGE,
                    "--rounds is %s; allowed: 0, for no limit, or more".formatted(rounds));
        }
        try (Coordination coordination = connected()) {
            Counter counter = new Counter(coordination, name);
            boolean expired = false;
            for (long had = 0; rounds == 0 || had < rounds;) {
                try {
                    if (expired) {
                        coordination.renew();
                        expired = false;
                    }
                    say(counter.turn(WAIT, work));
                    had++;
                } catch (SessionExpiredException e) {
                    expired = true;
                    say("the session has expired; opening a new one: " + e.getMessage());
                } catch (LockTimeoutException e) {
                    say("could not acquire the lock within " + Spans.rough(WAIT));
                } catch (CoordinationException e) {
                    say("this round failed: " + e.getMessage());
                }
                Thread.sleep(every.toMillis());
            }
        }
        return ExitStatus.OK.status();
    }

    /** Waits until the cluster has started, in the same way as for a failover. */
    private Coordination connected() {
        while (true) {
            try {
                return client.connect(options);
            } catch (CommandException e) {
                if (e.status() != ExitStatus.UNAVAILABLE) {
                    throw e;
                }
                say(String.valueOf(e.getMessage()));
            }
        }
    }

    private void say(String line) {
        Output.line(spec, line);
    }
}
