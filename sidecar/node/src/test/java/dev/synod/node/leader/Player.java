package dev.synod.node.leader;

import dev.synod.node.leader.Exchange.Ending;
import dev.synod.node.leader.Exchange.Script;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;

/** Plays one side of an {@link Exchange} on a socket. It reads and writes at the same time. */
final class Player {
    private static final int PIECE_BYTES = 16 << 10;

    enum End {
        NOT_AWAITED, CLOSED, RESET
    }

    record Received(int bytes, long checksum, End end) {}

    private final Script script;
    private final Socket socket;
    private final Runnable handover;
    private final CRC32 checksum = new CRC32();
    private int receivedBytes;
    private int reachedBytes;
    private volatile Duration pause = Duration.ZERO;
    private volatile boolean wasReset;

    Player(Script script, Socket socket, Runnable handover) {
        this.script = script;
        this.socket = socket;
        this.handover = handover;
    }

    static <T> Future<T> start(Callable<T> work) {
        var task = new FutureTask<>(work);
        Thread.startVirtualThread(task);
        return task;
    }

    /** If this side is slow, it stops reading once for this time. */
    void stall(Duration time) {
        pause = time;
    }

    Received play(Player other) throws Exception {
        try (socket) {
            Future<Boolean> writing = start(() -> write(other));
            read();
            boolean isWritten = writing.get(1, TimeUnit.MINUTES);
            // The kernel reports a reset only once, to the reader or to the writer.
            End end = wasReset || !isWritten ? End.RESET : End.CLOSED;
            return new Received(receivedBytes, checksum.getValue(),
                    receivedBytes == script.stopsAfter() ? End.NOT_AWAITED : end);
        }
    }

    private void read() throws IOException, InterruptedException {
        byte[] piece = new byte[PIECE_BYTES];
        try {
            while (receivedBytes < script.stopsAfter()) {
                int count = socket.getInputStream().read(piece, 0,
                        Math.min(piece.length, script.stopsAfter() - receivedBytes));
                if (count < 0) {
                    return;
                }
                checksum.update(piece, 0, count);
                int untilHandover = script.handoverAfter() - receivedBytes;
                if (untilHandover > 0 && untilHandover <= count) {
                    handover.run();
                }
                receivedBytes += count;
                if (script.isSlow()) {
                    Duration time = pause.plusMillis(1);
                    pause = Duration.ZERO;
                    Thread.sleep(time);
                }
                reach(receivedBytes);
            }
        } catch (SocketException e) {
            wasReset = true;
        } finally {
            reach(Exchange.NEVER);
        }
    }

    private boolean write(Player other) throws IOException, InterruptedException {
        byte[] bytes = new byte[script.output().limit()];
        script.output().get(0, bytes);
        int tailAt = bytes.length - script.tailBytes();
        try {
            await(script.beginsAfter());
            socket.getOutputStream().write(bytes, 0, tailAt);
            await(script.tailAfter());
            if (script.ending() == Ending.RESETS) {
                other.await(tailAt);
                socket.setSoLinger(true, 0);
            }
            socket.getOutputStream().write(bytes, tailAt, script.tailBytes());
            switch (script.ending()) {
                case STAYS -> {}
                case CLOSES_OUTPUT -> socket.shutdownOutput();
                case RESETS -> socket.close();
            }
            return true;
        } catch (SocketException e) {
            return false;
        }
    }

    private synchronized void reach(int bytes) {
        reachedBytes = bytes;
        notifyAll();
    }

    /** Waits until this side has received this much, or has stopped reading. */
    private synchronized void await(int bytes) throws InterruptedException {
        while (reachedBytes < bytes) {
            wait();
        }
    }
}
