package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.IntFunction;

/**
 * A list of events that only the state machine can extend. One command may delete all keys, and objects for
 * their events would take as much memory as the state. So the list keeps only the bytes of the keys for long
 * runs of deletions, and creates such an event when it is read.
 */
final class EventList extends AbstractList<StateEvent> implements RandomAccess {
    private static final int BLOCK_EVENTS = 256;

    /** Full blocks. */
    private final List<IntFunction<StateEvent>> blocks = new ArrayList<>();
    private final List<StateEvent> last = new ArrayList<>();

    void append(StateEvent event) {
        last.add(event);
        if (last.size() == BLOCK_EVENTS) {
            blocks.add(blockOf(last));
            last.clear();
        }
    }

    private static IntFunction<StateEvent> blockOf(List<StateEvent> events) {
        long revision = events.getFirst() instanceof StateEvent.ValueDeleted first ? first.revision() : 0;
        var writer = new ByteWriter(0);
        int[] starts = new int[events.size()];
        for (int i = 0; i < starts.length; i++) {
            if (!(events.get(i) instanceof StateEvent.ValueDeleted deleted)
                    || deleted.revision() != revision) {
                return List.copyOf(events)::get;
            }
            starts[i] = writer.size();
            Forms.writeName(writer, deleted.key());
        }
        byte[] keys = writer.toArray();
        return i -> new StateEvent.ValueDeleted(Forms.readName(new ByteReader(keys, starts[i], keys.length)),
                revision);
    }

    @Override
    public StateEvent get(int index) {
        int block = Objects.checkIndex(index, size()) / BLOCK_EVENTS;
        int inBlock = index % BLOCK_EVENTS;
        return block < blocks.size() ? blocks.get(block).apply(inBlock) : last.get(inBlock);
    }

    @Override
    public int size() {
        return blocks.size() * BLOCK_EVENTS + last.size();
    }
}
