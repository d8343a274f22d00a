package dev.synod.spec;

import java.util.regex.Pattern;

/**
 * The lines in which a JVM repeats options from its environment, as it does in the pods of a cluster with a
 * large state. They are no messages of the program, and can contain the password of a proxy.
 */
public final class JvmNotices {
    private static final Pattern LINE =
            Pattern.compile("^(NOTE: )?Picked up \\w+_OPTIONS: .*\\R?", Pattern.MULTILINE);

    private JvmNotices() {}

    /** Returns the other lines of this output. */
    public static String removeFrom(String output) {
        return LINE.matcher(output).replaceAll("");
    }
}
