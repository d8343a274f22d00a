package dev.synod.bench;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.locks.LockSupport;

/**
 * A distant host inside this network namespace. A TUN device returns each packet late, with its two addresses
 * exchanged, so a connection to {@link #FAR} reaches a local port. It needs no netem, which some kernels
 * lack, and lasts until the process ends.
 */
final class DelayedLink {
    /** The address of this host, which is reached without a delay. */
    static final InetAddress NEAR = InetAddress.ofLiteral("192.0.2.1");
    static final InetAddress FAR = InetAddress.ofLiteral("192.0.2.2");

    private static final String DEVICE = "delay";
    private static final int PACKET_BYTES = 65_000;
    private static final int PACKETS_MAX = 1_024;
    private static final int READ_WRITE = 2;
    private static final long TUNSETIFF = 0x400454caL;
    private static final short TUN_WITHOUT_HEADER = 0x1001;
    private static final int REQUEST_BYTES = 40;
    private static final int FLAGS_AT = 16;
    private static final int ADDRESSES_AT = 12;

    private record Packet(MemorySegment memory, long bytes, long dueNanos) {}

    /** The work of a thread. */
    private interface Step {
        void run() throws Throwable;
    }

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
                "ip address add 192.0.2.1/30 dev %1$s && ip link set %1$s mtu %2$s up".formatted(DEVICE,
                        PACKET_BYTES))
                .inheritIO().start().waitFor() != 0) {
            throw new IOException("a TUN device cannot be created; this needs access to /dev/net/tun");
        }
        var transfer = FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
        MethodHandle read = function("read", transfer);
        MethodHandle write = function("write", transfer);
        BlockingQueue<MemorySegment> free = new ArrayBlockingQueue<>(PACKETS_MAX);
        BlockingQueue<Packet> flying = new ArrayBlockingQueue<>(PACKETS_MAX);
        while (free.remainingCapacity() > 0) {
            free.add(arena.allocate(PACKET_BYTES, Long.BYTES));
        }
        repeat(() -> {
            MemorySegment memory = free.take();
            long bytes = (long) read.invokeExact(device, memory, (long) PACKET_BYTES);
            // The checksums stay right, because they are sums.
            int source = memory.get(JAVA_INT, ADDRESSES_AT);
            memory.set(JAVA_INT, ADDRESSES_AT, memory.get(JAVA_INT, ADDRESSES_AT + Integer.BYTES));
            memory.set(JAVA_INT, ADDRESSES_AT + Integer.BYTES, source);
            flying.put(new Packet(memory, bytes, System.nanoTime() + roundTrip.toNanos() / 2));
        });
        repeat(() -> {
            Packet packet = flying.take();
            while (packet.dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(packet.dueNanos - System.nanoTime());
            }
            long _ = (long) write.invokeExact(device, packet.memory, packet.bytes); // TCP repeats a lost one
            free.put(packet.memory);
        });
    }

    @SuppressWarnings("restricted") // Java has no other way to open a TUN device
    private static MethodHandle function(String name, FunctionDescriptor type) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
    }

    private static void repeat(Step step) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    step.run();
                }
            } catch (Throwable e) {
                throw new IllegalStateException("the delayed link has failed", e);
            }
        });
    }
}
