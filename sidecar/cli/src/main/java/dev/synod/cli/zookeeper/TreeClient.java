package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CallFailure;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import dev.synod.node.core.HostPort;
import dev.synod.node.front.zookeeper.ClientForms;
import dev.synod.state.tree.ErrorCode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a server of ZooKeeper's protocol, with a session of its own. The server answers requests in
 * their order, so several can be on their way. Thread-safe.
 */
final class TreeClient implements AutoCloseable {
    /**
     * Requests on their way in {@link #askAll}. A server of ZooKeeper lets all its clients wait when more
     * than 1,000 are.
     */
    private static final int WINDOW = 512;
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int SESSION_MILLIS = 10_000;
    private static final int ANSWER_BYTES_MAX = 256 << 20;

    /**
     * An answer.
     *
     * @param error {@link ErrorCode#OK} if the request succeeded
     * @param content only meaningful without an error
     */
    record Answer(ErrorCode error, TreeAnswer content) {}

    private record Pending(TreeRequest request, CompletableFuture<Answer> answer) {}

    private final HostPort host;
    private final Socket socket;
    private final OutputStream out;
    private final Duration timeout;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    /** The first change that was not noticed yet; a busy server reports more than memory can hold. */
    private final LinkedBlockingQueue<String> changes = new LinkedBlockingQueue<>(1);
    private final CountDownLatch ended = new CountDownLatch(1);
    /** All connections that {@link #askAll} reads over, this one among them. */
    private List<TreeClient> readers = List.of(this);
    private int lastXid;
    private String failure = "";

    private TreeClient(HostPort host, Socket socket, Duration timeout) throws IOException {
        this.host = host;
        this.socket = socket;
        this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
        this.timeout = timeout;
    }

    /**
     * Connects to the first host that grants a session.
     *
     * @param credentials credentials such as {@code digest:anna:secret}
     * @param timeout the timeout for the session, and later for each answer
     * @param advice what the user should do if no host answers
     */
    static TreeClient open(ServerAddress server, List<String> credentials, Duration timeout, String advice) {
        List<String> reasons = new ArrayList<>();
        for (HostPort host : server.hosts()) {
            try {
                TreeClient client = connected(host, timeout);
                try {
                    credentials.forEach(client::authenticate);
                    return client;
                } catch (CommandException e) {
                    client.close();
                    throw e;
                }
            } catch (IOException e) {
                String why = e.getMessage();
                reasons.add(host + ": " + (why == null ? e.getClass().getSimpleName() : why));
            }
        }
        throw new CommandException(ExitStatus.UNAVAILABLE, "no server of ZooKeeper's protocol answers ("
                + String.join("; ", reasons) + "): " + advice);
    }

    /**
     * Opens more connections to the same host, over which {@link #askAll} sends reads. A server of ZooKeeper
     * takes one request of a connection at a time, and changes threads twice before the next.
     */
    void addReaders(int count, List<String> credentials) {
        List<TreeClient> all = new ArrayList<>(readers);
        try {
            for (int i = 0; i < count; i++) {
                TreeClient reader = connected(host, timeout);
                all.add(reader);
                credentials.forEach(reader::authenticate);
            }
        } catch (IOException e) {
            // The server allows no more connections of this address: these are enough.
        } finally {
            readers = List.copyOf(all);
        }
    }

    /** Waits until all connections see what was written before, also if other servers answer them. */
    void sync() {
        for (TreeClient reader : readers) {
            Answer _ = reader.ask(new TreeRequest.Sync("/"));
        }
    }

