package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.api.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The credentials for ZooKeeper's protocol. They are no arguments, which all users of a machine can see. */
final class AuthOptions {
    private static final String VARIABLE = "SYNOD_ZOOKEEPER_AUTH";

    // spotless:off
    @Option(names = "--auth-file", paramLabel = "FILE",
            description = """
                    File with credentials for nodes with an access control list, one in each line, such as \
                    digest:anna:secret. Default are the lines in $SYNOD_ZOOKEEPER_AUTH.""")
    private @Nullable Path file;

    /** Accepted only so that the error can say what to use instead, without repeating the password. */
    @Option(names = "--auth", hidden = true)
    private List<String> arguments = new ArrayList<>();
    // spotless:on

    /** Kept, because a pipe can be read only once. */
    private @Nullable List<String> credentials;

    /** The credentials, each as SCHEME:CREDENTIALS. */
    List<String> credentials() {
        if (!arguments.isEmpty()) {
            throw new CommandException(ExitStatus.USAGE, """
                    --auth shows the password to all users of this machine; write digest:USER:PASSWORD into \
                    a file and use --auth-file FILE, or set the variable SYNOD_ZOOKEEPER_AUTH to it""");
        }
        if (credentials == null) {
            credentials = text().lines().filter(line -> !line.isBlank()).toList();
        }
        return credentials;
    }

    @SuppressWarnings("UnusedException") // the name in it may be a password in the wrong place
    private String text() {
        if (file == null) {
            return System.getenv().getOrDefault(VARIABLE, "");
        }
        try {
            return TextFile.read(file);
        } catch (IOException e) {
            throw new CommandException(ExitStatus.USAGE,
                    "--auth-file must name a text file that this user may read");
        }
    }
}
