package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.cli.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A script that {@code synodctl dev} runs beside an agent. It waits, so that the test can use that agent. */
final class WaitingApplication implements AutoCloseable {
    private static final int STATUS = 7;

    private final Path end;
    private final CompletableFuture<Run> dev;
    private final List<String> variables;

    /** Returns when the script has run the command {@code first}. */
    WaitingApplication(Path folder, String members, String first) throws IOException {
        Path written = folder.resolve("variables");
        end = folder.resolve("end");
        String script = """
                %1$s
                { echo "$SYNOD_ENDPOINT"; echo "$SYNOD_TOKEN_FILE"; } >'%2$s.new' && mv '%2$s.new' '%2$s'
                until [ -e '%3$s' ]; do sleep 0.1; done
                exit %4$s""".formatted(first, written, end, STATUS);
        dev = CompletableFuture.supplyAsync(
                () -> Run.of("dev", "--members", members, "--", "sh", "-c", script),
                task -> Thread.ofPlatform().daemon().start(task));
        await().atMost(Duration.ofMinutes(2)).until(() -> dev.isDone() || Files.exists(written));
        assertThat(dev).isNotDone();
        variables = Files.readAllLines(written);
    }

    String endpoint() {
        return variables.getFirst();
    }

    /** Runs synodctl as the script would: at the agent, and with its token if it has one. */
    Run synodctl(String... arguments) {
        List<String> line = new ArrayList<>(List.of(arguments));
        line.add("--endpoint=" + endpoint());
        if (!variables.getLast().isEmpty()) {
            line.add("--token-file=" + variables.getLast());
        }
        return Run.of(line.toArray());
    }

    /** Ends the script, whose exit status must become that of {@code synodctl dev}. */
    @Override
    public void close() throws IOException {
        Files.createFile(end);
        Run ended = dev.join();
        assertThat(ended.status()).as(ended.err()).isEqualTo(STATUS);
    }
}
