package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A pattern for paths of nodes: {@code *} stands for any name, {@code **} also for several levels. */
record PathPattern(Pattern pattern) {
    private static final Pattern STARS = Pattern.compile("\\*+|[^*]+");

    static PathPattern of(String text) {
        if (!text.startsWith("/")) {
            throw new CommandException(ExitStatus.USAGE,
                    "the pattern is '" + text + "'; it must begin with /, such as /locks/*");
        }
        return new PathPattern(Pattern.compile(STARS.matcher(text).replaceAll(match -> {
            String part = match.group();
            String regex = part.equals("*") ? "[^/]*" : part.startsWith("*") ? ".*" : Pattern.quote(part);
            return Matcher.quoteReplacement(regex);
        })));
    }

    boolean matches(String path) {
        return pattern.matcher(path).matches();
    }
}
