package dev.synod.testkit;

import org.jspecify.annotations.Nullable;

/**
 * A member has halted for a reason that would end its process, such as a failed disk or a bug. The result of
 * the test is therefore meaningless. The message and the cause give the reason.
 */
public final class MemberHalted extends AssertionError {
    private static final long serialVersionUID = 1L;

    MemberHalted(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
