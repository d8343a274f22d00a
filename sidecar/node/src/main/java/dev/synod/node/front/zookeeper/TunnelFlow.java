package dev.synod.node.front.zookeeper;

/**
 * The flow control of one end of a tunnel between an agent and a member. That of HTTP/2 is not enough: it
 * lets every paused stream keep a megabyte or more in the buffers that all connections of the process share.
 *
 * <p>Each end may have {@link #WINDOW_BYTES} on their way. If it reports that more bytes wait, the other end
 * grants more from a {@link Pool}, but never more than wait. So idle tunnels take nothing from the pool, and
 * an empty pool only makes large transfers slower. Call it on the event loop.
 */
public final class TunnelFlow {
    /** The greatest number of bytes in one message. */
    public static final int MESSAGE_BYTES = 32 << 10;

    /** Part of the protocol: both ends assume it at the start. */
    static final int WINDOW_BYTES = 4_096;

    static final int POOL_BYTES = 2 << 20;

    /** One tunnel gets at most this part of what is free in the pool. */
    private static final int POOL_PART = 8;

    /** The memory that all tunnels of a process share for large transfers. */
    public static final class Pool {
        private long freeBytes = POOL_BYTES;
    }

    private final Pool pool;
    private long sendable = WINDOW_BYTES;
    /** The bytes that were received and not consumed yet. */
    private long held;
    /** The bytes that the other end may still send; negative if it has sent more. */
    private long granted = WINDOW_BYTES;
    private long waiting;
    private long borrowed;
    private boolean closed;

    /** Starts the flow control of a tunnel. */
    public TunnelFlow(Pool pool) {
        this.pool = pool;
    }

    /** The number of bytes that the next message may have. */
    public int sendable() {
        return Math.clamp(sendable, 0, MESSAGE_BYTES);
    }

    /** Counts bytes that were sent. */
    public void sent(int bytes) {
        sendable -= bytes;
    }

    /** Counts a message of the other end. */
    public void received(int bytes, int credit, int bytesWaiting) {
        sendable += Integer.toUnsignedLong(credit);
        held += bytes;
        granted -= bytes;
        if (bytes > 0) {
            waiting = Integer.toUnsignedLong(bytesWaiting);
        }
    }

    /** Whether the next message may be read. Only an end that ignores its credit ever has to wait. */
    public boolean mayReceive() {
        return granted >= 0;
    }

    /** Counts received bytes that have left the memory. Returns the credit to send; 0 for none. */
    public int consumed(int bytes) {
        if (closed) {
            return 0;
        }
        held -= bytes;
        long extra = Math.min(held + waiting, (pool.freeBytes + borrowed) / POOL_PART);
        long credit = WINDOW_BYTES + extra - held - granted;
        if (credit < (WINDOW_BYTES + extra) / 2) {
            credit = 0; // not worth a message yet
        }
        granted += credit;
        borrow(Math.max(0, held + granted - WINDOW_BYTES));
        return (int) credit;
    }

    private void borrow(long bytes) {
        pool.freeBytes += borrowed - bytes;
        borrowed = bytes;
    }

    /** Returns what the tunnel has taken from the pool. */
    public void close() {
        closed = true;
        borrow(0);
    }
}
