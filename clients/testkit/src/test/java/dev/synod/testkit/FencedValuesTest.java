package dev.synod.testkit;

import static dev.synod.coordination.v1.ErrorReason.ERROR_REASON_FENCING_TOKEN_STALE;
import static dev.synod.coordination.v1.ErrorReason.ERROR_REASON_NOT_LEADER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.client.Candidacy;
import dev.synod.client.Commit;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.KeyRange;
import dev.synod.client.Leadership;
import dev.synod.client.LockHandle;
import dev.synod.client.Operation;
import dev.synod.client.Value;
import dev.synod.client.Values;
import dev.synod.coordination.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

@SynodTest
final class FencedValuesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final List<Consumer<Values>> WRITES = List.of(
            values -> values.put("k", Value.EMPTY),
            values -> values.putAsync("k", Value.EMPTY).join(),
            values -> values.putBound("k", Value.EMPTY),
            values -> values.putIf("other", Value.EMPTY, 0),
            values -> values.update("k", old -> Value.EMPTY),
            values -> values.transact(tx -> tx.get("k")),
            values -> values.commit().then(Operation.put("k", Value.EMPTY)).run(),
            values -> values.commit().then(Operation.put("k", Value.EMPTY)).runAsync().join(),
            values -> values.delete("k"),
            values -> values.deleteAsync("k").join(),
            values -> values.deleteAll(KeyRange.key("other")));

    @Test
    void everyWriteNeedsAllLocks(TestCluster cluster) throws Exception {
        try (Coordination application = cluster.connect(0)) {
            LockHandle first = application.lock("a").acquire();
            Values fenced = application.values().whileHeld(first).whileHeld(application.lock("b").acquire());
            WRITES.forEach(write -> write.accept(fenced));

            first.close();

            assertRefuses(fenced, ERROR_REASON_FENCING_TOKEN_STALE);
        }
    }

    @Test
    void aCandidateWritesOnlyWhileItLeads(TestCluster cluster) throws Exception {
        try (Coordination application = cluster.connect(0)) {
            Candidacy first = application.election("e").candidate("first").start();
            Leadership leadership = first.await(PATIENCE).orElseThrow();
            Candidacy second = application.election("e").candidate("second").start();
            Values ofSecond = application.values().whileHeld(second);
            Values ofToken =
                    application.values().whileValid(new Commit.ElectionToken("e", leadership.fencingToken()));
            assertRefuses(ofSecond, ERROR_REASON_NOT_LEADER);
            ofToken.put("k", Value.EMPTY);

            first.close();
            assertThat(second.await(PATIENCE)).isPresent();

            ofSecond.put("k", Value.EMPTY);
            assertRefuses(ofToken, ERROR_REASON_FENCING_TOKEN_STALE);
        }
    }

    @Test
    @SuppressWarnings({"NullAway", "CheckReturnValue"}) // not every program has these checks
    void noMistakeDropsAFenceOrChangesAValue(TestCluster cluster) throws Exception {
        try (Coordination application = cluster.connect(0)) {
            Values values = application.values();
            Values fenced = values.whileHeld(application.lock("c").acquire());

            assertThatThrownBy(() -> values.whileHeld((Leadership) null)).hasMessageContaining("is null");
            assertThatThrownBy(() -> values.whileHeld((Candidacy) null)).hasMessageContaining("is null");
            assertThatThrownBy(() -> values.commit().whileValid(new Commit.NamedLockToken("c", null)))
                    .hasMessageContaining("is null");
            assertThatThrownBy(() -> fenced.compact(1)).hasMessageContaining("cannot be fenced");
            assertThatThrownBy(() -> fenced.register("k", Value.EMPTY))
                    .hasMessageContaining("cannot be fenced");
            assertThatThrownBy(() -> values.update("k", old -> null)).hasMessageContaining("returned null");
            assertThatThrownBy(() -> Value.of("\ud83d")).hasMessageContaining("surrogate");
            assertThat(Value.of("\ud83d\ude00").length()).isEqualTo(4);
        }
    }

    private static void assertRefuses(Values values, ErrorReason reason) {
        for (Consumer<Values> write : WRITES) {
            assertThatThrownBy(() -> write.accept(values))
                    .extracting(thrown -> thrown instanceof CompletionException ? thrown.getCause() : thrown)
                    .isInstanceOfSatisfying(CoordinationException.class,
                            refusal -> assertThat(refusal.reason()).isEqualTo(reason));
        }
    }
}
