package dev.synod.cli.sidecar;

import dev.synod.admin.output.Tree;
import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.Claimant;
import dev.synod.state.GroupNames;
import dev.synod.state.Label;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shows the clients that hold a lock, lead an election, or wait. */
public final class Claims {
    private Claims() {}

    /** For a table: the identity of the client, or its owner id if it has none, and the session. */
    public static String text(Claimant claimant) {
        String who = claimant.getIdentity().isEmpty() ? claimant.getOwnerId() : claimant.getIdentity();
        return withNamespace(claimant, who) + " (session " + claimant.getSessionId() + ")";
    }

    /** The Kubernetes namespace of a client behind the agent of a binding; empty for others. */
    public static String namespace(Claimant claimant) {
        return claimant.getLabelsOrDefault(Label.KUBERNETES_NAMESPACE, "");
    }

    /** A name of the client, after its Kubernetes namespace if that is known. */
    public static String withNamespace(Claimant claimant, String name) {
        return namespace(claimant).isEmpty() ? name : namespace(claimant) + "/" + name;
    }

    /** Whether a lock belongs to a group, by the name that applications see. */
    public static boolean isOfGroup(String lock) {
        return ScopedNames.local(lock).startsWith(GroupNames.PREFIX);
    }

    /** The fields of a claimant, for JSON and YAML. */
    public static Map<String, @Nullable Object> tree(Claimant claimant) {
        return new Tree()
                .with("sessionId", claimant.getSessionId())
                .with("ownerId", claimant.getOwnerId())
                .with("identity", claimant.getIdentity())
                .with("labels", claimant.getLabelsMap())
                .fields();
    }

    /**
     * The name of an enum constant without its prefix, in lower case and with dashes. A member of a later
     * release may send a constant that this release does not know.
     */
    public static String word(Enum<?> value, String prefix) {
        return value.name().startsWith(prefix)
                ? value.name().substring(prefix.length()).toLowerCase(Locale.ROOT).replace('_', '-')
                : "unknown";
    }
}
