package dev.synod.node.access;

import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.PruneJobsRequest;
import dev.synod.job.RestoredJobs;
import dev.synod.state.GroupNames;
import dev.synod.state.Limits;
import dev.synod.state.SessionKey;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compares the rights that a call needs with the rights of its client. The event loop uses one object for all
 * calls, so that an allowed call allocates no memory, unless a name begins with {@code @NAMESPACE/}.
 */
public final class Needs {
    private static final int SHOWN_MAX = 5;

    private Rights rights = Rights.NONE;
    private int verbs;
    private boolean audited;
    private @Nullable Verb denied;
    private String deniedNames = "";
    private String usedNamespace = "";
    private @Nullable List<String> names;

    /** Starts the check of a call whose client has the rights {@code given}. */
    public void begin(Rights given) {
        rights = given;
        verbs = 0;
        audited = false;
        denied = null;
        names = null;
    }

    /** Starts to collect the names of a call for {@link #names}. */
    void beginNaming() {
        begin(Rights.ALL);
        names = new ArrayList<>();
    }

    // ---- called by rules ----------------------------------------------------------------------------------

    /** The call needs the verb for one name. */
    public void name(Verb verb, String namespace, String given) {
        String stored = ScopedNames.namespace(namespace, given);
        String name = ScopedNames.local(given);
        // The jobs of all teams depend on this key.
        boolean isNote = name.equals(RestoredJobs.NOTE_KEY) && stored.equals(RestoredJobs.NOTE_NAMESPACE);
        ask(verb, isNote ? verb == Verb.READ || rights.allowsAll(verb) : rights.allow(verb, stored, name),
                stored, given, "");
    }

    /** The call needs the verb for every key of a range. A range that is not set is the whole namespace. */
    public void range(Verb verb, String namespace, KeyRange range) {
        switch (range.getRangeCase()) {
            case KEY -> name(verb, namespace, range.getKey());
            case PREFIX -> prefix(verb, namespace, range.getPrefix());
            case BOUNDS -> bounds(verb, namespace, range.getBounds());
            case RANGE_NOT_SET -> prefix(verb, namespace, "");
        }
    }

    /** The call needs the verb for every name with this prefix. */
    public void prefix(Verb verb, String namespace, String given) {
        String stored = ScopedNames.namespace(namespace, given);
        String prefix = ScopedNames.local(given);
        ask(verb, rights.allow(verb, stored, prefix), stored, given, "*");
    }

    /** Bounds with different scopes are refused as invalid for every client. */
    private void bounds(Verb verb, String own, KeyRange.Bounds bounds) {
        String namespace = ScopedNames.namespace(own, bounds.getFrom());
        String from = ScopedNames.local(bounds.getFrom());
        String end = ScopedNames.local(bounds.getEnd());
        boolean allowed = rights.allow(verb, namespace, from, end);
        ask(verb, allowed, namespace, bounds.getFrom(),
                allowed && names == null ? "" : " to " + stored(namespace, end, ""));
    }

    /** The call stores a value. A replica that may not hold would be given shards that it can never take. */
    public void put(String namespace, String key) {
        name(Verb.WRITE, namespace, key);
        if (ScopedNames.local(key).startsWith(GroupNames.PREFIX)) {
            name(Verb.HOLD, namespace, key);
        }
    }

    /** The call deletes a range or one key. */
    public void deletion(String namespace, KeyRange range) {
        range(Verb.WRITE, namespace, range);
        if (range.getRangeCase() != KeyRange.RangeCase.KEY) {
            range(Verb.BREAK, namespace, range);
        }
    }

    /** The call deletes a job or steers a group. The state does not show who acted, so the audit log must. */
    public void auditedWrite(String namespace, String name) {
        name(Verb.WRITE, namespace, name);
        audited = true;
    }

    /** The call lists and deletes jobs. */
    public void jobPruning(PruneJobsRequest request) {
        for (Verb verb : List.of(Verb.READ, Verb.WRITE)) {
            if (request.getAllNamespaces()) {
                all(verb);
            } else {
                prefix(verb, request.getNamespace(), request.getPrefix());
            }
        }
        audited = !request.getDryRun();
    }

    /** The call checks a fencing token, which needs the right to hold or to read the lock or election. */
    public void fence(String namespace, Fence fence) {
        String stored = ScopedNames.namespace(namespace, fence.getName());
        boolean holds = rights.allow(Verb.HOLD, stored, ScopedNames.local(fence.getName()));
        name(holds ? Verb.HOLD : Verb.READ, namespace, fence.getName());
    }

    /** The call needs the verb for all names. */
    public void all(Verb verb) {
        ask(verb, rights.allowsAll(verb), "", "", "*");
    }

    /**
     * The call needs the verb for all names, because a session can own any name. Messages never contain its
     * key.
     */
    public void session(Verb verb, long id) {
        ask(verb, rights.allowsAll(verb), "", "", SessionKey.isKey(id) ? "*" : "session " + id);
    }

    private void ask(Verb verb, boolean allowed, String namespace, String given, String rest) {
        verbs |= 1 << verb.ordinal();
        if (names != null && names.size() <= SHOWN_MAX) {
            String whole = stored(namespace, ScopedNames.local(given), rest);
            if (!names.contains(whole)) {
                names.add(whole);
            }
        }
        if (!allowed && denied == null) {
            denied = verb;
            deniedNames = stored(namespace, ScopedNames.local(given), rest);
            usedNamespace = ScopedNames.isScoped(given) ? "" : shortened(namespace);
        }
    }

    private static String stored(String namespace, String name, String rest) {
        return namespace.isEmpty() ? rest : shortened(namespace) + '/' + shortened(name) + rest;
    }

    /** Shortens a name, which has not been validated yet and may be as long as a request. */
    private static String shortened(String name) {
        return name.length() <= Limits.NAME_BYTES_MAX ? name : name.substring(0, Limits.NAME_BYTES_MAX) + "…";
    }

    // ---- result -------------------------------------------------------------------------------------------

    /** Whether the call needs the verb. */
    public boolean include(Verb verb) {
        return (verbs & 1 << verb.ordinal()) != 0;
    }

    /** Whether the call belongs in the audit log, whatever its verbs. */
    boolean isAudited() {
        return audited;
    }

    /** The first verb that is not allowed; null if the call is allowed. */
    public @Nullable Verb denied() {
        return denied;
    }

    /** The names for which the call needs {@link #denied}. */
    String deniedNames() {
        return deniedNames;
    }

    /** The namespace of the call, if {@link #deniedNames} depend on it; otherwise empty. */
    String usedNamespace() {
        return usedNamespace;
    }

    /** The first names that the call uses, separated by spaces. */
    String names() {
        List<String> found = names == null ? List.of() : names;
        return found.size() <= SHOWN_MAX
                ? String.join(" ", found)
                : String.join(" ", found.subList(0, SHOWN_MAX)) + " and more";
    }
}
