package dev.synod.simulation.check;

import dev.synod.member.tree.TreeOutput.Change;
import dev.synod.member.tree.TreeRequest.SetWatches;
import dev.synod.member.tree.TreeRequest.Watch;
import dev.synod.state.tree.TreeEvent;
import dev.synod.state.tree.TreeEvent.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Compares the notifications on one connection to the tree with the changes in the log: watches report every
 * change that they are for, once and in order, and before any answer that shows it.
 */
public final class TreeStream {
    /** A notification without its revision, or with it for changes that are not reported late. */
    private record Notice(long revision, Change change, String path) {}

    private static final int LATE = -1;

    private final String name;
    private final TreeChanges changes;
    private final Map<Watch, Set<String>> watches = new EnumMap<>(Watch.class);
    private final ArrayDeque<Notice> due = new ArrayDeque<>();
    private final List<Notice> late = new ArrayList<>();
    private int next;

    /** @param name the name of the connection, for reports */
    public TreeStream(String name, TreeChanges changes) {
        this.name = name;
        this.changes = changes;
        for (Watch kind : Watch.values()) {
            watches.put(kind, new TreeSet<>());
        }
    }

    private Set<String> of(Watch kind) {
        return watches.getOrDefault(kind, new TreeSet<>());
    }

    /** The connection has a new watch, set by the last answer. */
    public void watches(Watch kind, String path) {
        of(kind).add(path);
    }

    /** The client was notified. */
    public void notified(long revision, Change change, String path) {
        Notice notice = new Notice(revision, change, path);
        if (revision == LATE) {
            late.add(notice);
            return;
        }
        while (due.isEmpty() && next < changes.size()) {
            fire(changes.get(next++));
        }
        if (!notice.equals(due.peek())) {
            throw violation("was notified of " + notice + ", but "
                    + (due.isEmpty() ? "no watch was for it" : "next is " + due.peek()));
        }
        due.remove();
    }

    /** The client received an answer that shows the tree at this revision. */
    public void answered(long revision) {
        if (watches.values().stream().allMatch(Set::isEmpty)) {
            next = Math.max(next, changes.after(revision));
        }
        while (next < changes.size() && changes.get(next).revision() <= revision) {
            fire(changes.get(next++));
        }
        if (!due.isEmpty()) {
            throw violation("got an answer at revision " + revision + " before the notification "
                    + due.peek());
        }
    }

    /** The answer to {@link SetWatches} came, after the notifications of what was missed. */
    public void setAgain(SetWatches wanted, long revision) {
        List<Notice> missed = new ArrayList<>();
        for (String path : wanted.data()) {
            long changed = changes.dataChanged(path, revision);
            setAgain(missed, Watch.DATA, path, changed, changed > wanted.revision() ? Change.DATA : null);
        }
        for (String path : wanted.exists()) {
            if (changes.dataChanged(path, revision) == 0) {
                of(Watch.DATA).add(path);
            } else {
                missed.add(new Notice(LATE, Change.CREATED, path));
            }
        }
        for (String path : wanted.children()) {
            long exists = changes.dataChanged(path, revision);
            long changed = Math.max(changes.created(path, revision), changes.childrenChanged(path, revision));
            setAgain(missed, Watch.CHILDREN, path, exists,
                    changed > wanted.revision() ? Change.CHILDREN : null);
        }
        of(Watch.PERSISTENT).addAll(wanted.persistent());
        of(Watch.RECURSIVE).addAll(wanted.recursive());
        if (!missed.equals(late)) {
            throw violation(
                    "set its watches again and was notified that it missed " + late + ", but it missed "
                            + missed);
        }
        late.clear();
    }

    private void setAgain(List<Notice> missed, Watch kind, String path, long exists,
            @Nullable Change change) {
        if (exists == 0) {
            missed.add(new Notice(LATE, Change.DELETED, path));
        } else if (change != null) {
            missed.add(new Notice(LATE, change, path));
        } else {
            of(kind).add(path);
        }
    }

    private void fire(TreeEvent event) {
        String path = event.path();
        boolean deleted = event.kind() == Kind.DELETED;
        boolean fires = of(Watch.DATA).remove(path);
        fires |= deleted && of(Watch.CHILDREN).remove(path);
        fires |= of(Watch.PERSISTENT).contains(path);
        fires |= of(Watch.RECURSIVE).stream()
                .anyMatch(above -> path.equals(above)
                        || path.startsWith(above.equals("/") ? "/" : above + "/"));
        if (fires) {
            due.add(new Notice(event.revision(), switch (event.kind()) {
                case CREATED -> Change.CREATED;
                case CHANGED -> Change.DATA;
                case DELETED -> Change.DELETED;
            }, path));
        }
        if (event.kind() != Kind.CHANGED) {
            String parent = TreeChanges.parentOf(path);
            boolean ofChildren = of(Watch.CHILDREN).remove(parent);
            if (ofChildren || of(Watch.PERSISTENT).contains(parent)) {
                due.add(new Notice(event.revision(), Change.CHILDREN, parent));
            }
        }
    }

    private Violation violation(String what) {
        return new Violation("tree-watch", name + " " + what);
    }
}
