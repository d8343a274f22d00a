package dev.synod.state;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Carries out commits: all at one revision, or nothing. */
final class Commits {
    static final Reply.Refused ABOVE_LEVEL = new Reply.Refused(Refusal.MALFORMED, """
            a transaction can list or compare a prefix only from level 7 of the data formats on; finish the \
            upgrade of the cluster, so that it raises its level""");

    private final Ledger ledger;
    private final Sessions sessions;
    private final Fences fences;
    private final Values values;

    Commits(Ledger ledger, Sessions sessions, Fences fences, Values values) {
        this.ledger = ledger;
        this.sessions = sessions;
        this.fences = fences;
        this.values = values;
    }

    /**
     * Whether a member of an earlier release could not decode the commit. It then changes nothing, and stores
     * no reply, so all other members must do the same.
     */
    boolean isAboveLevel(Command.Commit commit) {
        for (Compare compare : commit.compares()) {
            if (compare instanceof Compare.Unchanged) {
                return ledger.level() < Level.RANGE_COMPARES;
            }
        }
        return false;
    }

    Reply commit(Command.Commit commit) {
        for (Fence fence : commit.fences()) {
            Reply.Refused refused = fences.refusalOf(fence);
            if (refused != null) {
                return refused;
            }
        }
        boolean succeeded = holdAll(commit.compares());
        List<Operation> operations = succeeded ? commit.success() : commit.failure();
        Reply.Refused unbindable = bindingRefused(operations);
        if (unbindable != null) {
            return unbindable;
        }
        long revision = ledger.nextRevision();
        List<Outcome> outcomes = carryOut(operations, revision);
        if (values.changedAt(revision)) {
            ledger.advance();
            values.reportNewest();
        }
        return new Reply.Committed(ledger.revision(), succeeded, outcomes);
    }

    /** See {@link StateMachine#holdAll}. */
    boolean areKnownToHold(List<Compare> compares) {
        for (Compare compare : compares) {
            boolean holds = compare instanceof Compare.Unchanged(var range, var since)
                    ? values.isKnownUnchanged(range, since)
                    : holds(compare);
            if (!holds) {
                return false;
            }
        }
        return true;
    }

    private boolean holdAll(List<Compare> compares) {
        for (Compare compare : compares) {
            if (!holds(compare)) {
                return false;
            }
        }
        return true;
    }

    private boolean holds(Compare compare) {
        return switch (compare) {
            case Compare.OfNumber c ->
                    c.relation().holds(Long.compare(number(c.target(), current(c.key())), c.number()));
            case Compare.OfValue c -> {
                KeyValue there = current(c.key());
                yield there != null && c.relation()
                        .holds(Arrays.compareUnsigned(there.value().array(), c.value().array()));
            }
            case Compare.Exists c -> c.exists() == (current(c.key()) != null);
            case Compare.Unchanged c -> values.isUnchanged(c.range(), c.since());
        };
    }

    private @Nullable KeyValue current(String key) {
        return values.get(key, ledger.revision());
    }

    private static long number(Compare.Target target, @Nullable KeyValue there) {
        if (there == null) {
            return 0;
        }
        return switch (target) {
            case CREATE_REVISION -> there.createRevision();
            case MOD_REVISION -> there.modRevision();
            case VERSION -> there.version();
        };
    }

    private Reply.@Nullable Refused bindingRefused(List<Operation> operations) {
        for (Operation operation : operations) {
            if (operation instanceof Operation.Put put && put.session() != 0) {
                Reply.Refused refused = sessions.refusalOf(put.session());
                if (refused != null) {
                    return refused;
                }
            }
        }
        return null;
    }

    private List<Outcome> carryOut(List<Operation> operations, long revision) {
        List<Outcome> outcomes = new ArrayList<>(operations.size());
        long bytesLeft = Limits.RANGE_BYTES_MAX;
        for (Operation operation : operations) {
            Outcome outcome = switch (operation) {
                case Operation.Put o -> {
                    values.put(o.key(), o.value(), o.session(), revision);
                    yield new Outcome.Stored();
                }
                case Operation.Delete o -> new Outcome.Deleted(values.delete(o.range(), revision));
                case Operation.Range o -> values.range(o, revision, bytesLeft);
            };
            if (outcome instanceof Outcome.Found found) {
                bytesLeft -= Values.bytesOf(found);
            }
            outcomes.add(outcome);
        }
        return List.copyOf(outcomes);
    }
}
