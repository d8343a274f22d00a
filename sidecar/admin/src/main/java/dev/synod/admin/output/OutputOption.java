package dev.synod.admin.output;

import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The option {@code -o} of all commands that print a result. */
public final class OutputOption {
    @Spec(Spec.Target.MIXEE) CommandSpec command = CommandSpec.create();

    // spotless:off
    @Option(names = {"-o", "--output"}, paramLabel = "FORMAT", defaultValue = "table",
            description = "The output format: ${COMPLETION-CANDIDATES}; default ${DEFAULT-VALUE}.")
    Format format = Format.TABLE;
    // spotless:on

    /** The selected format. */
    public Format format() {
        return format;
    }

    /** Whether the command line contains {@code -o}. */
    public boolean isAskedFor() {
        return command.commandLine().getParseResult().hasMatchedOption("-o");
    }

    /** Prints the only result of a command. */
    public void print(Tree tree, Supplier<String> table) {
        write(format.of(tree.fields(), table));
    }

    /**
     * Prints one of several results.
     *
     * @param line the text for people, without a line break
     */
    public void printOne(Tree tree, Supplier<String> line) {
        write(format.ofMany(tree.fields(), () -> line(line.get())));
    }

    /**
     * Text of another client as part of a line. On a terminal, it cannot begin a new line and imitate other
     * output.
     */
    public String line(String text) {
        return Output.isTerminal(command.commandLine()) ? Printable.line(text) : text;
    }

    /** Prints text that already has the selected format. Replaces control characters only on a terminal. */
    public void write(String text) {
        boolean terminal = Output.isTerminal(command.commandLine());
        command.commandLine().getOut().print(terminal ? format.printable(text) : text);
        command.commandLine().getOut().flush();
    }
}
