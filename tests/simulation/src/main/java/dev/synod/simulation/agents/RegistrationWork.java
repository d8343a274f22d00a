package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.claim.KeyWatches;
import dev.synod.claim.RegistrationClaim;
import dev.synod.claim.RegistrationClaim.Found;
import dev.synod.claim.RegistrationClaim.State;
import dev.synod.state.Command;
import dev.synod.state.Compare;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Outcome;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the calls of one production {@link RegistrationClaim}, changes its value, and makes its pod ready and
 * unready. It may continue the registration of a lost session, as a client does.
 */
final class RegistrationWork implements HoldWork, RegistrationClaim.Owner<String> {
    static final String STORED = "holds: a registration is stored";
    static final String STANDS_BY = "holds: a registration stands by";
    static final String CONTINUES = "holds: a registration continues in another session";

    final String key;
    /** It stays the same in all sessions. Each value is this name and a version. */
    final String name;
    final boolean continues;

    private final HoldPods holds;
    private final Pods pods;
    private final HoldClient client;
    private final Application session;
    private final RegistrationClaim<String> claim;
    /** The lost sessions that may have its key. */
    private final Set<Long> sessions = new TreeSet<>();
    private final boolean followsPod;
    private RegistrationClaim.Status status = new RegistrationClaim.Status(State.MISSING, 0, null);
    private long version;
    private int stepsLeft;
    private boolean isReady = true;
    private boolean wasStored;
    private boolean isDropped;
    private boolean isOver;

    RegistrationWork(HoldPods holds, HoldClient client, String ownName) {
        this.holds = holds;
        this.pods = holds.pods;
        this.client = client;
        this.session = client.session();
        RegistrationWork previous = holds.interrupted.poll();
        this.key = previous == null ? pods.any(RegistrationOracle.KEYS) : previous.key;
        this.name = previous == null ? client + "/" + ownName : previous.name;
        this.version = previous == null ? 1 : previous.version;
        this.continues = previous != null && (previous.continues || previous.wasStored);
        this.followsPod = previous == null ? pods.random().chance(0.3) : previous.followsPod;
        this.stepsLeft = pods.random().below(20);
        if (previous != null) {
            pods.count(CONTINUES);
            sessions.addAll(previous.status.version() == 0 ? previous.sessions : List.of());
            if (previous.status.version() == 0 || previous.status.state() == State.STORED) {
                sessions.add(previous.session());
            }
        }
        this.claim = new RegistrationClaim<>(session, client.watches(), this, value(), version, continues,
                sessions);
    }

    String value() {
        return name + " " + version;
    }

    long session() {
        return session.session();
    }

    boolean hadSession(long lost) {
        return sessions.contains(lost);
    }

    boolean isDropped() {
        return isDropped;
    }

    @Override
    public void begin() {
        holds.registrations.registers(this);
        changeReadiness();
        claim.begin();
        stepLater();
    }

    @Override
    public void stop() {
        isOver = true;
        claim.stop();
    }

    private void stepLater() {
        client.after(pods.random().below(pods.random().chance(0.5) ? 20 : 500), () -> {
            if (!isOver && !isDropped) {
                step();
                stepLater();
            }
        });
    }

    /** In the second phase, it is dropped only when it has brought its key into the right state. */
    private void step() {
        if (stepsLeft > 0) {
            stepsLeft--;
            changeReadiness();
            version++;
            claim.set(value(), version);
        } else if (!pods.outside().isHealed()
                || status.version() == version && holds.registrations.isSettled(this)) {
            isDropped = true;
            holds.registrations.mayDelete(this);
            claim.drop();
        }
        claim.check();
    }

    private void changeReadiness() {
        if (followsPod) {
            isReady = pods.random().chance(0.7);
            holds.registrations.mayDelete(this);
        }
    }

    @Override
    public boolean isWanted() {
        return isReady;
    }

    @Override
    public String storedName() {
        return key;
    }

    @Override
    public Runnable watch(KeyWatches.Events events) {
        return session.call(new Frame.WatchKey(0, key, 0, true), frame -> {
            if (frame instanceof Frame.KeyChange change && change.isFirst()) {
                events.started();
            } else if (frame instanceof Frame.KeyChange change && !change.isBookmark()) {
                events.changed(key, change.revision());
            } else if (frame instanceof Frame.End) {
                events.ended();
            }
        });
    }

    @Override
    public Runnable watchFolder(String folder, KeyWatches.Events events) {
        throw new IllegalStateException("the model has too few keys for a shared watch");
    }

    @Override
    public Runnable write(RegistrationClaim.Write<String> write, LongConsumer stored, Consumer<Found> found,
            Consumer<CallError> failed) {
        List<Compare> compares = write.revision() == RegistrationClaim.ANY_REVISION
                ? List.of()
                : List.of(new Compare.OfNumber(key, Compare.Target.MOD_REVISION, Compare.Relation.EQUAL,
                        write.revision()));
        var put = new Operation.Put(key, Bytes.of(write.value().getBytes(StandardCharsets.UTF_8)), session());
        var commit = new Command.Commit(new Request(session(), write.requestId(), write.ackedBelow()),
                compares, List.of(put), List.of(range()), List.of());
        return session.commit(commit, 0, committed -> {
            if (committed.succeeded()) {
                stored.accept(committed.revision());
            } else {
                found.accept(found(committed));
            }
        }, failed);
    }

    /** The model has no reads of values, so a transaction reads. */
    @Override
    public Runnable read(Consumer<Found> found, Consumer<CallError> failed) {
        return session.commit(Command.Commit.of(Request.NONE, range()), 0,
                committed -> found.accept(found(committed)), failed);
    }

    private Operation range() {
        return new Operation.Range(KeyRange.of(key), 1, true);
    }

    private static Found found(Reply.Committed committed) {
        List<KeyValue> values = ((Outcome.Found) committed.outcomes().getFirst()).values();
        return values.isEmpty()
                ? new Found(0, 0, committed.revision())
                : new Found(values.getFirst().modRevision(), values.getFirst().session(),
                        committed.revision());
    }

    @Override
    public Runnable delete(long revision, Runnable deleted, Consumer<CallError> failed) {
        return KeyWork.delete(session, key, revision, deleted, failed);
    }

    @Override
    public void changed(RegistrationClaim.Status next) {
        if (next.state() != status.state() && next.state() == State.STORED) {
            pods.count(STORED);
            wasStored = true;
        } else if (next.state() != status.state() && next.state() == State.STANDING_BY) {
            pods.count(STANDS_BY);
        }
        status = next;
    }

    @Override
    public void ended(@Nullable CallError refusal) {
        isOver = true;
        client.ended(this);
    }

    @Override
    public String toString() {
        return "the registration of " + key + " by " + name + " in the session " + session();
    }
}
