package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamedCallsTest {
    private final StreamedCalls calls = new StreamedCalls(2);
    private final List<String> reads = new ArrayList<>();

    /** A stream whose next call has always arrived already. */
    private final class BusyStream implements Runnable {
        private final String name;

        BusyStream(String name) {
            this.name = name;
        }

        @Override
        public void run() {
            while (calls.mayRead(this)) {
                reads.add(name);
                calls.begins();
            }
        }
    }

    @Test
    void allStreamsOfAConnectionShareItsLimit() {
        Runnable one = () -> reads.add("one");
        Runnable other = () -> reads.add("other");
        calls.begins();
        assertThat(calls.mayRead(one)).isTrue();
        calls.begins();

        assertThat(calls.mayRead(one)).isFalse();
        assertThat(calls.mayRead(other)).isFalse();

        calls.ends();
        assertThat(reads).containsExactly("one", "other");
    }

    @Test
    void aStreamWithoutFurtherCallsDoesNotKeepOthersFromReading() {
        Runnable idle = () -> reads.add("idle");
        Runnable busy = () -> reads.add("busy");
        calls.begins();
        calls.begins();
        assertThat(calls.mayRead(idle)).isFalse();
        assertThat(calls.mayRead(busy)).isFalse();

        calls.ends(); // the other call may stay open for hours

        assertThat(reads).contains("busy");
    }

    @Test
    void streamsTakeTurnsWhenThereIsSpaceForOnlyOne() {
        Runnable one = new BusyStream("one");
        Runnable other = new BusyStream("other");
        calls.begins();
        calls.begins();
        assertThat(calls.mayRead(one)).isFalse();
        assertThat(calls.mayRead(other)).isFalse();

        calls.ends();
        calls.ends();
        calls.ends();

        assertThat(reads).containsExactly("one", "other", "one");
    }

    @Test
    void aStreamThatHasEndedReadsNoMore() {
        Runnable one = () -> reads.add("one");
        calls.begins();
        calls.begins();
        assertThat(calls.mayRead(one)).isFalse();

        calls.forget(one);
        calls.ends();

        assertThat(reads).isEmpty();
    }
}
