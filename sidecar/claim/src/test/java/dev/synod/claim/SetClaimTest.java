package dev.synod.claim;

import static dev.synod.claim.VirtualSession.SECOND;
import static dev.synod.claim.VirtualSession.error;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a set does at the limits of its sidecar. The simulation tests sets under faults. */
class SetClaimTest {
    private static final CallError FULL = error("RESOURCE_EXHAUSTED", "CONNECTION_LIMIT");

    private final List<String> seen = new ArrayList<>();
    private final Map<String, Claim.Call> calls = new HashMap<>();
    private final VirtualSession session = new VirtualSession(seen);
    private final SetQueue queue = new SetQueue(session);

    @ParameterizedTest
    @ValueSource(strings = {"CONNECTION_LIMIT", "OVERLOADED", "TOO_MANY_OUTSTANDING"})
    void aSetWithoutRoomForItsNextLockReleasesAllAndStartsAgain(String reason) {
        begin(Claim.UNLIMITED, "a", "b");
        last("a").answered(1);

        last("b").failed(error("RESOURCE_EXHAUSTED", reason));
        last("a").answered(0);
        session.pass(1);
        last("a").answered(2);
        last("b").answered(3);

        assertThat(seen).containsExactly("ACQUIRE a", "ACQUIRE b", "RELEASE a", "ACQUIRE a", "ACQUIRE b",
                "granted [2, 3]");
    }

    @Test
    void aSetForWhichTheStateIsTooFullEndsAndHoldsNothing() {
        begin(Claim.UNLIMITED, "a", "b");
        last("a").answered(1);

        last("b").failed(error("RESOURCE_EXHAUSTED", "STATE_QUOTA"));
        last("a").answered(0);

        assertThat(seen).containsExactly("ACQUIRE a", "ACQUIRE b", "RELEASE a", "idle", "Refused");
    }

    @Test
    void theOldestSetGetsThePlaceOfOneThatStopsWaiting() {
        List.of("a", "b", "c").forEach(name -> begin(Claim.UNLIMITED, name));
        last("c").failed(FULL);
        last("b").failed(FULL);
        seen.clear();

        last("a").answered(1);
        session.pass(0);

        assertThat(seen).containsExactly("granted [1]", "ACQUIRE b");
    }

    @Test
    void setsTryInTurnWhileTheyAreRefusedAndInGrowingNumbersAfterwards() {
        for (String name : List.of("a", "b", "c", "d", "e")) {
            begin(Claim.UNLIMITED, name);
            last(name).failed(FULL);
        }
        seen.clear();

        session.pass(1);
        last("a").failed(FULL);
        session.pass(1);
        assertThat(seen).containsExactly("ACQUIRE a", "ACQUIRE b");
        session.pass(1);
        assertThat(seen).containsExactly("ACQUIRE a", "ACQUIRE b", "ACQUIRE c", "ACQUIRE d");
    }

    @Test
    void aSetThatWaitsForRoomEndsAtItsLimitOrAtItsDrop() {
        begin(SECOND / 100, "a");
        SetClaim dropped = begin(Claim.UNLIMITED, "b");
        last("a").failed(FULL);
        last("b").failed(FULL);
        seen.clear();

        dropped.drop();
        session.pass(1);

        assertThat(seen).containsExactly("idle", "Dropped", "Unanswered", "idle");
        assertThat(session.timers).isEmpty();
    }

    private Claim.Call last(String name) {
        return Objects.requireNonNull(calls.get(name));
    }

    private SetClaim begin(long waitNanos, String... names) {
        var claim = new SetClaim(session, queue, List.of(names), waitNanos, new Owner());
        claim.begin();
        return claim;
    }

    private final class Owner implements SetClaim.Owner {
        @Override
        public Runnable send(Claim.Call call, String name) {
            calls.put(name, call);
            seen.add(call.step() + " " + name);
            return () -> {};
        }

        @Override
        public void granted(List<Long> tokens) {
            seen.add("granted " + tokens);
        }

        @Override
        public void lost(SetClaim.Loss loss) {
            seen.add("lost");
        }

        @Override
        public void unconfirmed(CallError error) {
            seen.add("unconfirmed");
        }

        @Override
        public void ended(SetClaim.Ending ending) {
            seen.add(ending.getClass().getSimpleName());
        }

        @Override
        public void idle() {
            seen.add("idle");
        }
    }
}
