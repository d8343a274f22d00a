package dev.synod.simulation.check;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Entry;
import dev.synod.paxos.MemberRef;
import dev.synod.paxos.Payload;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The log that the cluster has chosen so far, according to this checker's own count, with the resulting
 * configurations. An entry in it never changes; this is the meaning of consensus.
 */
public final class ChosenLog {
    /** An epoch, as defined by the StopSign that opened it. */
    record Epoch(Configuration first, long sealIndex) {}

    private final List<Entry> entries = new ArrayList<>();
    private final List<Epoch> epochs = new ArrayList<>();
    /** The configurations after the entries that changed them, with their indexes, in ascending order. */
    private final List<Configuration> configurations = new ArrayList<>();

    private final List<Long> configurationIndexes = new ArrayList<>();

    ChosenLog() {}

    /** The index of the last chosen entry, or 0. */
    public long last() {
        return entries.size();
    }

    /** The chosen entry at {@code index}, for {@code 1 <= index <= last()}. */
    public Entry entry(long index) {
        return entries.get((int) index - 1);
    }

    /** The epoch, or null if no chosen StopSign opened it. */
    @Nullable
    Epoch epoch(int number) {
        return number < epochs.size() ? epochs.get(number) : null;
    }

    /** Sets the first configuration, from the first member that shows it; all others must show the same. */
    void begin(Configuration initial) {
        if (epochs.isEmpty()) {
            epochs.add(new Epoch(initial, 0));
            configurations.add(initial);
            configurationIndexes.add(0L);
        }
    }

    /** The configuration after entry {@code index}. */
    Configuration configurationAt(long index) {
        int at = configurationIndexes.size() - 1;
        while (at > 0 && configurationIndexes.get(at) > index) {
            at--;
        }
        return configurations.get(at);
    }

    /**
     * The next entry has been chosen.
     *
     * @param at the ballot at which it was chosen
     */
    void append(Entry entry, Ballot at) {
        if (entry.index() != last() + 1) {
            throw new Violation("I2", "entry " + entry.index() + " chosen at " + at + " after " + last());
        }
        if (entry.proposedAt().epoch() != epochs.size() - 1) {
            throw new Violation("I12",
                    "entry " + entry.index() + " proposed at " + entry.proposedAt() + " and chosen at "
                            + at + " belongs to epoch " + (epochs.size() - 1));
        }
        entries.add(entry);
        Configuration before = configurations.getLast();
        Configuration after = before.after(entry.payload());
        if (entry.payload() instanceof Payload.StopSign stop) {
            checkNext(before, stop.next(), entry.index());
            epochs.add(new Epoch(stop.next(), entry.index()));
        }
        if (after != before) {
            configurations.add(after);
            configurationIndexes.add(entry.index());
        }
    }

    private static void checkNext(Configuration before, Configuration next, long index) {
        boolean follows = next.epoch() == before.epoch() + 1 && next.nextNumber() == before.nextNumber();
        for (int i = 0; follows && i < next.voters().size(); i++) {
            follows = before.everyone().contains(next.voters().get(i));
        }
        List<MemberRef> staying = new ArrayList<>(before.observers());
        staying.removeAll(next.voters());
        follows &= staying.equals(next.observers());
        if (!follows) {
            throw new Violation("chain", "StopSign " + index + " leads from " + before + " to " + next);
        }
    }

    /** Compares the proposals of two members, which must be identical. */
    static boolean same(Entry a, Entry b) {
        return a == b
                || (a.index() == b.index() && a.proposedAt().equals(b.proposedAt())
                        && a.payload().equals(b.payload()));
    }

    /** The text of an entry for messages. */
    static String name(Entry entry) {
        String payload = entry.payload() instanceof Payload.Command command
                ? "Command#" + Integer.toHexString(command.body().hashCode())
                : entry.payload().toString();
        return payload + " proposed at " + entry.proposedAt();
    }
}
