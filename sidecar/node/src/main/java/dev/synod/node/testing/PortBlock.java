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
 * <p>It chooses ports below the ephemeral range. A UDP socket on the last port marks a block as reserved,
 * also for other processes.
 */
public final class PortBlock implements AutoCloseable {
    private static final int FIRST = 20_000;
    private static final int SIZE = 8;
    private static final int BLOCKS = 1_250;

    private final DatagramSocket marker;
    private final List<Integer> ports;

    private PortBlock(List<Integer> ports) throws IOException {
        this.ports = List.copyOf(ports);
        // Not the first one, because DDS, as in ROS 2, uses the UDP ports 7400 and 7410.
        this.marker = new DatagramSocket(ports.getLast(), InetAddress.getLoopbackAddress());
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
        return reserveExactly(IntStream.range(first, first + SIZE).boxed().toList());
    }

    /** The same for a block of these ports. */
    public static @Nullable PortBlock reserveExactly(List<Integer> ports) throws IOException {
        try {
            var block = new PortBlock(ports);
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

    /** Returns its ports: eight, unless the caller has chosen them. */
    public List<Integer> ports() {
        return ports;
    }

    @Override
    public void close() {
        marker.close();
    }
}
