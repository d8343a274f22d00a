package dev.synod.api;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.ClientSocket;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes the client's end of a connection. A client and its sidecar get the same description only if
 * nothing lies between them.
 */
public final class ClientSockets {
    private static final String HOST_NAME = hostName();

    private ClientSockets() {}

    /**
     * Describes the connection between these addresses.
     *
     * @return null if the connection is neither on loopback nor over a Unix socket
     */
    public static @Nullable ClientSocket of(@Nullable SocketAddress client, @Nullable SocketAddress sidecar) {
        ClientSocket.Builder socket = ClientSocket.newBuilder().setHostName(HOST_NAME);
        if (client instanceof InetSocketAddress tcp) {
            InetAddress ip = tcp.getAddress();
            return ip != null && ip.isLoopbackAddress()
                    ? socket.setIp(ByteString.copyFrom(ip.getAddress())).setPort(tcp.getPort()).build()
                    : null;
        }
        if (sidecar == null) {
            return null;
        }
        try {
            // The JDK and Netty have different classes for such an address. Both print only the path.
            Map<String, Object> file = Files.readAttributes(Path.of(sidecar.toString()), "unix:dev,ino");
            return file.get("dev") instanceof Long device && file.get("ino") instanceof Long inode
                    ? socket.setDevice(device).setInode(inode).build()
                    : null;
        } catch (IOException | IllegalArgumentException | UnsupportedOperationException e) {
            return null; // another transport, or the file was deleted
        }
    }

    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return ""; // not Linux
        }
    }
}
