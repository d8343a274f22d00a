package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Output;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Repeats the rounds of a copy until one finds no difference, which shows that both trees are equal. With
 * {@code --follow} it begins again whenever something has changed, until Ctrl-C.
 */
final class CopyRounds {
    private static final int ROUNDS_MAX = 5;
    private static final Duration RETRY = Duration.ofSeconds(1);

    /** One direction of copying. */
    interface Copy {
        /** Prepares a new connection to the server, before the node {@code top} is read. */
        void connected(TreeClient client, String top);

        /** Says what will be copied, and throws if this is not possible. */
        void check(ServerTree server);

        /** Writes what differs, and returns the number of differences. */
        int round(ServerTree server);

        /** Waits until something may have changed, or the connection has ended. */
        void awaitChange(TreeClient client) throws InterruptedException;
    }

    private final CommandSpec spec;
    private final ServerOptions options;
    private final ServerAddress address;
    private final String top;
    private final boolean follow;

    /**
     * @param address the server, and its node that is copied or written
     * @param top the path of this node in the cluster
     */
    CopyRounds(CommandSpec spec, ServerOptions options, ServerAddress address, String top, boolean follow) {
        this.spec = spec;
        this.options = options;
        this.address = address;
        this.top = top;
        this.follow = follow;
    }

    /** Returns when both trees are equal, or when this thread is interrupted. */
    void run(Copy copy) {
        try {
            try (TreeClient client = options.open(address)) {
                copy.connected(client, address.path("/"));
                ServerTree server = ServerTree.list(client, address, top);
                copy.check(server);
                int _ = copy.round(server);
                equalize(client, copy);
            }
            while (follow) {
                try (TreeClient client = options.open(address)) {
                    copy.connected(client, address.path("/"));
                    while (true) { // what changed before is found by the first comparison
                        equalize(client, copy);
                        copy.awaitChange(client);
                    }
                } catch (CommandException e) {
                    if (e.status() == ExitStatus.NO) {
                        throw e; // a person has to decide
                    }
                    retry(e);
                } catch (StatusRuntimeException e) {
                    retry(e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // this is how --follow ends
        }
    }

    private void retry(RuntimeException failure) throws InterruptedException {
        Output.note(spec, "trying again: " + failure.getMessage());
        Thread.sleep(RETRY);
    }

    private void equalize(TreeClient client, Copy copy) {
        for (int round = 0; follow || round < ROUNDS_MAX; round++) {
            ServerTree server = ServerTree.list(client, address, top);
            if (copy.round(server) == 0) {
                Output.line(spec, "equal at " + Instant.now().truncatedTo(ChronoUnit.SECONDS)
                        + ": " + server.nodes().size() + " nodes");
                return;
            }
        }
        throw new CommandException(ExitStatus.NO, """
                the nodes change faster than they are copied: stop the applications that use them, and run \
                the command again, or use --follow""");
    }
}
