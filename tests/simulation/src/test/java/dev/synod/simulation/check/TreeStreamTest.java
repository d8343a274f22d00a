package dev.synod.simulation.check;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.member.tree.TreeOutput.Change;
import dev.synod.member.tree.TreeRequest.SetWatches;
import dev.synod.member.tree.TreeRequest.Watch;
import dev.synod.state.tree.TreeEvent;
import dev.synod.state.tree.TreeEvent.Kind;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TreeStreamTest {
    private final TreeChanges changes = new TreeChanges();
    private final TreeStream stream = new TreeStream("a client", changes);

    @BeforeEach
    void changeTheTree() {
        add(Kind.CREATED, "/a", 2);
        add(Kind.CREATED, "/a/b", 3);
        add(Kind.CHANGED, "/a", 4);
        add(Kind.CHANGED, "/a", 5);
        add(Kind.DELETED, "/a/b", 6);
    }

    private void add(Kind kind, String path, long revision) {
        changes.add(new TreeEvent(kind, path, revision, List.of(), List.of()));
    }

    @Test
    void aWatchFiresOnceAndBeforeTheAnswerThatShowsTheChange() {
        stream.answered(2);
        stream.watches(Watch.DATA, "/a");
        stream.watches(Watch.CHILDREN, "/a");
        stream.answered(2);
        stream.notified(3, Change.CHILDREN, "/a");
        stream.notified(4, Change.DATA, "/a");
        stream.answered(6);
    }

    @Test
    void anAnswerBeforeTheNotificationIsAViolation() {
        stream.answered(3);
        stream.watches(Watch.DATA, "/a");
        assertThatThrownBy(() -> stream.answered(4)).hasMessageContaining("before the notification");
    }

    @Test
    void aNotificationThatNoWatchAskedForIsAViolation() {
        stream.answered(3);
        stream.watches(Watch.DATA, "/a");
        stream.notified(4, Change.DATA, "/a");
        assertThatThrownBy(() -> stream.notified(5, Change.DATA, "/a")).hasMessageContaining("no watch");
    }

    @Test
    void persistentWatchesStay() {
        stream.answered(2);
        stream.watches(Watch.PERSISTENT, "/a");
        stream.watches(Watch.RECURSIVE, "/");
        stream.notified(3, Change.CREATED, "/a/b");
        stream.notified(3, Change.CHILDREN, "/a");
        stream.notified(4, Change.DATA, "/a");
        stream.notified(5, Change.DATA, "/a");
        stream.notified(6, Change.DELETED, "/a/b");
        stream.notified(6, Change.CHILDREN, "/a");
        stream.answered(6);
    }

    @Test
    void watchesThatAreSetAgainReportWhatTheyMissed() {
        SetWatches wanted = new SetWatches(3, List.of("/a", "/a/b"), List.of("/c"), List.of("/a"), List.of(),
                List.of());
        stream.notified(-1, Change.DATA, "/a");
        stream.notified(-1, Change.DELETED, "/a/b");
        stream.notified(-1, Change.CHILDREN, "/a");
        stream.answered(6);
        stream.setAgain(wanted, 6);
        stream.answered(7);
        assertThatThrownBy(() -> stream.setAgain(wanted, 6)).hasMessageContaining("missed");
    }
}
