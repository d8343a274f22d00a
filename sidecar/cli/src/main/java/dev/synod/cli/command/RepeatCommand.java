package dev.synod.cli.command;

import dev.synod.admin.output.Printable;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The command that repeats a planned time of a job, for people who paste it into a shell. It has the options
 * with which they have found the job. It waits, because a job refuses a trigger while another one waits.
 */
public final class RepeatCommand {
    /** A token is a secret. */
    private static final Set<String> LEFT_OUT = Set.of("--output", "--token");
    private static final Pattern OF_SYNODCTL =
            Pattern.compile("(?m)^  synodctl job trigger .*--for ([0-9TZ:+-]+).*$");

    private final String program;
    private final String job;
    private final String options;

    /** @param given the command {@code job show} that is running */
    public RepeatCommand(String program, String job, CommandSpec given) {
        var words = new StringBuilder();
        for (OptionSpec option : given.commandLine().getParseResult().matchedOptionsSet()) {
            String name = option.shortestName();
            if (!LEFT_OUT.contains(option.longestName())) {
                option.originalStringValues().forEach(value -> words.append(' ').append(name)
                        .append(name.startsWith("--") ? '=' : ' ').append(quoted(value)));
            }
        }
        this.program = program;
        this.job = job;
        this.options = words.toString();
    }

    /** The indented line for a time. */
    public String line(String time) {
        String flags = "--for %s%s --wait".formatted(time, options);
        return "  %s job trigger %s".formatted(program,
                job.startsWith("-") ? flags + " -- " + quoted(job) : quoted(job) + " " + flags);
    }

    /** Puts this command into the text that {@code synodctl job show} has printed in a pod. */
    public String replaceIn(String shown) {
        return OF_SYNODCTL.matcher(shown).replaceAll(found -> Matcher.quoteReplacement(line(found.group(1))));
    }

    /** A word as a shell must get it. */
    public static String quoted(String word) {
        return word.matches("[\\w./:,-]+") ? word : "'" + Printable.line(word).replace("'", "'\\''") + "'";
    }
}
