package dev.synod.cli.command;

import picocli.CommandLine.Option;

/** The option with which a command may leave processes behind. */
public final class DaemonOption {
    // spotless:off
    @Option(names = "--allow-daemons",
            description = """
                    If the command ends without a signal, do not end the processes that it has started. \
                    They then continue without any protection.""")
    private boolean allowed;
    // spotless:on

    /** Whether the option is given. */
    public boolean isAllowed() {
        return allowed;
    }
}
