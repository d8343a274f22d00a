package dev.synod.simulation.port;

/** Records the events of a run, in order. A run without a trace spends no time on it. */
public interface TraceSink {
    /** Records an event. */
    void record(TraceEvent event);
}
