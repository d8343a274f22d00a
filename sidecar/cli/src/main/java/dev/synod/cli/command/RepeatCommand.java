package dev.synod.cli.command;

import dev.synod.admin.output.Printable;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The commands that repeat a planned time of a job or steer a group, for people who paste them into a shell.
 * They have the options with which these people have found the job or group.
 */
public final class RepeatCommand {
    /** A token is a secret. */
    private static final Set<String> LEFT_OUT = Set.of("--output", "--token");
    private static final Pattern OF_SYNODCTL =
            Pattern.compile("(?m)^  synodctl job trigger .*--for ([0-9TZ:+-]+).*$");
    private static final Pattern OF_GROUP =
            Pattern.compile("(?m)^  synodctl group (pause|resume|retry)(?:.* --shard (\\d{1,4}))?.*$");

    private final String program;
    private final String name;
    private final String options;

    /** @param given the command {@code job show} or {@code group show} that is running */
    public RepeatCommand(String program, String name, CommandSpec given) {
        var words = new StringBuilder();
        for (OptionSpec option : given.commandLine().getParseResult().matchedOptionsSet()) {
            String flag = option.shortestName();
            if (!LEFT_OUT.contains(option.longestName())) {
                option.originalStringValues().forEach(value -> words.append(' ').append(flag)
                        .append(flag.startsWith("--") ? '=' : ' ').append(quoted(value)));
            }
        }
        this.program = program;
        this.name = name;
        this.options = words.toString();
    }

    /** The indented line for a time. It waits, because a job refuses a trigger while another one waits. */
    public String line(String time) {
        return line("job trigger", " --for %s%s --wait".formatted(time, options));
    }

    private String line(String command, String flags) {
        return "  %s %s%s".formatted(program, command,
                name.startsWith("-") ? flags + " -- " + quoted(name) : " " + quoted(name) + flags);
    }

    /** The indented line for an action on a group. {@code shard} is null for all shards. */
    public String ofGroup(String action, @Nullable String shard) {
        return line("group " + action, (shard == null ? "" : " --shard " + shard) + options);
    }

    /** Puts these commands into the text that synodctl has printed in a pod. */
    public String replaceIn(String shown) {
        String text = OF_SYNODCTL.matcher(shown)
                .replaceAll(found -> Matcher.quoteReplacement(line(found.group(1))));
        return OF_GROUP.matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(ofGroup(found.group(1), found.group(2))));
    }

    /** A word as a shell must get it. */
    public static String quoted(String word) {
        return word.matches("[\\w./:,-]+") ? word : "'" + Printable.line(word).replace("'", "'\\''") + "'";
    }
}
