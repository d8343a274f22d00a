package dev.synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.CheckValuesResponse;
import dev.synod.coordination.v1.CommitResponse;
import dev.synod.coordination.v1.Compare;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.ListValuesResponse;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Transactions by a function, and the turns of updates. */
class UpdateTest {
    private final ScriptedSidecar sidecar = new ScriptedSidecar();
    private final SkippingTime time = new SkippingTime();
    private final Coordination coordination = sidecar.client().withoutSession().time(time).connect();
    private final Values values = coordination.values();

    @AfterEach
    void stop() {
        coordination.forceClose();
        sidecar.close();
    }

    @Test
    void aTransactionReadsOneRevisionAndComparesAllThatItHasRead() {
        sidecar.get.nextAnswer(found(9, 20));

        Optional<Value> own = values.transact(tx -> {
            tx.put("c", tx.get("a").orElseThrow());
            tx.put("b", tx.get("b").orElse(Value.EMPTY));
            tx.delete("b");
            return tx.get("b").or(() -> tx.get("c"));
        });

        assertThat(own).hasValue(Value.of("v"));
        assertThat(sidecar.get.requests()).map(GetValueRequest::getAtRevision).containsExactly(0L, 20L);
        assertThat(sidecar.commit.requests()).singleElement().satisfies(sent -> {
            assertThat(sent.getComparesList()).map(Compare::getModRevision).containsExactlyInAnyOrder(9L, 0L);
            assertThat(sent.getSuccessList()).containsExactly(Operation.put("c", Value.of("v")).proto(),
                    Operation.delete(KeyRange.key("b")).proto());
        });
    }

    @Test
    void aTransactionStartsAgainAfterACompactionOrAMismatch() {
        sidecar.get.nextAnswer(found(9, 20))
                .nextFailure(
                        ScriptedSidecar.error(Status.Code.OUT_OF_RANGE, "REVISION_COMPACTED", false, 30));
        sidecar.commit.nextAnswer(CommitResponse.getDefaultInstance());

        values.transact(tx -> {
            tx.put("c", tx.get("a").orElse(Value.EMPTY));
            return tx.get("b");
        });

        assertThat(sidecar.commit.requests()).hasSize(2);
    }

    @Test
    void aListedPrefixIsCommittedAgainIfOnlyItsHistoryIsGone() {
        sidecar.list.nextAnswer(ListValuesResponse.newBuilder().setRevision(20).build());
        sidecar.commit.nextAnswer(CommitResponse.getDefaultInstance());
        sidecar.compare
                .nextAnswer(CheckValuesResponse.newBuilder().setSucceeded(true).setRevision(30).build());

        values.transact(tx -> {
            tx.put("seats/" + tx.list("seats/").size(), Value.EMPTY);
            return 1;
        });

        assertThat(sidecar.list.requests()).hasSize(1);
        assertThat(sidecar.commit.requests()).map(sent -> sent.getCompares(0).getPrefixUnchangedSince())
                .containsExactly(20L, 30L);
    }

    @Test
    void aFunctionThatReturnsAFutureStoresNothing() {
        assertThatThrownBy(() -> values.<Object>transact(tx -> {
            tx.delete("a");
            return new CompletableFuture<Void>();
        })).hasMessageContaining("returned a future");
        assertThat(sidecar.commit.requests()).isEmpty();
    }

    @Test
    void aTransactionWithAnUnknownOutcomeDoesNotStartAgain() {
        sidecar.commit.nextFailure(ScriptedSidecar.error(Status.Code.UNAVAILABLE, "NO_LEADER", true, 0));

        assertThatThrownBy(() -> values.transact(tx -> {
            tx.delete("a");
            return 1;
        })).isInstanceOfSatisfying(CoordinationException.class,
                failure -> assertThat(failure.maybeApplied()).isTrue());
        assertThat(sidecar.commit.requests()).hasSize(1);
    }

    @Test
    void aTransactionStoresNothingAfterAnErrorThatItsFunctionIgnores() {
        assertThatThrownBy(() -> values.transact(tx -> {
            tx.delete("a");
            return assertThatThrownBy(() -> tx.put("not valid", Value.EMPTY));
        })).isInstanceOf(IllegalArgumentException.class);

        assertThat(sidecar.commit.requests()).isEmpty();
    }

    @Test
    void aTransactionStoresNothingWhileAnotherThreadStillReads() {
        sidecar.get.nextSilence();

        assertThatThrownBy(() -> values.transact(tx -> {
            tx.delete("a");
            var read = CompletableFuture.supplyAsync(() -> tx.get("b"));
            await().until(() -> !sidecar.get.requests().isEmpty());
            return List.of(read);
        })).isInstanceOf(IllegalStateException.class);

        assertThat(sidecar.commit.requests()).isEmpty();
    }

    @Test
    void aTransactionCannotBeUsedAfterItsFunction() {
        Transaction kept = values.transact(tx -> tx);

        assertThatThrownBy(() -> kept.delete("a")).isInstanceOf(IllegalStateException.class);
        assertThat(sidecar.commit.requests()).isEmpty();
    }

