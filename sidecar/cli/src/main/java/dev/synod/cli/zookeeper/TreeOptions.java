package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.cli.command.Spans;
import dev.synod.cli.sidecar.StartingAgent;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import dev.synod.node.access.TokenFile;
import dev.synod.node.core.HostPort;
import dev.synod.node.front.zookeeper.ClientForms;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for the port of ZooKeeper's protocol, and the errors of its requests. */
final class TreeOptions {
    private static final String SERVER = "127.0.0.1:2181";

    @Mixin private AuthOptions auth = new AuthOptions();

    // spotless:off
    @Option(names = "--server", paramLabel = "ADDRESS",
            description = """
                    The port of ZooKeeper's protocol: host:port, or several, separated by commas. With a \
                    node at the end, such as /app, all paths are below that node. Default $SYNOD_ZOOKEEPER, \
                    else 127.0.0.1:2181.""")
    private @Nullable String server;

    @Option(names = "--token-file", paramLabel = "FILE",
            description = """
                    File with the token that proves the name of this client to its sidecar; default \
                    $SYNOD_TOKEN_FILE. It is only sent to loopback addresses.""")
    private @Nullable Path tokenFile;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "5s", converter = Spans.class,
            description = "How long a call may take, such as 500ms or 10s; default ${DEFAULT-VALUE}.")
    private Duration timeout = Duration.ofSeconds(5);
    // spotless:on

    ServerAddress address() {
        String variable = System.getenv("SYNOD_ZOOKEEPER");
        return ServerAddress.parse(server != null
                ? server
                : variable == null || variable.isEmpty() ? SERVER : variable);
    }

    Duration timeout() {
        if (timeout.isZero()) {
            throw new CommandException(ExitStatus.USAGE, "--timeout is 0; allowed: a longer duration, "
                    + Spans.ALLOWED);
        }
        return timeout;
    }

    TreeClient open() {
        List<String> credentials = auth.credentials();
        if (server == null) {
            StartingAgent.await(System.getenv().getOrDefault("SYNOD_ZOOKEEPER", SERVER), "SYNOD_ZOOKEEPER");
        }
        String token = token();
        if (token != null && address().hosts().stream().allMatch(HostPort::isLoopback)) {
            try {
                return open(Stream.concat(Stream.of(ClientForms.TOKEN_SCHEME + ':' + token),
                        credentials.stream()).toList());
            } catch (CommandException e) {
                // ZooKeeper closes a connection that sends a token.
                if (e.status() != ExitStatus.DENIED) {
                    throw e;
                }
            }
        }
        return open(credentials);
    }

    private @Nullable String token() {
        String variable = System.getenv("SYNOD_TOKEN_FILE");
        Path file = tokenFile != null || variable == null ? tokenFile : Path.of(variable);
        byte[] token = file == null ? null : TokenFile.read(file);
        if (token == null && tokenFile != null) {
            throw new CommandException(ExitStatus.USAGE,
                    "--token-file is %s, which cannot be read or is not one line of ASCII"
                            .formatted(tokenFile));
        }
        return token == null ? null : new String(token, StandardCharsets.US_ASCII);
    }

    private TreeClient open(List<String> shown) {
        return TreeClient.open(address(), shown, timeout(), """
                for a sidecar, set spec.sidecar.ports.zookeeper or start synodctl dev with --zookeeper; for \
                another address, set --server or SYNOD_ZOOKEEPER""");
    }

    /** Carries out one request, and throws if it is refused. */
    TreeAnswer ask(String path, TreeRequest request) {
        try (TreeClient client = open()) {
            return content(path, client.ask(request));
        }
    }

    /** Carries out one change of a node, and throws if it is refused. */
    TreeOutcome.Result change(String path, TreeOperation operation) {
        return result(ask(path, new TreeRequest.Change(List.of(operation))));
    }

    private static TreeOutcome.Result result(TreeAnswer answer) {
        return answer instanceof TreeAnswer.Changed(TreeOutcome.Done done)
                ? done.results().getFirst()
                : new TreeOutcome.Result("", null);
    }

    /** The content of an answer; throws if the request was refused. */
    static TreeAnswer content(String path, TreeClient.Answer answer) {
        if (answer.error() != ErrorCode.OK) {
            throw refused(path, answer.error());
        }
        return answer.content();
    }

    static CommandException refused(String path, ErrorCode error) {
        return switch (error) {
            case NO_NODE -> new CommandException(ExitStatus.NO,
                    "there is no node %s, or it has no parent".formatted(path));
            case NODE_EXISTS -> new CommandException(ExitStatus.NO, "the node " + path + " exists already");
            case BAD_VERSION -> new CommandException(ExitStatus.NO,
                    "the node %s has another version; synodctl zk stat %s shows it".formatted(path, path));
            case NOT_EMPTY -> new CommandException(ExitStatus.NO,
                    "the node %s has children; delete them too with --recursive".formatted(path));
            case NO_CHILDREN_FOR_EPHEMERALS -> new CommandException(ExitStatus.NO,
                    "the parent of %s is ephemeral and cannot have children".formatted(path));
            case NO_AUTH -> new CommandException(ExitStatus.DENIED, """
                    the access control list or the access rules do not permit this for %s: prove who you \
                    are with --auth-file, or see your rights with synodctl whoami"""
                    .formatted(path));
            case INVALID_ACL -> new CommandException(ExitStatus.USAGE, """
                    the access control list for %s is not valid; allowed schemes: world with the id anyone, \
                    ip, digest with USER:HASH, and auth together with --auth-file"""
                    .formatted(path));
            case BAD_ARGUMENTS -> new CommandException(ExitStatus.USAGE, """
                    '%s' is not a valid path: it must begin with / and have no empty part, and some nodes \
                    cannot be changed"""
                    .formatted(path));
            case SYSTEM_ERROR -> new CommandException(ExitStatus.UNAVAILABLE, """
                    the server cannot store %s: its state or its disk may be full; synodctl status shows \
                    this"""
                    .formatted(path));
            default -> new CommandException(ExitStatus.UNAVAILABLE, "the server refuses the request for "
                    + path + " (" + error + ")");
        };
    }
}
