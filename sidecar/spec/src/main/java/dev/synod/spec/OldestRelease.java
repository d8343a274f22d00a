package dev.synod.spec;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The oldest release of a member, an agent or an operator with which this release works. Stored data has no
 * such limit.
 *
 * <p>Only members report their release, so an agent is judged by the members that run its image.
 */
public final class OldestRelease {
    private static final int MAJOR = 0;
    private static final int MINOR = 11;
    private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\..*");

    private OldestRelease() {}

    /**
     * Whether a reported version is too old. An unknown one is not. The patch and a suffix do not count,
     * because release 0.11.0 reports itself as 0.11.0-SNAPSHOT.
     */
    public static boolean refuses(String version) {
        Matcher parts = VERSION.matcher(version);
        if (!parts.matches()) {
            return false;
        }
        int major = Integer.parseInt(parts.group(1));
        return major == MAJOR ? Integer.parseInt(parts.group(2)) < MINOR : major < MAJOR;
    }

    /**
     * The message for something that is too old.
     *
     * @param subject such as "the image synod/sidecar:0.9.0"
     */
    public static String refusal(String subject) {
        return """
                %s is too old: this release works with members, agents and operators of release %d.%d.0 or \
                later. Old volumes and backups need no intermediate release: stop all members \
                (spec.hibernate), and start them with a later image (spec.image)"""
                .formatted(subject, MAJOR, MINOR);
    }
}
