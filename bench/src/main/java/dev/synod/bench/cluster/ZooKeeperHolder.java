package dev.synod.bench.cluster;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import javax.net.SocketFactory;
import org.apache.jute.BinaryInputArchive;
import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.ReplyHeader;
import org.apache.zookeeper.proto.RequestHeader;

/**
 * A session of ZooKeeper with one ephemeral node. It pings and reconnects as the client of ZooKeeper does,
 * but needs one virtual thread instead of two real ones and a selector.
 */
final class ZooKeeperHolder implements Holder {
    private static final int SESSION_MILLIS = (int) Renewals.TIMEOUT.toMillis();
    /** The client waits for a random part of this time before it tries the next member. */
    private static final int RECONNECT_MILLIS_MAX = 1_000;
    private static final int NOTIFICATION = -1;
    private static final int PING = -2;
    private static final int WATCH = 2;

    private final SocketFactory sockets;
    private final List<Integer> ports;
    private final Renewals renewals = new Renewals();
    private final CompletableFuture<Boolean> watching = new CompletableFuture<>();
    private final Socket first;
    private final Thread reader;
    private ConnectResponse session = new ConnectResponse(0, 0, 0, new byte[16], false);
    private volatile Runnable changed = () -> {};

    /** @param ports those of the members, in the order in which it tries them */
    ZooKeeperHolder(SocketFactory sockets, List<Integer> ports, String lock) throws IOException {
        this.sockets = sockets;
        this.ports = ports;
        first = open(0);
        attach(first);
        var open = new ArrayList<>(List.of(new ACL(Perms.ALL, new Id("world", "anyone"))));
        send(first, new RequestHeader(1, OpCode.create),
                new CreateRequest("/" + lock, new byte[0], open, CreateMode.EPHEMERAL.toFlag()));
        int error = receive(first, new ReplyHeader()).getErr();
        if (error != 0) {
            throw new IOException("ZooKeeper has refused a node with error " + error);
        }
        reader = Thread.startVirtualThread(this::run);
    }

    private Socket open(int attempt) throws IOException {
        return sockets.createSocket(InetAddress.getLoopbackAddress(), ports.get(attempt % ports.size()));
    }

    private void attach(Socket to) throws IOException {
        to.setTcpNoDelay(true);
        to.setSoTimeout(SESSION_MILLIS);
        send(to, new ConnectRequest(0, 0, SESSION_MILLIS, session.getSessionId(), session.getPasswd(),
                false));
        session = receive(to, new ConnectResponse());
        if (session.getTimeOut() == 0) {
            renewals.lost();
        } else {
            renewals.renewed();
        }
    }

    private void run() {
        for (int attempt = 0; !leastGuarantee().isZero(); attempt++) {
            try (Socket socket = attempt == 0 ? first : open(attempt)) {
                if (attempt > 0) {
                    attach(socket);
                }
                while (true) {
                    listenUntilPing(socket);
                    send(socket, new RequestHeader(PING, OpCode.ping));
                }
            } catch (IOException e) {
                try {
                    Thread.sleep(ThreadLocalRandom.current().nextInt(RECONNECT_MILLIS_MAX));
                } catch (InterruptedException closed) {
                    return;
                }
            }
        }
    }

    private void listenUntilPing(Socket from) throws IOException {
        long began = System.nanoTime();
        try {
            while (true) {
                long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
                from.setSoTimeout((int) Math.max(1, ZooKeeperSessions.PING_MILLIS - waited));
                switch (receive(from, new ReplyHeader()).getXid()) {
                    case NOTIFICATION -> changed.run();
                    case WATCH -> watching.complete(true);
                    default -> renewals.renewed();
                }
            }
        } catch (SocketTimeoutException e) {
            // The next ping is due.
        }
    }

    private static void send(Socket to, Record... parts) throws IOException {
        var content = new ByteArrayOutputStream();
        for (Record part : parts) {
            part.serialize(BinaryOutputArchive.getArchive(content), "");
        }
        to.getOutputStream().write(ByteBuffer.allocate(Integer.BYTES + content.size()).putInt(content.size())
                .put(content.toByteArray()).array());
    }

    /** Reads one frame, and its beginning into {@code head}. */
    private static <T extends Record> T receive(Socket from, T head) throws IOException {
        var in = new DataInputStream(from.getInputStream());
        var frame = new ByteArrayInputStream(in.readNBytes(in.readInt()));
        head.deserialize(BinaryInputArchive.getArchive(frame), "");
        return head;
    }

    @Override
    public void watch(String key, Runnable task) throws Exception {
        changed = task;
        send(first, new RequestHeader(WATCH, OpCode.addWatch),
                new AddWatchRequest("/" + key, AddWatchMode.PERSISTENT.getMode()));
        watching.get(1, TimeUnit.MINUTES);
    }

    @Override
    public Duration leastGuarantee() {
        return renewals.least();
    }

    /** The interrupt also closes the socket. */
    @Override
    public void close() {
        renewals.lost();
        reader.interrupt();
    }
}
