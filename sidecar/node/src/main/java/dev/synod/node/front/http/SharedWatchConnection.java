package dev.synod.node.front.http;

import dev.synod.bytes.Bytes;
import dev.synod.node.front.http.LineWriter.Line;
import dev.synod.node.http.ConnectionLimit;
import dev.synod.node.rpc.Resumption;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A connection with many {@link HttpWatch watches}, after an upgrade. The client sends the line
 * {@code ID PATH} to begin a watch, and {@code ID} to cancel it. Each line of a watch comes after its id and
 * a space, and the last one is an error. A client that breaks these rules is disconnected.
 */
final class SharedWatchConnection extends StreamConnection {
    static final String PROTOCOL = "synod-watches";

    /** Enough for the longest name and namespace, with each character encoded. */
    private static final int LINE_BYTES_MAX = 2 << 10;
    private static final int ID_LENGTH_MAX = 20;
    /** The limits of calls are lower. This one bounds the errors that a client does not read. */
    private static final int WATCHES_MAX = 2_048;
    private static final HttpReply ENDED = HttpErrors.of(503, Status.Code.UNAVAILABLE, "UNAVAILABLE",
            "the watch has ended; begin it again");

    private final ConnectionLimit.Place place;
    private final boolean resumes;
    private final LineWriter writer;
    /** By their ids with a space, until their last lines are sent. */
    private final Map<String, Entry> watches = new HashMap<>();
    private final StringBuilder partial = new StringBuilder();
    private int running;

    SharedWatchConnection(Api api, Channel channel, HttpCall request, boolean resumes, BodyMemory memory,
            ConnectionLimit.Place place) {
        super(api, channel, resumes ? Resumption.state(new Metadata()) : new Metadata(),
                request.authorization());
        this.place = place;
        this.resumes = resumes;
        this.writer = new LineWriter(channel, client, memory, api.json(), piece -> piece);
    }

    @Override
    void begin() {
        count(0);
        upgrade(PROTOCOL);
    }

    /** Without a call, it is not among the connections of the native API. It then counts as an idle one. */
    private void count(int change) {
        running += change;
        if (running > 0) {
            place.leave();
        } else if (channel.isActive() && !place.takeAgain()) {
            channel.close();
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        while (message instanceof ByteBuf bytes && bytes.isReadable() && channel.isActive()) {
            char next = (char) bytes.readUnsignedByte();
            if (next == '\n') {
                received(partial.toString().strip());
                partial.setLength(0);
            } else if (partial.append(next).length() > LINE_BYTES_MAX) {
                channel.close();
            }
        }
        super.channelRead(context, message);
    }

    private void received(String line) {
        String[] words = line.split(" ", 2);
        String prefix = words[0] + " ";
        if (words.length == 1) {
            Entry cancelled = watches.remove(prefix);
            if (cancelled != null) {
                writer.discard(prefix);
                cancelled.stop();
            }
        } else if (words[0].length() > ID_LENGTH_MAX || watches.containsKey(prefix)
                || watches.size() == WATCHES_MAX) {
            channel.close();
        } else {
            var entry = new Entry(prefix);
            watches.put(prefix, entry);
            entry.begin(words[1]);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        List.copyOf(watches.values()).forEach(Entry::stop);
        writer.stop();
    }

    private final class Entry implements HttpWatch.Output {
        private final String prefix;
        private String namespace = "";
        /** Null unless it runs. */
        private @Nullable HttpWatch watch;

        Entry(String prefix) {
            this.prefix = prefix;
        }

        void begin(String path) {
            HttpCall request;
            try {
                request = HttpCall.of("GET", path, null, resumes, Bytes.EMPTY, null);
            } catch (IllegalArgumentException e) {
                refuse("the path or query has an invalid encoding: " + e.getMessage());
                return;
            }
            Route route = Route.of(request);
            String mistake = route != null && route.isWatch()
                    ? Mistakes.inCall(request)
                    : "the path is no watch; use /v1/watch, /v1/changes, /v1/observe or /v1/observe-group";
            if (mistake != null) {
                refuse(mistake);
                return;
            }
            namespace = request.parameter("namespace");
            var started = new HttpWatch(client, request, this);
            watch = started;
            count(1);
            client.checkNextCall(); // the token may have been replaced since an earlier watch
            started.begin();
        }

        private void refuse(String text) {
            end(HttpErrors.of(400, Status.Code.INVALID_ARGUMENT, "MALFORMED", text));
        }

        @Override
        public void send(Line line, Runnable sent) {
            writer.send(prefix, line, namespace, sent);
        }

        @Override
        public void end(@Nullable HttpReply error) {
            String json = new String((error == null ? ENDED : error).json().array(), StandardCharsets.UTF_8);
            send(new Line(json.strip(), List.of(), "\n"), () -> watches.remove(prefix, this));
            if (watch != null) {
                watch = null;
                count(-1);
            }
        }

        void stop() {
            HttpWatch stopped = watch;
            watch = null;
            if (stopped != null) {
                stopped.cancel();
                count(-1);
            }
        }
    }
}
