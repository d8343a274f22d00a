package dev.synod.simulation.check;

import java.util.List;

/**
 * Compares the notices of one watch of a lock or an election with its real history: the watch must receive
 * the state when it begins or is reset, then every command completely and in order, and no bookmark before an
 * event that is still missing.
 */
public final class ViewStream {
    /**
     * A command that changed the watched object.
     *
     * @param index the index of the command
     * @param revision after it
     * @param events as texts that differ if the events differ
     * @param view the text of the object after the command
     */
    public record Step(long index, long revision, List<String> events, Object view) {}

    private final String who;
    private final String unused;
    private final List<Step> truth;
    private int next;
    private boolean begun;
    private boolean ended;

    /**
     * Creates the check of one watch.
     *
     * @param who the name of the watch in messages
     * @param unused the text of the object before the first step
     * @param truth all steps, by index
     */
    public ViewStream(String who, String unused, List<Step> truth) {
        this.who = who;
        this.unused = unused;
        this.truth = truth;
    }

    /** The watch received the state after the command at {@code index}. */
    public void shown(long index, String view) {
        require(!ended, "was shown something after its end");
        int at = next;
        while (at < truth.size() && truth.get(at).index() <= index) {
            at++;
        }
        require(at == 0 || truth.get(at - 1).index() <= index, "went back to the state at " + index);
        String right = at == 0 ? unused : truth.get(at - 1).view().toString();
        require(right.equals(view), "was shown " + view + " at " + index + ", but it was " + right);
        next = at;
        begun = true;
    }

    /** The watch received the events of a command. */
    public void told(List<String> events) {
        require(begun && !ended, "received " + events + (ended ? " after its end" : " before it began"));
        require(next < truth.size() && truth.get(next).events().equals(events),
                "received " + events + ", but next came "
                        + (next < truth.size() ? truth.get(next).events() : "nothing"));
        next++;
    }

    /** The watch was notified that it has everything up to {@code revision}. */
    public void bookmark(long revision) {
        require(begun && !ended, "has a bookmark " + (ended ? "after its end" : "too early"));
        require(next >= truth.size() || truth.get(next).revision() >= revision,
                "has a bookmark at " + revision
                        + " and did not receive " + (next < truth.size() ? truth.get(next) : "anything"));
    }

    /** The watch has ended. */
    public void ended() {
        require(!ended, "ended twice");
        ended = true;
    }

    private void require(boolean holds, String what) {
        if (!holds) {
            throw new Violation("watch", who + " " + what);
        }
    }
}
