package dev.synod.node.leader;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.BufferedReader;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Asks the kernel for the listening TCP sockets of the pod. It prefers sock_diag(7), which gVisor lacks. For
 * each read of {@code /proc/net/tcp}, Linux walks the connections of the whole node, which takes
 * milliseconds.
 */
final class ListeningSockets {
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int AF_NETLINK = 16;
    private static final int SOCK_DGRAM = 2;
    private static final int NETLINK_SOCK_DIAG = 4;
    private static final byte IPPROTO_TCP = 6;
    private static final int TCP_LISTEN = 10;
    private static final short NLMSG_DONE = 3;
    private static final short SOCK_DIAG_BY_FAMILY = 20;
    private static final short REQUEST_DUMP = 0x301;
    private static final int HEADER_BYTES = 16;
    private static final int REQUEST_BYTES = 72;
    private static final int ANSWER_BYTES_MAX = 32 << 10;
    // The offsets in struct inet_diag_msg.
    private static final int PORT_AT = 4;
    private static final int ADDRESS_AT = 8;
    private static final int INODE_AT = 68;

    private static final int LOCAL_COLUMN = 1;
    private static final int INODE_COLUMN = 9;
    private static final int HEX = 16;

    record Listener(InetSocketAddress address, String inode) {}

    /** Loaded only on Linux. */
    private static final class Libc {
        static final MethodHandle SOCKET =
                function("socket", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));
        static final MethodHandle WRITE =
                function("write", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
        static final MethodHandle READ =
                function("read", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG));
        static final MethodHandle CLOSE = function("close", FunctionDescriptor.ofVoid(JAVA_INT));

        @SuppressWarnings("restricted") // the options of the distribution allow native access
        private static MethodHandle function(String name, FunctionDescriptor type) {
            Linker linker = Linker.nativeLinker();
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type);
        }
    }

    private ListeningSockets() {}

    /** None if this is not Linux. */
    static List<Listener> read() throws IOException {
        if (!System.getProperty("os.name", "").equals("Linux")) {
            return List.of();
        }
        try {
            return diagnose();
        } catch (IOException e) {
            return readTables();
        }
    }

    private static List<Listener> diagnose() throws IOException {
        try (Arena arena = Arena.ofConfined()) {
            int socket = (int) Libc.SOCKET.invokeExact(AF_NETLINK, SOCK_DGRAM, NETLINK_SOCK_DIAG);
            try {
                List<Listener> found = new ArrayList<>();
                dump(socket, AF_INET, arena.allocate(ANSWER_BYTES_MAX), found);
                dump(socket, AF_INET6, arena.allocate(ANSWER_BYTES_MAX), found);
                return found;
            } finally {
                Libc.CLOSE.invokeExact(socket);
            }
        } catch (Throwable e) {
            throw new IOException("sock_diag is not available", e);
        }
    }

    private static void dump(int socket, int family, MemorySegment memory, List<Listener> found)
            throws Throwable {
        ByteBuffer bytes = memory.asByteBuffer().order(ByteOrder.nativeOrder());
        bytes.putInt(REQUEST_BYTES).putShort(SOCK_DIAG_BY_FAMILY).putShort(REQUEST_DUMP).putLong(0)
                .put((byte) family).put(IPPROTO_TCP).putShort((short) 0).putInt(1 << TCP_LISTEN);
        long length = (long) Libc.WRITE.invokeExact(socket, memory, (long) REQUEST_BYTES);
        while (length > 0) {
            length = (long) Libc.READ.invokeExact(socket, memory, memory.byteSize());
            for (int at = 0; at < length; at += (bytes.getInt(at) + 3) & ~3) {
                short type = bytes.getShort(at + Integer.BYTES);
                int body = at + HEADER_BYTES;
                if (type == NLMSG_DONE && bytes.getInt(body) == 0) {
                    return;
                }
                if (type != SOCK_DIAG_BY_FAMILY) {
                    throw new IOException("the kernel reports the error " + bytes.getInt(body));
                }
                byte[] address = new byte[family == AF_INET ? 4 : 16];
                bytes.get(body + ADDRESS_AT, address);
                int port = bytes.slice(body + PORT_AT, Short.BYTES).getChar(); // a slice is big-endian
                found.add(new Listener(new InetSocketAddress(InetAddress.getByAddress(address), port),
                        Integer.toUnsignedString(bytes.getInt(body + INODE_AT))));
            }
        }
        throw new IOException("the kernel refuses the request");
    }

    /** It reads to the end, because gVisor lists the sockets in any order. */
    static List<Listener> readTables() throws IOException {
        List<Listener> found = new ArrayList<>();
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
            try (BufferedReader lines = Files.newBufferedReader(Path.of(table))) {
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (line.contains(" 0A ")) { // the state of a listening socket
                        String[] row = line.strip().split(" +", INODE_COLUMN + 2);
                        String[] local = row[LOCAL_COLUMN].split(":", 2);
                        found.add(new Listener(
                                new InetSocketAddress(address(local[0]), Integer.parseInt(local[1], HEX)),
                                row[INODE_COLUMN]));
                    }
                }
            } catch (NoSuchFileException e) {
                // There is no IPv6.
            }
        }
        return found;
    }

    /** The kernel prints each four bytes as a number in the byte order of the processor. */
    private static InetAddress address(String hex) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < hex.length(); at += 2 * Integer.BYTES) {
            bytes.putInt(Integer.parseUnsignedInt(hex, at, at + 2 * Integer.BYTES, HEX));
        }
        return InetAddress.getByAddress(bytes.array());
    }
}
