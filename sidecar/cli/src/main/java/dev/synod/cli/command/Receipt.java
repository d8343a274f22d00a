package dev.synod.cli.command;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import java.util.function.Supplier;

/** Prints the result of a request that may have changed something. */
public final class Receipt {
    private Receipt() {}

    /** If the output cannot be written, the error says that the request must not simply be repeated. */
    public static void print(OutputOption output, Tree tree, Supplier<String> text) {
        try {
            output.print(tree, text);
        } catch (CommandException e) {
            throw new CommandException(e.status(),
                    e.getMessage() + ", but the cluster has carried out the request", e);
        }
    }
}
