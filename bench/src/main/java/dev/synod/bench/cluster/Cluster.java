package dev.synod.bench.cluster;

import java.io.IOException;
import java.util.Map;

/**
 * The members of one system on loopback, each a process with its own folder. Members are numbered from 0. Not
 * thread-safe.
 */
public interface Cluster extends AutoCloseable {
    /** The counters in the metrics of a member. */
    enum Counter {
        /** Syncs to disk. */
        SYNCS,
        /** Bytes that have reached the old generation of the heap. */
        PROMOTED_BYTES,
        /** Collections of the whole heap. */
        FULL_COLLECTIONS,
        /** Bytes of the snapshots that the member has written. */
        SNAPSHOT_BYTES
    }

    /** The number of members. */
    int members();

    /** The name in reports. */
    String name();

    /** The version. */
    String version();

    /** Starts all members with empty volumes as one cluster. They may not be ready yet. */
    void create() throws IOException;

    /** Restarts an ended member on its volume. */
    void start(int member) throws IOException;

    /** The current process of a member. */
    ProcessHandle process(int member);

    /** Whether a member reports that it is ready. */
    boolean serves(int member);

    /** Whether a member reports that it leads. */
    boolean leads(int member);

    /** The number of syncs to disk since the start of the member, according to its metrics. */
    long syncs(int member) throws IOException;

    /** The number of the latest leadership that a member knows. Each election increases it by one. */
    long term(int member) throws IOException;

    /** The counters that a member reports. */
    default Map<Counter, Double> counters(int member) throws IOException {
        return Map.of(Counter.SYNCS, (double) syncs(member));
    }

    /** Connects a client with its own session to one member; with zones, from its zone to all members. */
    Client connect(int member) throws Exception;

    /**
     * Opens idle sessions with one member, over one connection if the system allows that. Each of them ends
     * 10 s after its client is gone; until it is closed, the client keeps it alive.
     */
    AutoCloseable openSessions(int member, int count) throws Exception;

    /** Connects the client of one more pod, and waits until it holds a lock of this name. Thread-safe. */
    Holder openHolder(String lock) throws Exception;

    /** Opens sessions over one connection at a time, and leaves them. They last for an hour. */
    void leaveSessions(int member, int count) throws Exception;

    /** Whether the members serve gRPC. */
    default boolean servesGrpc() {
        return false;
    }

    /** Connects a client that uses gRPC without a client library to one member. */
    default Client connectGrpc(int member) throws Exception {
        return connect(member);
    }

    /** Whether the members serve clients of ZooKeeper. */
    default boolean servesZooKeeper() {
        return false;
    }

    /**
     * Connects a client of ZooKeeper with its own session to one member. The member answers its reads alone,
     * so they may be behind.
     */
    default Client connectZooKeeper(int member) throws Exception {
        throw new UnsupportedOperationException(name() + " does not serve clients of ZooKeeper");
    }

    /** Ends all running processes. */
    @Override
    void close();
}
