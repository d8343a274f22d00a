package dev.synod.cli.overview;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.output.Printable;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.GetOverviewResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The part of {@code kubectl synod} that runs in a pod. A plugin of any release may call it, so its name, its
 * option and its lines must not change.
 */
@Command(name = FeedCommand.NAME, hidden = true,
        description = "Print an encoded overview for each byte of standard input, for kubectl synod.",
        footer = {"", "Examples:", "  echo | synodctl overview-feed"})
public final class FeedCommand implements Callable<Integer> {
    /** The name of the command. */
    public static final String NAME = "overview-feed";

    /** If the connection of kubectl breaks, the container runtime may leave standard input open. */
    private static final Duration IDLE_MAX = Duration.ofMinutes(1);
    private static final String ERROR = "!";
    private static final String MEMORY_IS_SHORT = """
            the container of the sidecar is close to its memory limit; end other commands of kubectl synod, \
            or raise that limit""";

    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Option(names = "--prefix", description = "Only names with this prefix.") private String prefix = "";

    @Override
    public Integer call() throws InterruptedException {
        BlockingQueue<Boolean> requests = new SynchronousQueue<>();
        Thread.ofPlatform().daemon().name("input").start(() -> readRequests(requests));
        try (SidecarConnection sidecar = options.open()) {
            OverviewSource source = OverviewSource.of(sidecar, prefix);
            while (Boolean.TRUE.equals(requests.poll(IDLE_MAX.toSeconds(), TimeUnit.SECONDS))) {
                if (ContainerMemory.OWN.isShort()) {
                    Output.line(spec, ERROR + MEMORY_IS_SHORT);
                    break;
                }
                Output.line(spec, encoded(source));
            }
        }
        return ExitStatus.OK.status();
    }

    private static void readRequests(BlockingQueue<Boolean> requests) {
        try {
            while (true) {
                requests.put(System.in.read() >= 0);
            }
        } catch (IOException | InterruptedException e) {
            // No further request arrives, so the command ends after IDLE_MAX.
        }
    }

    private static String encoded(OverviewSource source) {
        try {
            return Base64.getEncoder().encodeToString(source.read().toByteArray());
        } catch (CommandException e) {
            return ERROR + Printable.line(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Decodes a line of this command.
     *
     * @throws CommandException if the line reports an error, or is not from this command
     */
    public static GetOverviewResponse decoded(String line) {
        if (line.startsWith(ERROR)) {
            throw new CommandException(ExitStatus.UNAVAILABLE, line.substring(ERROR.length()));
        }
        try {
            return GetOverviewResponse.parseFrom(Base64.getDecoder().decode(line));
        } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
            throw new CommandException(ExitStatus.UNAVAILABLE,
                    "the answer from the pod is incomplete or damaged; try again", e);
        }
    }
}
