package dev.synod.node.testing;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Free TCP ports of loopback, for a process that starts later or starts again.
 *
 * <p>The ports are below the ephemeral range. A UDP socket on the first port marks the block as reserved,
 * also for other processes.
 */
public final class PortBlock implements AutoCloseable {
    private static final int FIRST = 20_000;
    private static final int SIZE = 8;
    private static final int BLOCKS = 1_250;

    private final DatagramSocket marker;
    private final List<Integer> ports;

    private PortBlock(int first, int size) throws IOException {
        ports = IntStream.range(first, first + size).boxed().toList();
        marker = new DatagramSocket(first, InetAddress.getLoopbackAddress());
    }

    /** Reserves a block until it is closed. Keep a reference, or the garbage collector closes it. */
    public static PortBlock reserve() throws IOException {
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int i = 0; i < BLOCKS; i++) {
            PortBlock block = reserveAt(FIRST + (start + i) % BLOCKS * SIZE);
            if (block != null) {
                return block;
            }
        }
        throw new BindException(
                "the TCP or UDP ports from %s to %s are in use or forbidden".formatted(FIRST,
                        FIRST + BLOCKS * SIZE - 1));
    }

    /** Reserves the block that begins with this port; null if it is taken, or if a port is in use. */
    static @Nullable PortBlock reserveAt(int first) throws IOException {
        return reserveAt(first, SIZE);
    }

    /** Reserves {@code size} ports from {@code first} on; null if they are taken, or if one is in use. */
    public static @Nullable PortBlock reserveAt(int first, int size) throws IOException {
        try {
            var block = new PortBlock(first, size);
            if (block.ports.stream().allMatch(PortBlock::isFree)) {
                return block;
            }
            block.close();
            return null;
        } catch (BindException e) {
            return null;
        }
    }

    /** Whether a program could listen on this port now. */
    public static boolean isFree(int port) {
        // Without listening, so that on Linux a program can open the port at the same moment.
        try (var probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns its ports: eight, unless the caller has chosen the size. */
    public List<Integer> ports() {
        return ports;
    }

    @Override
    public void close() {
        marker.close();
    }
}
