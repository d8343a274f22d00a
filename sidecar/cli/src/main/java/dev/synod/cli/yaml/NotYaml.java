package dev.synod.cli.yaml;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** The error for a text that is not valid YAML. */
public final class NotYaml {
    /** Looks like a space. Text that was copied from web pages or chats may contain it. */
    private static final char NO_BREAK_SPACE = '\u00A0';

    private NotYaml() {}

    /**
     * Creates the error, with the line and the reason.
     *
     * @param file the name of the text in messages
     * @param text the parsed text
     * @param linesBefore the number of lines in the file before this text
     */
    public static CommandException of(String file, String text, int linesBefore, YamlEngineException cause) {
        int line = 1;
        String problem = String.valueOf(cause.getMessage());
        if (cause instanceof MarkedYamlEngineException marked) {
            line = marked.getProblemMark().map(Mark::getLine).orElse(0) + 1;
            problem = marked.getProblem();
        }
        String[] lines = text.lines().limit(line).toArray(String[]::new);
        for (int i = lines.length; i > 0; i--) {
            if (lines[i - 1].indexOf(NO_BREAK_SPACE) >= 0) {
                problem += """
                        ; line %s contains a no-break space (U+00A0), which YAML does not accept as a \
                        space: replace it"""
                        .formatted(linesBefore + i);
                break;
            }
        }
        return new CommandException(ExitStatus.CONFIGURATION,
                file + ":" + (linesBefore + line) + ": invalid YAML: " + problem, cause);
    }
}
