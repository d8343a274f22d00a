package dev.synod.node.rpc;

import dev.synod.api.ScopedNames;
import dev.synod.state.Reply;
import dev.synod.state.Validity;
import org.jspecify.annotations.Nullable;

/** Checks the names in requests that may begin with {@code @NAMESPACE/}. */
public final class NameCheck {
    private NameCheck() {}

    /** The refusal of an invalid name; null for a valid one. The length of its namespace is not checked. */
    public static Reply.@Nullable Refused refusal(String field, String given) {
        if (Validity.name(field, ScopedNames.local(given)) == null) {
            return null;
        }
        Reply.Refused refused = Validity.name(field, given);
        return refused == null || !given.startsWith("@")
                ? refused
                : new Reply.Refused(refused.reason(),
                        refused.text() + ". Write a name of another Synod namespace as @NAMESPACE/NAME");
    }
}
