package dev.synod.e2e.judge;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.workload.Entry;
import dev.synod.e2e.workload.Entry.Kind;
import dev.synod.e2e.workload.Entry.Outcome;
import dev.synod.e2e.workload.Line;
import dev.synod.simulation.check.Violation;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each check fails for a small planted history, and passes for the nearest correct one. */
final class CheckTest {
    private final History history = new History();
    private Map<String, Stored> last = Map.of();
    private long sequence;
    private long operations;
    private long now;

    @BeforeEach
    void begin() {
        add(new Entry.Begin("boot"));
    }

    private void add(Entry entry) {
        history.add(new Line("run", "pod", sequence++, ++now, 1, entry).encode());
    }

    /** Returns the value that the call writes. */
    private String call(Kind kind, long expected, long token, Outcome outcome, long revision) {
        String value = "run." + ++operations;
        add(new Entry.Call(operations, kind, "key", value, expected, token));
        add(new Entry.Return(operations, outcome, revision != 0, revision, "", token, ""));
        if (revision != 0 && kind != Kind.ACQUIRE) {
            last = Map.of("key", new Stored(value, revision));
        }
        return value;
    }

    private Set<Check> failing() {
        add(new Entry.End());
        Judge judge =
                new Judge(history, new Shown("boot", new Moment(++now, 1), new Moment(++now, 1), last), 0);
        Set<Check> failing = EnumSet.noneOf(Check.class);
        for (Check check : Check.values()) {
            try {
                judge.check(check);
            } catch (Violation expected) {
                failing.add(check);
            }
        }
        return failing;
    }

    @Test
    void anAcknowledgedWriteMustNotBeLost() {
        call(Kind.PUT, 0, 0, Outcome.OK, 3);
        last = Map.of();
        assertThat(failing()).containsExactly(Check.VALUES);
    }

    @Test
    void aLaterGrantMustNotHaveASmallerToken() {
        call(Kind.ACQUIRE, 0, 5, Outcome.OK, 5);
        call(Kind.ACQUIRE, 0, 4, Outcome.OK, 4);
        assertThat(failing()).containsExactly(Check.TOKENS);
    }

    @Test
    void twoHoldersMustNotOverlap() {
        add(new Entry.Held(1, "lock", 4, 10, 30, true));
        add(new Entry.Held(2, "lock", 5, 29, 40, true));
        assertThat(failing()).containsExactly(Check.HOLDERS);
    }

    @Test
    void aHolderMustFindThePreviousWrite() {
        call(Kind.GUARDED, 0, 1, Outcome.OK, 3);
        call(Kind.GUARDED, 0, 4, Outcome.OK, 5);
        assertThat(failing()).containsExactly(Check.STORES);
    }

    @Test
    void aGrantWithinAnotherGuaranteeFailsEvenIfTheFirstHolderHasStopped() {
        add(new Entry.Held(1, "lock", 4, 10, 20, true));
        add(new Entry.Guaranteed("lock", 4, 10, 30));
        add(new Entry.Held(2, "lock", 5, 29, 40, true));
        add(new Entry.Guaranteed("lock", 5, 29, 40));
        assertThat(failing()).containsExactly(Check.GUARANTEES);
    }

    @Test
    void aGuaranteeMayBeginWhenAnotherEndsAndAtAnyTimeForAnotherLock() {
        add(new Entry.Guaranteed("lock", 4, 10, 30));
        add(new Entry.Guaranteed("lock", 5, 30, 40));
        add(new Entry.Guaranteed("other", 6, 20, 35));
        assertThat(failing()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"EXPIRED", "GONE"})
    void aSessionMustNotEndWithinItsGuarantee(String state) {
        add(new Entry.Session(7, state));
        add(new Entry.SessionGuaranteed(7, now + 1));
        add(new Entry.Session(7, "EXPIRED"));
        assertThat(failing()).containsExactly(Check.SESSIONS);
    }

    @Test
    void aSessionMayEndWithItsGuaranteeOrWithoutOne() {
        add(new Entry.Session(7, "JEOPARDY"));
        add(new Entry.Session(7, "EXPIRED"));
        add(new Entry.SessionGuaranteed(7, now));
        add(new Entry.Session(8, "GONE"));
        add(new Entry.SessionGuaranteed(8, Long.MIN_VALUE));
        assertThat(failing()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"FAILED", "OK"})
    void aDeniedWriteMustNotReachAWatchEvenIfNobodyReadsIt(Outcome outcome) {
        call(Kind.PUT, 0, 0, Outcome.OK, 2);
        add(new Entry.Changed("key", call(Kind.SWAP, 1, 0, outcome, 0)));
        call(Kind.PUT, 0, 0, Outcome.OK, 4);
        assertThat(failing()).containsExactly(Check.DENIED_WRITES);
    }

    @Test
    void aWriteWithAnUnknownResultMayTakeEffect() {
        String value = call(Kind.PUT, 0, 0, Outcome.UNKNOWN, 0);
        add(new Entry.Changed("key", value));
        last = Map.of("key", new Stored(value, 3));
        assertThat(failing()).isEmpty();
    }
}