    private static TreeClient connected(HostPort host, Duration timeout) throws IOException {
        Socket socket = new Socket();
        try {
            int millis = (int) Math.min(Integer.MAX_VALUE, timeout.toMillis());
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(host.host(), host.port()), millis);
            socket.setSoTimeout(millis);
            TreeClient client = new TreeClient(host, socket, timeout);
            client.write(ClientForms.frame(out -> ClientForms.writeConnect(out, SESSION_MILLIS)));
            client.flush();
            DataInputStream in = new DataInputStream(
                    new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
            ClientForms.Granted granted = ClientForms.readGranted(readFrame(in));
            if (granted.timeoutMillis() <= 0) {
                throw new IOException("the server grants no session");
            }
            socket.setSoTimeout(0);
            Thread.ofVirtual().start(() -> client.read(in));
            Thread.ofVirtual().start(() -> client.ping(granted.timeoutMillis() / 3));
            return client;
        } catch (MalformedException e) {
            socket.close();
            throw new IOException("it is not a ZooKeeper server", e);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private static ByteBuf readFrame(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > ANSWER_BYTES_MAX) {
            throw new IOException("it is not a ZooKeeper server");
        }
        byte[] frame = in.readNBytes(length);
        if (frame.length < length) {
            throw new IOException("the connection was closed");
        }
        return Unpooled.wrappedBuffer(frame);
    }

    private synchronized void write(ByteBuf frame) throws IOException {
        frame.readBytes(out, frame.readableBytes());
    }

    private synchronized void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            end(e.getMessage());
        }
    }

    private void ping(int everyMillis) {
        try {
            while (!ended.await(everyMillis, TimeUnit.MILLISECONDS)) {
                write(ClientForms.frame(ClientForms::writePing));
                flush();
            }
        } catch (IOException | InterruptedException e) {
            end(e.getMessage());
        }
    }

    private void read(DataInputStream in) {
        try {
            while (true) {
                ByteBuf frame = readFrame(in);
                ClientForms.Head head = ClientForms.readHead(frame);
                if (head.xid() == ClientForms.NOTIFICATION) {
                    var _ = changes.offer(ClientForms.readNotification(frame));
                } else if (head.xid() != ClientForms.PING) {
                    answered(head, frame);
                }
            }
        } catch (IOException | MalformedException e) {
            end(e.getMessage());
        }
    }

    private void answered(ClientForms.Head head, ByteBuf frame) {
        Pending first;
        synchronized (this) {
            first = pending.poll();
        }
        if (first == null) {
            return; // it comes after the end
        }
        ErrorCode error = ErrorCode.of(head.error());
        try {
            first.answer().complete(new Answer(error, error == ErrorCode.OK
                    ? ClientForms.readAnswer(frame, first.request())
                    : new TreeAnswer.Nothing(error)));
        } catch (MalformedException e) {
            first.answer().completeExceptionally(e); // the end of the connection no longer finds it
            throw e;
        }
    }

    private void end(@Nullable String why) {
        List<Pending> lost;
        synchronized (this) {
            failure = why == null ? "the connection was closed" : why;
            lost = List.copyOf(pending);
            pending.clear();
        }
        ended.countDown();
        var _ = changes.offer(""); // wakes whoever waits for a change
        lost.forEach(each -> each.answer().completeExceptionally(new IOException(failure)));
    }

    private void authenticate(String credentials) {
        int colon = credentials.indexOf(':');
        if (colon <= 0) {
            throw new CommandException(ExitStatus.USAGE, """
                    each line of --auth-file or SYNOD_ZOOKEEPER_AUTH must be a scheme and credentials, such \
                    as digest:anna:secret""");
        }
        Bytes proof = Bytes.of(credentials.substring(colon + 1).getBytes(StandardCharsets.UTF_8));
        TreeRequest none = new TreeRequest.Sync("");
        Answer answer = await(send(none, xid -> ClientForms.frame(
                out -> ClientForms.writeCredentials(out, credentials.substring(0, colon), proof))), none);
        if (answer.error() != ErrorCode.OK) {
            throw new CommandException(ExitStatus.DENIED,
                    host + " refuses the credentials of --auth-file or SYNOD_ZOOKEEPER_AUTH");
        }
    }

    /** Sends a request, perhaps only with the next {@link #flush}. */
    private CompletableFuture<Answer> send(TreeRequest request) {
        return send(request, xid -> ClientForms.frame(out -> ClientForms.writeRequest(out, xid, request)));
    }

    private synchronized CompletableFuture<Answer> send(TreeRequest request, IntFunction<ByteBuf> form) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        ByteBuf frame = form.apply(++lastXid);
        int bytes = frame.readableBytes() - Integer.BYTES;
        if (bytes > ClientForms.REQUEST_BYTES_MAX) {
            throw new CommandException(ExitStatus.USAGE, """
                    the request has %s bytes, but ZooKeeper's protocol allows %s: store less data in one \
                    node"""
                    .formatted(bytes, ClientForms.REQUEST_BYTES_MAX));
        }
        if (!failure.isEmpty()) {
            answer.completeExceptionally(new IOException(failure));
            return answer;
        }
        pending.add(new Pending(request, answer));
        try {
            write(frame);
        } catch (IOException e) {
            end(e.getMessage());
        }
        return answer;
    }

    /** Waits for an answer. */
    private Answer await(CompletableFuture<Answer> answer, TreeRequest request) {
        flush();
        String why;
        try {
            return answer.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            why = (e.getCause() instanceof MalformedException
                    ? "the answer of %s cannot be read (%s): it must be Synod, or ZooKeeper 3.5 or later"
                    : "%s closed the connection (%s): the cluster may have no leader; try again")
                    .formatted(host, reason(e));
        } catch (TimeoutException e) {
            why = "%s did not answer in time: the cluster may have no leader; use --timeout to wait longer"
                    .formatted(host);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            why = "interrupted";
        }
        throw new CommandException(ExitStatus.UNAVAILABLE,
                why + (request instanceof TreeRequest.Change ? CallFailure.MAYBE : ""));
    }

    private static String reason(ExecutionException failure) {
        Throwable cause = failure.getCause();
        return String.valueOf(cause == null ? failure.getMessage() : cause.getMessage());
    }

    /** Sends a request and waits for its answer. */
    Answer ask(TreeRequest request) {
        return await(send(request), request);
    }

    /**
     * Sends all requests, with many on their way at once, and returns their answers in order. Changes are
     * also carried out in order.
     */
    List<Answer> askAll(List<? extends TreeRequest> requests) {
        List<Answer> answers = new ArrayList<>(requests.size());
        askAll(requests, answers::add);
        return answers;
    }

    /** Sends all requests, and passes on their answers in order, without keeping them. */
    void askAll(List<? extends TreeRequest> requests, Consumer<Answer> sink) {
        ArrayDeque<CompletableFuture<Answer>> sent = new ArrayDeque<>();
        int reads = 0;
        for (TreeRequest request : requests) {
            if (sent.size() == WINDOW) {
                readers.forEach(TreeClient::flush);
                while (sent.size() > WINDOW / 2) { // so that the others leave in one piece
                    sink.accept(await(sent.removeFirst(), request));
                }
            }
            TreeClient next =
                    request instanceof TreeRequest.Read ? readers.get(reads++ % readers.size()) : this;
            sent.add(next.send(request));
        }
        readers.forEach(TreeClient::flush);
        while (!sent.isEmpty()) {
            sink.accept(await(sent.removeFirst(), requests.getLast()));
        }
    }

    /** The path that the watches of this connection have reported first. */
    LinkedBlockingQueue<String> changes() {
        return changes;
    }

    /** Ends the sessions of all connections at the same time, since each may take the whole timeout. */
    @Override
    public void close() {
        List<CompletableFuture<Answer>> answers = new ArrayList<>();
        for (TreeClient reader : readers) {
            answers.add(reader.send(new TreeRequest.CloseSession()));
            reader.flush();
        }
        try {
            CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                    .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The server ends the sessions when their time is over.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            readers.forEach(TreeClient::disconnect);
        }
    }

    private void disconnect() {
        end(null);
        try {
            socket.close();
        } catch (IOException e) {
            // It is closed in any case.
        }
    }
}
