package dev.synod.node.admin;

import dev.synod.member.Member;
import dev.synod.state.Limits;
import dev.synod.state.StateMachine;
import java.util.ArrayDeque;

/**
 * Keeps slow backups from exhausting the heap. Each backup and each snapshot keeps the data that has changed
 * since it began, which can be a whole state, but the heap has space for only one older state. If they need
 * more, the oldest backup is ended. Call it on the event loop.
 */
final class BackupMemory {
    private record Open(BackupStream stream, long objectBytes) {}

    private final ArrayDeque<Open> backups = new ArrayDeque<>();

    /** Adds a backup that has just captured {@code state}. */
    void add(BackupStream stream, StateMachine state) {
        backups.addLast(new Open(stream, state.objectBytes()));
    }

    /** Called after each step of the member. A snapshot that it installs needs a second state by itself. */
    void check(Member member) {
        if (backups.isEmpty()) {
            return;
        }
        backups.removeIf(backup -> backup.stream().hasEnded());
        while (!backups.isEmpty() && (member.restoring() || !fit(member.state()))) {
            backups.removeFirst().stream().abort("""
                    the backup was ended, because the state changed faster than the client read it, and the \
                    member needs the memory; try again with a faster destination, or when less is written""");
        }
    }

    private boolean fit(StateMachine state) {
        long bytes = state.capturedBytes();
        for (Open backup : backups) {
            bytes += backup.objectBytes();
        }
        // After its size was lowered, a state can be above its limit.
        return bytes <= Math.max(Limits.memoryMax(state.bytesMax()), state.memoryBytes());
    }
}
