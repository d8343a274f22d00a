package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.cli.command.Spans;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for a ZooKeeper server that nodes are copied from or to. */
final class ServerOptions {
    /** Connections that help to read a whole tree. A server allows 60 of one address by default. */
    private static final int READERS = 7;

    @Mixin private AuthOptions auth = new AuthOptions();

    // spotless:off
    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "30s", converter = Spans.class,
            description = "How long an answer of the ZooKeeper server may take; default ${DEFAULT-VALUE}.")
    private Duration timeout = Duration.ofSeconds(30);
    // spotless:on

    TreeClient open(ServerAddress address) {
        List<String> credentials = auth.credentials();
        TreeClient client = TreeClient.open(address, credentials, timeout,
                "check the address, and whether the server runs and has a quorum");
        try {
            client.addReaders(READERS, credentials);
            return client;
        } catch (CommandException e) {
            client.close();
            throw e;
        }
    }
}