    @Test
    void aCallInsideTheFunctionOfAnotherOneIsRefusedAndStoresNothing() {
        assertThatThrownBy(() -> values.update("k", outer -> values.update("j", inner -> Value.of("v"))))
                .isInstanceOf(IllegalStateException.class).hasMessageContaining("nested");
        assertThatThrownBy(() -> values.transact(outer -> values.transact(inner -> {
            inner.put("k", Value.of("v"));
            return 1;
        }))).isInstanceOf(IllegalStateException.class).hasMessageContaining("nested");

        assertThat(sidecar.put.requests()).isEmpty();
        assertThat(sidecar.commit.requests()).isEmpty();
        assertThat(values.update("k", old -> Value.of("v"))).isEqualTo(Value.of("v"));
    }

    @Test
    void anEmptyListOfConditionsIsRefused() {
        assertThatThrownBy(() -> values.commit().when()).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anUpdateWithAnOldTurnLetsTheNextOnePassAfterAConflict() {
        var next = new CompletableFuture<Turns.Turn>();
        sidecar.put.next((request, out) -> {
            next.complete(coordination.turns().join(Set.of("k")));
            time.pauseProcess(TimeUnit.SECONDS.toNanos(1));
            out.onError(ScriptedSidecar.error(Status.Code.ABORTED, "REVISION_MISMATCH", false, 11));
        });

        Value stored = values.update("k",
                old -> Value.of(next.isDone() && next.join().begun.isDone() ? "second" : "first"));

        assertThat(stored).isEqualTo(Value.of("second"));
    }

    @Test
    void aTurnThatWaitsForTheClusterOutlastsALaterOneThatIsIdle() {
        Turns turns = coordination.turns();
        Turns.Turn calling = turns.join(Set.of("a"));

        boolean hasEnded = calling.call(() -> {
            await().until(turns.join(Set.of("b"))::isOver);
            return calling.isOver();
        });

        assertThat(hasEnded).isFalse();
        await().until(calling::isOver);
    }

    @Test
    void aWaitingUpdateFailsWithoutAnyCallIfNoUpdateAheadSucceeds() {
        try (Coordination hurried =
                sidecar.client().withoutSession().callTimeout(Duration.ofMillis(200)).connect()) {
            for (int i = 0; i < 600; i++) { // turns that nobody ends
                hurried.turns().join(Set.of("k"));
            }

            assertThatThrownBy(() -> hurried.values().update("k", old -> Value.EMPTY))
                    .isInstanceOfSatisfying(CoordinationException.class, failure -> {
                        assertThat(failure.status()).isEqualTo(Status.Code.UNAVAILABLE);
                        assertThat(failure.maybeApplied()).isFalse();
                    });
            assertThat(sidecar.get.requests()).isEmpty();
        }
    }

    @Test
    void theReadOfATransactionWaitsForAPlaceAndOtherReadsDoNot() throws Exception {
        Semaphore places = coordination.turns().reads;
        places.acquire(Turns.READS_MAX);
        var waiting = CompletableFuture.supplyAsync(() -> values.transact(tx -> tx.get("a")));
        await().until(places::hasQueuedThreads);

        values.get("b");
        places.release();

        assertThat(waiting.get(1, TimeUnit.MINUTES)).isEmpty();
        assertThat(sidecar.get.requests()).map(GetValueRequest::getKey).containsExactly("b", "a");
        assertThat(places.availablePermits()).isOne();
    }

    @Test
    void onlyAnAttemptAfterAConflictAsksAQuorumAndOnlyForItsFirstRead() {
        sidecar.get.nextAnswer(found(9, 20)).nextAnswer(found(9, 20)).nextAnswer(found(21, 21));
        sidecar.commit.nextAnswer(CommitResponse.getDefaultInstance());

        values.transact(tx -> {
            tx.put("c", tx.get("a").orElseThrow());
            return tx.get("b");
        });

        assertThat(sidecar.get.requests()).map(GetValueRequest::getRead).containsExactly(
                ReadLevel.atLeast(0).proto(), ReadLevel.atLeast(20).proto(), ReadLevel.linearizable().proto(),
                ReadLevel.atLeast(21).proto());
        assertThat(sidecar.compare.requests()).isEmpty();
    }

    @Test
    void aFunctionThatFailsForAnOutdatedValueRunsAgainWithTheCurrentOne() {
        sidecar.get.nextAnswer(GetValueResponse.getDefaultInstance()).nextAnswer(found(9, 20));
        sidecar.compare.nextAnswer(CheckValuesResponse.getDefaultInstance());

        assertThat(values.update("k", Optional::orElseThrow)).isEqualTo(Value.of("v"));
    }

    @Test
    void aSidecarThatCannotCheckReadsCostsASecondAttemptThatAsksAQuorum() {
        sidecar.compare.nextFailure(Status.UNIMPLEMENTED.asRuntimeException());

        values.transact(tx -> tx.get("a"));

        assertThat(sidecar.get.requests()).map(GetValueRequest::getRead)
                .containsExactly(ReadLevel.atLeast(0).proto(), ReadLevel.linearizable().proto());
    }

    private static GetValueResponse found(long modRevision, long revision) {
        return GetValueResponse.newBuilder().setFound(true).setRevision(revision)
                .setValue(dev.synod.coordination.v1.KeyValue.newBuilder().setModRevision(modRevision)
                        .setValue(Value.of("v").proto()))
                .build();
    }
}
