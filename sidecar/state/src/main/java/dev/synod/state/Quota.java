package dev.synod.state;

import dev.synod.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the state within the size that members agreed on. Commands that add nothing are always accepted:
 * otherwise a full state could never be emptied, and no session could be kept alive.
 */
final class Quota {
    /**
     * A larger value of an election's leader counts as a value, because it could fill the space reserved for
     * elections.
     */
    private static final int PROCLAIMED_BYTES_SMALL = 1_024;

    /** Bytes in a stored reply for the reply itself, and for each outcome without values. */
    private static final int OUTCOME_BYTES = 16;

    private final Ledger ledger;
    private final Locks locks;
    private final Elections elections;
    private final Values values;

    Quota(Ledger ledger, Locks locks, Elections elections, Values values) {
        this.ledger = ledger;
        this.locks = locks;
        this.elections = elections;
        this.values = values;
    }

    /** The refusal of a command that does not fit into the state; null if it fits or adds nothing. */
    Reply.@Nullable Refused refusalOf(Command command, int frameBytes) {
        long used = ledger.tally().bytes();
        if (used + frameBytes <= ledger.stateBytesMax()) {
            return null;
        }
        Growth growth = command.growth(this);
        if (growth == null || growth.kind() == Growth.Kind.CHECKED_BY_STORE) {
            return null;
        }
        return new Reply.Refused(Refusal.STATE_QUOTA, "the state has " + used + " bytes, and "
                + ledger.stateBytesMax() + " are allowed; delete values, release locks or compact history",
                ledger.stateBytesMax());
    }

    /** The growth by a claim on a lock; null if the claimant already holds the lock or waits for it. */
    @Nullable
    Growth ofLockClaim(Request request, String name, String owner) {
        return locks.knows(name, new Claimant(request.session(), owner))
                ? null
                : ofClaim(request, name, owner, Bytes.EMPTY);
    }

    /** The growth by a candidate; null if it already leads or waits. */
    @Nullable
    Growth ofCandidacy(Request request, String name, String candidate, Bytes value) {
        return elections.knows(name, new Claimant(request.session(), candidate))
                ? null
                : ofClaim(request, name, candidate, value);
    }

    static Growth ofClaim(Request request, String name, String owner, Bytes value) {
        long bytes = Footprint.ofClaim(name, new Claimant(request.session(), owner), value.length());
        var kind = value.length() <= PROCLAIMED_BYTES_SMALL ? Growth.Kind.KEEPS_ALIVE : Growth.Kind.DATA;
        return new Growth(request, namespacesOf(List.of(name)), kind,
                bytes + Footprint.ofReply(KeptReply.DIGEST_BYTES + OUTCOME_BYTES));
    }

    /** The growth by a commit; null if it only deletes. */
    @Nullable
    Growth ofCommit(Command.Commit commit) {
        if (!grows(commit.success()) && !grows(commit.failure())) {
            return null;
        }
        boolean remembered = commit.request().isRemembered();
        long bytes = Math.max(ofBranch(commit.success(), remembered), ofBranch(commit.failure(), remembered));
        var kind = GroupNames.keepsGroupAlive(commit) ? Growth.Kind.KEEPS_ALIVE : Growth.Kind.DATA;
        return new Growth(commit.request(), namespacesOf(chargedKeys(commit)), kind, bytes);
    }

    /**
     * The keys of all puts, or of all reads if there is no put. A commit may use several namespaces, and one
     * with space must not admit a put into another.
     */
    private static List<String> chargedKeys(Command.Commit commit) {
        List<String> puts = new ArrayList<>();
        List<String> reads = new ArrayList<>();
        for (List<Operation> branch : List.of(commit.success(), commit.failure())) {
            for (Operation operation : branch) {
                if (operation instanceof Operation.Put put) {
                    puts.add(put.key());
                } else if (operation instanceof Operation.Range read) {
                    reads.add(read.range().from());
                }
            }
        }
        return puts.isEmpty() ? reads : puts;
    }

    private static List<String> namespacesOf(List<String> names) {
        List<String> namespaces = new ArrayList<>(1);
        for (String name : names) {
            String namespace = Footprint.namespaceOf(name);
            if (!namespace.isEmpty() && !namespaces.contains(namespace)) {
                namespaces.add(namespace);
            }
        }
        return namespaces;
    }

    JobStep jobStepOf(Command command) {
        return JobSteps.of(command, locks, values);
    }

    private long ofBranch(Iterable<Operation> operations, boolean remembered) {
        long state = 0;
        long reply = KeptReply.DIGEST_BYTES;
        for (Operation operation : operations) {
            reply += OUTCOME_BYTES;
            if (operation instanceof Operation.Put o) {
                state += values.memoryOf(o) + ledger.tally().footprint().ofNewNamespace(o.key());
            } else if (operation instanceof Operation.Range o && remembered) {
                reply += values.foundBytes(o, Limits.RANGE_BYTES_MAX - reply);
            }
        }
        return state + (remembered ? Footprint.ofReply(reply) : 0);
    }

    /** A put stores a value, and the reply with the result of a range is stored too. */
    private static boolean grows(Iterable<Operation> operations) {
        for (Operation operation : operations) {
            if (!(operation instanceof Operation.Delete)) {
                return true;
            }
        }
        return false;
    }
}
