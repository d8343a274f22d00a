package dev.synod.cli.overview;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import dev.synod.admin.output.Printable;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.OverviewSelection;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.Base64;
import java.util.Optional;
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
 * option and its lines must not change. A line of its input is empty, or an encoded selection.
 */
@Command(name = FeedCommand.NAME, hidden = true,
        description = "Print an encoded overview for each line of standard input, for kubectl synod.",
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
        BlockingQueue<Optional<String>> requests = new SynchronousQueue<>();
        Thread.ofPlatform().daemon().name("input").start(() -> readRequests(requests));
        try (SidecarConnection sidecar = options.open()) {
            OverviewSource source = OverviewSource.of(sidecar, prefix);
            while (true) {
                Optional<String> request = requests.poll(IDLE_MAX.toSeconds(), TimeUnit.SECONDS);
                if (request == null || request.isEmpty()) {
                    break;
                }
                if (ContainerMemory.OWN.isShort()) {
                    Output.line(spec, ERROR + MEMORY_IS_SHORT);
                    break;
                }
                Output.line(spec, answer(source, request.get()));
            }
        }
        return ExitStatus.OK.status();
    }

    private static void readRequests(BlockingQueue<Optional<String>> requests) {
        var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
        try {
            while (true) {
                requests.put(Optional.ofNullable(input.readLine()));
            }
        } catch (IOException | InterruptedException e) {
            // No further request arrives, so the command ends after IDLE_MAX.
        }
    }

    private static String answer(OverviewSource source, String request) {
        try {
            OverviewSelection selection = OverviewSelection.parseFrom(Base64.getDecoder().decode(request));
            return Base64.getEncoder().encodeToString(source.read(selection).toByteArray());
        } catch (IllegalArgumentException | InvalidProtocolBufferException e) {
            return ERROR + "the request to the pod is incomplete or damaged; try again";
        } catch (CommandException e) {
            return ERROR + Printable.line(String.valueOf(e.getMessage()));
        }
    }

    /** The line that asks for a selection. */
    public static String encoded(OverviewSelection selection) {
        return Base64.getEncoder().encodeToString(selection.toByteArray());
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
