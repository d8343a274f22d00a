package dev.synod.bench;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import dev.synod.bench.cluster.Network;
import dev.synod.launcher.Certificate;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A distant host inside this network namespace. A TUN device returns each packet late, with its two addresses
 * exchanged, so a connection to {@link #FAR} reaches a local port. It needs no netem, which some kernels
 * lack, and lasts until the process ends.
 */
final class DelayedLink {
    static final InetAddress FAR = InetAddress.ofLiteral(Certificate.ADDRESS);

    private static final String DEVICE = "delay";
    /** As in clouds. With much larger packets, Linux often fails to enlarge the window of a receiver. */
    private static final int PACKET_BYTES = 9_000;
    private static final int PACKETS_MAX = 4_096;
    private static final int READ_WRITE = 2;
    private static final short POLLIN = 1;
    private static final int PRIORITY_HIGHEST = -20;
    private static final long TUNSETIFF = 0x400454caL;
    private static final short TUN_WITHOUT_HEADER = 0x1001;
    private static final int REQUEST_BYTES = 40;
    private static final int FLAGS_AT = 16;
    private static final int ADDRESSES_AT = 12;

    private record Packet(MemorySegment memory, long bytes, long dueNanos) {}

    private DelayedLink() {}

    static void start(Duration roundTrip) throws IOException {
        try {
            open(roundTrip);
        } catch (Throwable e) {
            throw new IOException("there is no link with a delay: " + e.getMessage(), e);
        }
    }

    private static void open(Duration roundTrip) throws Throwable {
        Arena arena = Arena.global();
        int device = (int) function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT))
                .invokeExact(arena.allocateFrom("/dev/net/tun"), READ_WRITE);
        MemorySegment request = arena.allocate(REQUEST_BYTES);
        request.setString(0, DEVICE);
        request.set(JAVA_SHORT, FLAGS_AT, TUN_WITHOUT_HEADER);
        int status = (int) function("ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS))
                .invokeExact(device, TUNSETIFF, request);
        if (status != 0 || new ProcessBuilder("sh", "-c",
                "ip address add %2$s/30 dev %1$s && ip link set %1$s mtu %3$s txqueuelen %4$s up"
                        .formatted(DEVICE, Network.NEAR_END, PACKET_BYTES, PACKETS_MAX))
                .inheritIO().start().waitFor() != 0) {
            throw new IOException("a TUN device cannot be created; this needs access to /dev/net/tun");
        }
        Thread.ofPlatform().name("link").daemon().start(() -> {
            try {
                reflect(device, roundTrip.toNanos() / 2);
            } catch (Throwable e) {
                throw new IllegalStateException("the delayed link has failed", e);
            }
        });
    }

    /** One thread does everything, because each change of threads would take time from the systems. */
    private static void reflect(int device, long delayNanos) throws Throwable {
        // A real network does not wait for the processors. Without root, this has no effect.
        int _ = (int) function("nice", FunctionDescriptor.of(JAVA_INT, JAVA_INT))
                .invokeExact(PRIORITY_HIGHEST);
        var transfer = FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
        MethodHandle read = function("read", transfer);
        MethodHandle write = function("write", transfer);
        MethodHandle poll =
                function("ppoll", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_LONG, ADDRESS, ADDRESS));
        Arena arena = Arena.global();
        MemorySegment polled = arena.allocateFrom(JAVA_INT, device, 0);
        polled.set(JAVA_SHORT, Integer.BYTES, POLLIN);
        MemorySegment timeout = arena.allocate(JAVA_LONG, 2);
        Deque<MemorySegment> free = new ArrayDeque<>();
        Deque<Packet> flying = new ArrayDeque<>();
        while (true) {
            Packet next = flying.peek();
            long waitNanos = next == null ? 0 : next.dueNanos - System.nanoTime();
            if (next != null && waitNanos <= 0) {
                long _ = (long) write.invokeExact(device, next.memory, next.bytes); // TCP repeats a lost one
                free.push(flying.remove().memory);
                continue;
            }
            timeout.setAtIndex(JAVA_LONG, 1, waitNanos);
            MemorySegment limit = next == null ? MemorySegment.NULL : timeout;
            long devices = flying.size() < PACKETS_MAX ? 1 : 0;
            if ((int) poll.invokeExact(polled, devices, limit, MemorySegment.NULL) > 0) {
                long dueNanos = System.nanoTime() + delayNanos;
                MemorySegment memory = free.isEmpty() ? arena.allocate(PACKET_BYTES, Long.BYTES) : free.pop();
                long bytes = (long) read.invokeExact(device, memory, (long) PACKET_BYTES);
                // The checksums stay right, because they are sums.
                int source = memory.get(JAVA_INT, ADDRESSES_AT);
                memory.set(JAVA_INT, ADDRESSES_AT, memory.get(JAVA_INT, ADDRESSES_AT + Integer.BYTES));
                memory.set(JAVA_INT, ADDRESSES_AT + Integer.BYTES, source);
                flying.add(new Packet(memory, bytes, dueNanos));
            }
        }
    }

    @SuppressWarnings("restricted") // Java has no other way to open a TUN device
    private static MethodHandle function(String name, FunctionDescriptor type) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
    }
}
