package dev.synod.node.agent;

import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.node.agent.LinkFailure.Reason;
import dev.synod.node.rpc.Errors;
import io.grpc.StatusRuntimeException;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;

/** Why an agent has no member: for its applications, its log and its metrics. Change it on the event loop. */
final class Outage {
    private final Consumer<String> warnings;
    /** One member for each reason of the current and the previous round. */
    private final Map<Reason, String> examples = new EnumMap<>(Reason.class);
    private final Set<Reason> ofRound = EnumSet.noneOf(Reason.class);
    /** The reasons in the last warning. */
    private final Set<Reason> logged = EnumSet.noneOf(Reason.class);
    private final AtomicLongArray counts = new AtomicLongArray(Reason.values().length);

    Outage(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    /** Records that a member could not be used. */
    @SuppressWarnings("EnumOrdinal") // the index never leaves this class
    void failed(String member, LinkFailure failure) {
        counts.incrementAndGet(failure.reason().ordinal());
        ofRound.add(failure.reason());
        examples.put(failure.reason(), member + ": " + failure.text());
    }

    /**
     * Ends a round in which all members failed.
     *
     * @param lasts whether the outage is too long to be a usual election or restart, so that it is logged
     */
    void roundFailed(boolean lasts) {
        examples.keySet().retainAll(ofRound);
        if (lasts && !logged.containsAll(ofRound)) {
            logged.clear();
            logged.addAll(ofRound);
            warnings.accept(text());
        }
        ofRound.clear();
    }

    /** Ends the outage; returns whether it was logged. */
    boolean end() {
        boolean wasLogged = !logged.isEmpty();
        examples.clear();
        ofRound.clear();
        logged.clear();
        return wasLogged;
    }

    /** The reasons in a sentence. */
    private String text() {
        return "this agent reaches no member of the cluster that is ready, and keeps trying: "
                + (examples.isEmpty() ? "no member has answered yet" : String.join("; ", examples.values()));
    }

    /**
     * The error for a call that found no member. If a member is only not ready, it is that member's error.
     */
    StatusRuntimeException error() {
        return examples.containsKey(Reason.NOT_READY)
                ? Errors.failed(new Answer.Failed(Failure.NO_LEADER, false, null, 0))
                : Errors.unreachable(text(), false);
    }

    /** How often a member could not be used for this reason. Any thread may call it. */
    @SuppressWarnings("EnumOrdinal") // as above
    long count(Reason reason) {
        return counts.get(reason.ordinal());
    }
}
