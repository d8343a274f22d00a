package dev.synod.member;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Effects;
import dev.synod.paxos.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Changes requested by operators, until they are decided or durable. */
final class Changes extends Part {
    private record Change(long id, Ballot ballot) {}

    private final MemberContext context;
    private final TreeMap<Long, List<Change>> proposed = new TreeMap<>();
    private final TreeMap<Long, List<Long>> activations = new TreeMap<>();

    Changes(MemberContext context) {
        this.context = context;
    }

    void activate(long id) {
        if (context.fault() != null) {
            failed(id, Failure.UNAVAILABLE, false);
            return;
        }
        long sequence = context.paxos(new Event.Activate()).batchSequence();
        if (sequence != 0) {
            activations.put(sequence, new ArrayList<>(List.of(id)));
        } else if (activations.isEmpty()) {
            context.out().answer(id, new Answer.Changed()); // it was before
        } else {
            activations.lastEntry().getValue().add(id); // of the one that is not durable yet
        }
    }

    void durable(long sequence) {
        while (!activations.isEmpty() && activations.firstKey() <= sequence) {
            for (long id : activations.pollFirstEntry().getValue()) {
                context.out().answer(id, new Answer.Changed());
            }
        }
    }

    void change(long id, Event event) {
        if (context.fault() != null) {
            failed(id, Failure.UNAVAILABLE, false);
            return;
        }
        Effects effects = context.paxos(event);
        Effects.Refusal refusal = effects.refusal();
        Ballot ballot = effects.proposedAt();
        if (refusal != null) {
            refused(id, refusal, effects.refusalReason() == null ? "" : effects.refusalReason());
        } else if (ballot == null) {
            context.out().answer(id, new Answer.Changed());
        } else {
            proposed.computeIfAbsent(effects.proposedFrom(), index -> new ArrayList<>(1))
                    .add(new Change(id, ballot));
        }
    }

    private void refused(long id, Effects.Refusal refusal, String reason) {
        switch (refusal) {
            case NOT_LEADER -> failed(id, Failure.NO_LEADER, false);
            case BUSY, CHANGING -> failed(id, Failure.BUSY, false);
            case DISK_FULL -> failed(id, Failure.DISK_FULL, false);
            case WRONG_EPOCH -> context.out().answer(id, new Answer.NotAllowed(
                    "the epoch is " + context.replica.epoch()
                            + ", not the expected one; read the status again"));
            case NOT_ALLOWED -> context.out().answer(id, new Answer.NotAllowed(reason));
        }
    }

    void applied(long index, Ballot proposedAt) {
        List<Change> here = proposed.isEmpty() ? null : proposed.remove(index);
        if (here == null) {
            return;
        }
        for (Change change : here) {
            if (change.ballot().equals(proposedAt)) {
                context.out().answer(change.id(), new Answer.Changed());
            } else {
                failed(change.id(), Failure.NO_LEADER, false);
            }
        }
    }

    /**
     * Entries up to {@code index} were replaced by a snapshot: the outcome of changes among them is unknown
     * here.
     */
    void skippedTo(long index) {
        while (!proposed.isEmpty() && proposed.firstKey() <= index) {
            proposed.pollFirstEntry().getValue()
                    .forEach(change -> failed(change.id(), Failure.NO_LEADER, true));
        }
    }

    @Override
    public void failAll() {
        skippedTo(Long.MAX_VALUE);
        activations.values()
                .forEach(ids -> ids.forEach(id -> failed(id, Failure.UNAVAILABLE, true)));
        activations.clear();
    }

    private void failed(long id, Failure reason, boolean maybeApplied) {
        context.out().answer(id, new Answer.Failed(reason, maybeApplied));
    }
}
