package dev.synod.spec.inject;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** How a new pod waits for its agent. */
public enum Wait {
    /** The application starts when the agent has reached a member. */
    MEMBER,
    /** The application starts at once, and the pod becomes ready when the agent has reached a member. */
    READINESS,
    /** The application starts when the agent runs. */
    NONE;

    /** The values, for an error message. */
    public static final String ALLOWED = "member, readiness or none";

    /** Reads the value of an annotation, a field or a flag; empty if it is unknown. */
    public static Optional<Wait> parse(String text) {
        return Stream.of(values()).filter(each -> each.name().toLowerCase(Locale.ROOT).equals(text))
                .findAny();
    }
}
