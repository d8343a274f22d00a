package dev.synod.simulation.check;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.simulation.check.ViewStream.Step;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ViewStreamTest {
    private static final List<Step> TRUTH = List.of(
            new Step(3, 2, List.of("a holds"), "held by a"),
            new Step(5, 2, List.of("b waits"), "held by a, then b"),
            new Step(8, 3, List.of("a left", "b holds"), "held by b"));

    private final ViewStream stream = new ViewStream("watch", "free", TRUTH);

    @Test
    void aStateAndWhatFollowsItAreFine() {
        stream.shown(4, "held by a");
        stream.told(List.of("b waits"));
        stream.bookmark(2);
        stream.told(List.of("a left", "b holds"));
        stream.bookmark(9);
        stream.ended();
    }

    @Test
    void aResetSkipsWhatItShows() {
        stream.shown(0, "free");
        stream.shown(5, "held by a, then b");
        stream.told(List.of("a left", "b holds"));
    }

    @Test
    void aWrongStateIsFound() {
        assertThatThrownBy(() -> stream.shown(5, "held by a")).hasMessageContaining("held by a, then b");
    }

    @Test
    void aMissingCommandIsFound() {
        stream.shown(3, "held by a");
        assertThatThrownBy(() -> stream.told(List.of("a left", "b holds"))).hasMessageContaining("b waits");
    }

    @Test
    void halfACommandIsFound() {
        stream.shown(5, "held by a, then b");
        assertThatThrownBy(() -> stream.told(List.of("a left"))).hasMessageContaining("next came");
    }

    @Test
    void aBookmarkAheadOfTheReportedEventsIsFound() {
        stream.shown(5, "held by a, then b");
        assertThatThrownBy(() -> stream.bookmark(4)).hasMessageContaining("did not receive");
    }

    @Test
    void goingBackIsFound() {
        stream.shown(8, "held by b");
        assertThatThrownBy(() -> stream.shown(3, "held by a")).hasMessageContaining("went back");
    }
}
