package dev.synod.simulation.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.simulation.mutants.Mutant;
import dev.synod.simulation.mutants.MutantCatalogue;
import dev.synod.simulation.mutants.MutantLoader;
import dev.synod.state.Applied;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Compare;
import dev.synod.state.Domain;
import dev.synod.state.Fence;
import dev.synod.state.KeyRange;
import dev.synod.state.Level;
import dev.synod.state.Limits;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.RandomCommands;
import dev.synod.state.Refusal;
import dev.synod.state.Replay;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ComparisonTest {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final Bytes SECRET = Bytes.of(new byte[32]);
    private static final Bytes VALUE = Bytes.of(new byte[] {1, 2, 3});

    private final List<StateEvent.OfValue> changes = new ArrayList<>();
    private StateMachine product = new StateMachine(CLUSTER, StoreRegistry.ALL);
    private Comparison comparison = new Comparison(CLUSTER, product);

    private Reply apply(Command command) {
        Applied applied = product.apply(product.appliedIndex() + 1, CommandCodec.encode(command));
        comparison.applied(command, applied);
        applied.events().stream().filter(StateEvent.OfValue.class::isInstance)
                .forEach(event -> changes.add((StateEvent.OfValue) event));
        return applied.reply();
    }

    private void raiseLevel() {
        var agreement = new Payload.Agreement(Level.KNOWN, Limits.STATE_BYTES_MAX);
        product.apply(new Entry(product.appliedIndex() + 1, Ballot.BOTTOM, agreement));
        comparison.passed(agreement);
    }

    private void openSessions(int count) {
        for (int i = 0; i < count; i++) {
            apply(new Command.OpenSession(10_000, "app", List.of(), SECRET));
        }
    }

    private Reply acquire(long session, LockMode mode, int holdersMax, boolean queue) {
        return apply(new Command.AcquireLock(Request.unremembered(session), "lock", "app", mode, holdersMax,
                queue));
    }

    private Reply release(long session) {
        return apply(new Command.ReleaseLock(Request.unremembered(session), "lock", "app", 0));
    }

    @Test
    void randomCommandsAndEarlierRevisionsFollowTheReference() {
        Set<String> kinds = new TreeSet<>();
        for (long seed = 1; seed <= 30; seed++) {
            product = new StateMachine(CLUSTER, StoreRegistry.ALL);
            comparison = new Comparison(CLUSTER, product);
            changes.clear();
            var random = new SeededRandom(seed);
            var commands = new RandomCommands(random.child("commands"));
            long raisedAt = random.child("level").below(500);
            for (int i = 0; i < 500; i++) {
                if (i == raisedAt) {
                    raiseLevel();
                }
                Command command = commands.next(product);
                Reply reply = apply(command);
                kinds.add(command.getClass().getSimpleName() + " " + reply.getClass().getSimpleName());
                if (i % 10 == 0) {
                    comparison.everything();
                    compareHistory(Math.max(1, product.revision() - random.below(15)), random.below(4));
                }
            }
        }
        assertThat(kinds).as("what was exercised").contains(
                "AcquireLock Granted", "AcquireLock Queued", "AcquireLock Busy", "AcquireLock Refused",
                "ReleaseLock Done", "ReleaseLock Refused", "CancelLock Done", "CancelLock Granted",
                "WithdrawLock Done", "WithdrawLock Granted",
                "BreakLock Done", "Campaign Granted", "Campaign Queued", "Resign Done", "Proclaim Done",
                "TransferLeadership Granted", "Commit Committed", "Commit Refused", "Compact Done",
                "Compact Refused", "NewEra Done", "ExpireSession Done", "CloseSession Done");
    }

    private void compareHistory(long revision, int limit) {
        var range = new Operation.Range(KeyRange.prefix("k"), limit, false);
        if (revision < product.compactedRevision()) {
            assertThat(product.range(range, revision)).isInstanceOfSatisfying(Reply.Refused.class,
                    refused -> assertThat(refused.reason()).isEqualTo(Refusal.REVISION_COMPACTED));
        } else {
            comparison.earlier(range, revision);
        }
        long from = Math.max(revision, product.compactedRevision() + 1);
        assertThat(product.replay(KeyRange.ALL, from, 1_000)).isInstanceOfSatisfying(Replay.Changes.class,
                replayed -> assertThat(replayed.events())
                        .isEqualTo(changes.stream().filter(it -> it.revision() >= from).toList()));
    }

    @Test
    void locksOfEveryKindFollowTheReference() {
        openSessions(5);
        acquire(1, LockMode.SHARED, 0, false);
        acquire(2, LockMode.EXCLUSIVE, 1, true);
        acquire(3, LockMode.SHARED, 0, true);
        acquire(4, LockMode.SHARED, 0, false);
        acquire(5, LockMode.PERMIT, 2, true);
        release(1);
        apply(new Command.CancelLock(Request.unremembered(3), "lock", "app"));
        apply(new Command.BreakLock(Request.NONE, "lock", 0, "test"));
        acquire(1, LockMode.PERMIT, 2, true);
        acquire(2, LockMode.PERMIT, 2, true);
        acquire(3, LockMode.PERMIT, 2, true);
        apply(new Command.WithdrawLock(1, 1, "lock", "app",
                product.lock("lock").holders().getFirst().token()));
        apply(new Command.CloseSession(2));
        assertThat(product.lock("lock").holders()).hasSize(1);
    }

    @Test
    void semaphoresWithManyNumbersOfPermitsFollowTheReference() {
        raiseLevel();
        openSessions(8);
        var random = new SeededRandom(1);
        int most = 0;
        for (int i = 0; i < 3_000; i++) {
            long session = 1L + random.below(8);
            if (random.chance(0.6)) {
                acquire(session, LockMode.PERMIT, 1 + random.below(8), random.chance(0.3));
            } else {
                release(session);
            }
            most = Math.max(most, product.lock("lock").holders().size());
        }
        assertThat(most).as("the most holders").isGreaterThan(3);
    }

    @Test
    void electionsFollowTheReference() {
        openSessions(3);
        for (long session = 1; session <= 3; session++) {
            apply(new Command.Campaign(Request.unremembered(session), "election", "c" + session, VALUE));
        }
        apply(new Command.TransferLeadership(Request.NONE, "election", "c3", 0));
        apply(new Command.Proclaim(Request.unremembered(3), "election", "c3", 0, SECRET));
        apply(new Command.Proclaim(Request.unremembered(1), "election", "c1", 0, SECRET));
        apply(new Command.Resign(Request.unremembered(3), "election", "c3"));
        apply(new Command.CloseSession(2));
        assertThat(product.election("election").leader()).isNotNull();
    }

    @Test
    void comparesOfRangesFollowTheReference() {
        var random = new SplittableRandom(1);
        for (int step = 0; step < 3_000; step++) {
            if (step == 100) {
                raiseLevel();
            }
            String key = "k" + random.nextInt(10, 100);
            long since = Math.max(0, product.revision() + 1 - random.nextInt(20));
            var unchanged = new Compare.Unchanged(KeyRange.prefix("k" + random.nextInt(10)), since);
            Operation change = random.nextBoolean()
                    ? new Operation.Put(key, VALUE)
                    : new Operation.Delete(KeyRange.of(key));
            apply(random.nextInt(100) == 0
                    ? new Command.Compact(since)
                    : new Command.Commit(Request.NONE, List.of(unchanged), List.of(change), List.of(),
                            List.of()));
        }
        assertThat(changes).hasSizeGreaterThan(500);
        comparison.everything();
    }

    @Test
    void valuesFollowTheReference() {
        openSessions(1);
        apply(Command.Commit.of(Request.NONE, new Operation.Put("a", VALUE),
                new Operation.Put("b", VALUE, 1)));
        apply(new Command.Commit(Request.NONE,
                List.of(new Compare.Exists("a", true),
                        new Compare.OfNumber("b", Compare.Target.VERSION, Compare.Relation.LESS, 2),
                        new Compare.OfValue("a", Compare.Relation.GREATER, Bytes.EMPTY)),
                List.of(new Operation.Put("a", SECRET), new Operation.Range(KeyRange.ALL, 1, true)),
                List.of(),
                List.of()));
        apply(Command.Commit.of(Request.NONE, new Operation.Put("c", VALUE, 7)));
        apply(new Command.Commit(Request.NONE, List.of(), List.of(new Operation.Put("a", VALUE)), List.of(),
                List.of(new Fence(Domain.LOCK, "lock", 2))));
        apply(new Command.Compact(2));
        apply(new Command.Compact(2));
        apply(new Command.CloseSession(1));
        apply(Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.ALL)));
        apply(new Command.NewEra(new UUID(2, 2)));
        comparison.everything();
    }

    @Test
    void aRepeatedRequestFollowsTheReference() {
        openSessions(1);
        Command put = Command.Commit.of(new Request(1, 1, 0), new Operation.Put("a", VALUE));
        assertThat(apply(put)).isEqualTo(apply(put));
        apply(Command.Commit.of(new Request(1, 2, 2), new Operation.Put("a", VALUE)));
        assertThat(apply(put)).isInstanceOf(Reply.Refused.class);
    }

    @Test
    void commandsThatFreeSpaceAreNeverRefusedForLackOfSpace() {
        Command delete = Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.ALL));
        Applied applied = product.apply(1, CommandCodec.encode(delete));
        Reply full = new Reply.Refused(Refusal.STATE_QUOTA, "full", 0);
        Applied refused = new Applied(applied.index(), applied.revision(), full, applied.events());
        assertThatThrownBy(() -> comparison.applied(delete, refused))
                .hasMessageContaining("refused because the state is full");
    }

    @ParameterizedTest
    @ValueSource(strings = {"C09", "M24", "M28", "M26"})
    void aBugThatAllMembersShareIsADifference(String name) {
        Mutant mutant = MutantCatalogue.read().named(List.of(name)).getFirst();
        Runnable planted = MutantLoader.of(mutant).create(SharedBug.class);
        planted.run();
    }

    /** Runs among classes that contain the bug. */
    private static final class SharedBug implements Runnable {
        @Override
        public void run() {
            new ComparisonTest().theQueueIsServedByOtherRules();
        }
    }

    private void theQueueIsServedByOtherRules() {
        openSessions(4);
        for (long session = 1; session <= 4; session++) {
            acquire(session, LockMode.EXCLUSIVE, 1, true);
        }
        assertThatThrownBy(() -> {
            apply(new Command.CloseSession(2));
            release(3);
            release(1);
        }).hasMessageContaining("by the rules it is");
    }
}
