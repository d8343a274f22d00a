package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.claim.KeyClaim;
import dev.synod.simulation.check.Violation;
import dev.synod.state.Command;
import dev.synod.state.Compare;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Outcome;
import dev.synod.state.Request;
import dev.synod.state.StateEvent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Makes the calls of one production {@link KeyClaim}. Its value is unique, so the log shows its writes. */
final class KeyWork implements HoldWork, KeyClaim.Owner {
    static final String GRANTED = "holds: a key is granted";
    static final String LOSES = "holds: a key is lost";
    static final String UNCERTAIN = "holds: the put of a key is uncertain";

    private static final CallError MISMATCH = new CallError("ABORTED", "REVISION_MISMATCH", "", false, null);

    final String key;
    final String value;

    private final HoldPods holds;
    private final Pods pods;
    private final HoldClient client;
    private final Application session;
    private final KeyClaim claim;
    private long grantedRevision;
    private boolean isDropped;

    KeyWork(HoldPods holds, HoldClient client, String name) {
        this.holds = holds;
        this.pods = holds.pods;
        this.client = client;
        this.session = client.session();
        this.key = pods.any(holds.keys);
        this.value = client + "/" + name;
        this.claim = new KeyClaim(session, this);
    }

    static Command.Commit deletion(String key, long revision) {
        return new Command.Commit(Request.NONE,
                List.of(new Compare.OfNumber(key, Compare.Target.MOD_REVISION, Compare.Relation.EQUAL,
                        revision)),
                List.of(new Operation.Delete(KeyRange.of(key))), List.of(), List.of());
    }

    /** 0 until it is granted. */
    long grantedRevision() {
        return grantedRevision;
    }

    boolean isDropped() {
        return isDropped;
    }

    @Override
    public void begin() {
        holds.oracle.binds(this);
        client.after(pods.random().below(pods.random().chance(0.3) ? 100 : 3_000), this::drop);
        claim.begin();
    }

    @Override
    public void stop() {
        claim.stop();
    }

    /** In the second phase, a key that has changed waits for the report of its loss. */
    private void drop() {
        if (!pods.outside().isHealed() || !holds.oracle.hasChanged(this)) {
            isDropped = true;
            claim.drop();
        }
    }

    @Override
    public Runnable put(long requestId, long ackedBelow, LongConsumer stored, Consumer<CallError> failed) {
        var put = new Operation.Put(key, Bytes.of(value.getBytes(StandardCharsets.UTF_8)), session.session());
        return session.commit(Command.Commit.of(new Request(session.session(), requestId, ackedBelow), put),
                0,
                committed -> stored.accept(committed.revision()), error -> {
                    if (error.hasUnknownOutcome()) {
                        pods.count(UNCERTAIN);
                    }
                    failed.accept(error);
                });
    }

    @Override
    public Runnable watch(long afterRevision, Consumer<KeyClaim.Change> heard, Consumer<CallError> failed) {
        return session.call(new Frame.WatchKey(0, key, afterRevision + 1, true), frame -> {
            if (frame instanceof Frame.KeyChange changed) {
                heard.accept(firstOf(changed.events()));
            } else if (frame instanceof Frame.End end) {
                failed.accept(end.error());
            }
        });
    }

    private static KeyClaim.Change firstOf(List<StateEvent> events) {
        if (events.isEmpty()) {
            return KeyClaim.Change.NONE;
        }
        return events.getFirst() instanceof StateEvent.ValuePut
                ? KeyClaim.Change.REPLACED
                : KeyClaim.Change.DELETED;
    }

    /** The model has no reads of values, so a transaction reads. */
    @Override
    public Runnable read(Consumer<KeyClaim.Found> found, Consumer<CallError> failed) {
        var read = Command.Commit.of(Request.NONE, new Operation.Range(KeyRange.of(key), 1, false));
        return session.commit(read, 0, committed -> {
            List<KeyValue> values = ((Outcome.Found) committed.outcomes().getFirst()).values();
            found.accept(new KeyClaim.Found(values.isEmpty() ? 0 : values.getFirst().modRevision(),
                    committed.revision()));
        }, failed);
    }

    @Override
    public Runnable delete(long revision, Runnable deleted, Consumer<CallError> failed) {
        return delete(session, key, revision, deleted, failed);
    }

    static Runnable delete(Application session, String key, long revision, Runnable deleted,
            Consumer<CallError> failed) {
        return session.commit(deletion(key, revision), 0, committed -> {
            if (committed.succeeded()) {
                deleted.run();
            } else {
                failed.accept(MISMATCH);
            }
        }, failed);
    }

    @Override
    public void granted(long revision) {
        pods.count(GRANTED);
        grantedRevision = revision;
        holds.oracle.checkGrant(this);
    }

    @Override
    public void ended(KeyClaim.Ending ending) {
        if (ending instanceof KeyClaim.Ending.Lost) {
            pods.count(LOSES);
            if (grantedRevision == 0) {
                throw new Violation("key-grant", this + " was lost before its grant");
            }
        }
        holds.oracle.ended(this);
        client.ended(this);
    }

    @Override
    public String toString() {
        return "the key " + key + " of " + value;
    }
}
