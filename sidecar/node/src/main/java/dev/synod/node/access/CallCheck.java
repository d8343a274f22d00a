package dev.synod.node.access;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/** Checks the calls of one method against the rules. Call it on the event loop, for one call at a time. */
public final class CallCheck {
    private final Access access;
    private final CallRule rule;
    private final Needs needs;
    private final boolean isRead;
    private Mode mode = Mode.OPEN;

    CallCheck(Access access, CallRule rule, boolean isRead, Needs needs) {
        this.access = access;
        this.rule = rule;
        this.needs = needs;
        this.isRead = isRead;
    }

    /** The name of the method, for example {@code LockService/GetLock}. */
    public String method() {
        return rule.method();
    }

    /**
     * The reason why {@code caller} may not make the call; null if it may.
     *
     * @param request the whole request, or one message of a stream
     */
    public @Nullable String denial(Caller caller, Message request) {
        Rights rights = access.rightsOf(caller);
        if (rights.mode() == Mode.AUDIT) {
            String refusal = denial(caller, rights.enforced(), request);
            if (refusal != null) {
                return refusal;
            }
        }
        return denial(caller, rights, request);
    }

    /** Whether this member would have served the call a short time ago; see {@link RuleLag#had}. */
    public boolean wasServed(Caller caller, Message request) {
        return access.lag().had(caller, rights -> denial(caller, rights.enforced(), request) == null);
    }

    private @Nullable String denial(Caller caller, Rights rights, Message request) {
        mode = rights.mode();
        needs.begin(rights);
        rule.needs().accept(request, needs);
        Verb denied = needs.denied();
        return denied == null
                ? null
                : Access.denial(caller, rights, denied, needs.deniedNames(), needs.usedNamespace());
    }

    /** Whether the last call is served even if it was denied. */
    public boolean onlyAudits() {
        return mode == Mode.AUDIT;
    }

    /** The names for which the last call was denied. */
    public String deniedNames() {
        return needs.deniedNames();
    }

    /** Whether the last call that {@link #denial} allowed must be written to the audit log. */
    public boolean isAudited() {
        return needs.isAudited() || needs.include(Verb.BREAK) || needs.include(Verb.ADMINISTER) && !isRead;
    }

    /** The names that a call uses. */
    public String names(Message request) {
        needs.beginNaming();
        rule.needs().accept(request, needs);
        return needs.names();
    }
}
