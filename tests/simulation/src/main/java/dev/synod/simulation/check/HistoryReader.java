package dev.synod.simulation.check;

import dev.synod.paxos.Entry;
import dev.synod.simulation.port.History;
import org.jspecify.annotations.Nullable;

/** Parses the requests and answers of a workload. */
public interface HistoryReader<I, O> {
    /** The operation as its client saw it, with any result. */
    LoggedOperation<I, O> operation(History.Operation operation);

    /** The command in an entry; null if it has none. */
    @Nullable
    LoggedCommand<I> command(Entry entry);
}
