package dev.synod.node.front.zookeeper;

import java.util.concurrent.TimeUnit;

/** What {@code cons} reports about a connection. Monitoring tools expect every field. On the event loop. */
final class ConnectionReport {
    private final FrameCounts counts = new FrameCounts();
    private final long establishedMillis = System.currentTimeMillis();
    private final long establishedNanos = System.nanoTime();
    private long session;
    private int timeoutMillis;
    private int lastOpcode;
    private long lastXid = -1;
    private long lastRevision = -1;
    private long lastAnswerNanos = establishedNanos;
    private long lastLatencyNanos;

    FrameCounts counts() {
        return counts;
    }

    void attached(long session, int timeoutMillis) {
        this.session = session;
        this.timeoutMillis = timeoutMillis;
    }

    boolean hasSession() {
        return session != 0;
    }

    void answered(Call call, long revision, long askedNanos, long nowNanos) {
        lastOpcode = call.opcode();
        lastXid = call.xid() < 0 ? lastXid : call.xid(); // pings and credentials have no number of their own
        lastRevision = revision;
        lastAnswerNanos = nowNanos;
        lastLatencyNanos = nowNanos - askedNanos;
        counts.answered(lastLatencyNanos);
    }

    /** The fields in the parentheses of its line; {@code whole} adds those of the session. */
    String fields(int queued, boolean whole) {
        String frames =
                "queued=%s,recved=%s,sent=%s".formatted(queued, counts.framesReceived(), counts.framesSent());
        if (!whole || !hasSession()) {
            return frames;
        }
        return """
                %s,sid=0x%x,lop=%s,est=%s,to=%s,lcxid=0x%x,lzxid=0x%x,lresp=%s,llat=%s,minlat=%s,avglat=%s,\
                maxlat=%s"""
                .formatted(frames, session, lastOperation(), establishedMillis, timeoutMillis, lastXid,
                        lastRevision,
                        establishedMillis + TimeUnit.NANOSECONDS.toMillis(lastAnswerNanos - establishedNanos),
                        TimeUnit.NANOSECONDS.toMillis(lastLatencyNanos), counts.minMillis(),
                        (long) counts.meanMillis(), counts.maxMillis());
    }

    private String lastOperation() {
        return switch (lastOpcode) {
            case 0 -> "SESS";
            case Opcode.PING -> "PING";
            case Opcode.CREATE, Opcode.CREATE_2, Opcode.CREATE_CONTAINER, Opcode.CREATE_TTL -> "CREA";
            case Opcode.DELETE -> "DELE";
            case Opcode.EXISTS -> "EXIS";
            case Opcode.GET_DATA -> "GETD";
            case Opcode.SET_DATA -> "SETD";
            case Opcode.GET_ACL -> "GETA";
            case Opcode.SET_ACL -> "SETA";
            case Opcode.GET_CHILDREN, Opcode.GET_CHILDREN_2 -> "GETC";
            case Opcode.SYNC -> "SYNC";
            case Opcode.MULTI -> "MULT";
            case Opcode.SET_WATCHES, Opcode.SET_WATCHES_2 -> "SETW";
            default -> "NA";
        };
    }
}
