package dev.synod.node.front.http;

import com.google.protobuf.Message;
import dev.synod.coordination.v1.Election;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.ObserveElectionRequest;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.coordination.v1.WatchGroupResponse;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.core.Turns;
import dev.synod.node.rpc.LocalStream;
import dev.synod.node.rpc.Resumption;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stream of changes as lines of JSON. {@code GET /v1/watch/{prefix}} has the pages of {@code ListValues},
 * and then the messages of {@code WatchValues} from that revision. {@code GET /v1/changes/{prefix}} has only
 * the latter, from a given revision. {@code GET /v1/observe/{election}} has the messages of
 * {@code ObserveElection}, and {@code GET /v1/observe-group/{name}} those of {@code WatchGroup}. A line can
 * have many MiB, so it is created in pieces, each when the client has read the previous one.
 */
final class WatchConnection extends StreamConnection {
    /** A piece has further items while it is smaller than this. */
    private static final int PIECE_BYTES = 16 << 10;
    /** The JSON of an item without its key and value. */
    private static final int ITEM_BYTES = 200;

    private final String namespace;
    /** The prefix, the election or the group. */
    private final String name;
    private final String startRevision;
    private final @Nullable Route route;
    private final BodyMemory memory;
    private final SharedJson shared;
    private Turns.@Nullable Turn turn;
    private @Nullable LocalStream<?, ?> call;
    /** Runs when the current line has been sent. */
    private @Nullable Runnable afterLine;
    private boolean isSending;
    private boolean hasHead;

    /** A line with a list of items between two texts. Commas separate the items after the second one. */
    private record Line(String start, List<? extends Message> items, String beforeSecond, String end) {
        Line(String start, List<? extends Message> items, String end) {
            this(start, items, ",", end);
        }

        String before(int item) {
            return switch (item) {
                case 0 -> "";
                case 1 -> beforeSecond;
                default -> ",";
            };
        }
    }

    WatchConnection(Api api, Channel channel, HttpCall request, boolean resumes, BodyMemory memory) {
        super(api, channel, resumes ? Resumption.state(new Metadata()) : new Metadata(),
                request.authorization());
        this.namespace = request.parameter("namespace");
        this.name = request.name(2, request.path().size());
        this.startRevision =
                request.query().containsKey("start_revision") ? request.parameter("start_revision") : "0";
        this.route = Route.of(request);
        this.memory = memory;
        this.shared = api.json();
    }

    @Override
    void begin() {
        switch (route) {
            case OBSERVE -> observe();
            case OBSERVE_GROUP -> observeGroup();
            case CHANGES -> changes();
            case null, default -> list("");
        }
    }

    private void changes() {
        long from;
        try {
            from = Long.parseLong(startRevision);
        } catch (NumberFormatException e) {
            refuse(HttpErrors.of(400, Status.Code.INVALID_ARGUMENT, "MALFORMED",
                    "start_revision is \"%s\"; use a revision, or 0 for all changes from now on"
                            .formatted(startRevision)));
            return;
        }
        watch(from);
    }

    private void observe() {
        var request = ObserveElectionRequest.newBuilder().setNamespace(namespace).setName(name).build();
        call(ElectionServiceGrpc.getObserveElectionMethod(), request, message -> {
            send(observation(message));
            return () -> finish(new DefaultLastHttpContent());
        });
    }

    private static Line observation(ObserveElectionResponse message) {
        String start = "{\"revision\":\"%s\",".formatted(message.getRevision());
        if (!message.hasState()) {
            return new Line(start + "\"events\":[", message.getEventsList(), "]}\n");
        }
        Election state = message.getState();
        if (!state.hasLeader()) {
            return new Line(Json.of(message), List.of(), "\n");
        }
        List<Message> items = new ArrayList<>(state.getCandidatesList());
        items.addFirst(state.getLeader());
        String candidates = ",\"candidates\":[";
        // A valid name has no character that JSON must escape.
        return new Line(start + "\"state\":{\"name\":\"%s\",\"leader\":".formatted(state.getName()), items,
                candidates, (items.size() == 1 ? candidates : "") + "]},\"events\":[]}\n");
    }

    private void observeGroup() {
        var request = WatchGroupRequest.newBuilder().setNamespace(namespace).setName(name).build();
        call(GroupServiceGrpc.getWatchGroupMethod(), request, message -> {
            send(observation(message));
            return () -> finish(new DefaultLastHttpContent());
        });
    }

    private static Line observation(WatchGroupResponse message) {
        if (!message.hasGroup()) {
            return new Line(Json.of(message), List.of(), "\n");
        }
        Group group = message.getGroup();
        String rest = Json.of(group.toBuilder().clearReplicas().build());
        String replicas = "\"replicas\":[";
        int cut = rest.indexOf(replicas) + replicas.length();
        return new Line(
                "{\"revision\":\"%s\",\"group\":%s".formatted(message.getRevision(), rest.substring(0, cut)),
                group.getReplicasList(), rest.substring(cut) + "}\n");
    }

    private KeyRange range() {
        return KeyRange.newBuilder().setPrefix(name).build();
    }

    private void list(String pageToken) {
        var request = ListValuesRequest.newBuilder().setNamespace(namespace).setRange(range())
                .setPageToken(pageToken).build();
        call(ValueServiceGrpc.getListValuesMethod(), request, page -> {
            String next = page.getNextPageToken();
            long revision = page.getRevision();
            send(snapshot(page));
            return next.isEmpty() ? () -> watch(revision + 1) : () -> list(next);
        });
    }

    private static Line snapshot(ListValuesResponse page) {
        return new Line("{\"snapshot\":{\"values\":[", page.getValuesList(),
                "],\"more\":%s},\"revision\":\"%s\"}\n"
                        .formatted(!page.getNextPageToken().isEmpty(), page.getRevision()));
    }

    private void watch(long from) {
        var request = WatchValuesRequest.newBuilder().setNamespace(namespace).setRange(range())
                .setStartRevision(from).build();
        call(ValueServiceGrpc.getWatchValuesMethod(), request, message -> {
            if (!message.hasCreated() || route == Route.CHANGES) {
                send(line(message));
            }
            return () -> finish(new DefaultLastHttpContent());
        });
    }

    private static Line line(WatchValuesResponse message) {
        return message.hasChanges()
                ? new Line("{\"changes\":{\"events\":[", message.getChanges().getEventsList(),
                        "]},\"revision\":\"%s\"}\n".formatted(message.getRevision()))
                : new Line(Json.of(message), List.of(), "\n");
    }

    /** @param received sends a message, and returns what to do if the call succeeds after it */
    private <Q, R> void call(MethodDescriptor<Q, R> method, Q request, Function<R, Runnable> received) {
        LocalStream<Q, R> next = client.stream(method, new LocalStream.Receiver<>() {
            private Runnable succeeded = channel::close;

            @Override
            public void message(R message) {
                succeeded = received.apply(message);
            }

            @Override
            public void closed(@Nullable StatusRuntimeException error) {
                Runnable step = error == null ? succeeded : () -> fail(HttpErrors.of(error));
                if (isSending) {
                    afterLine = step;
                } else {
                    step.run();
                }
            }

            @Override
            public boolean isReady() {
                return !isSending;
            }
        });
        call = next;
        next.start(request);
    }

    private void fail(HttpReply error) {
        if (hasHead) {
            finish(new DefaultLastHttpContent(Unpooled.wrappedBuffer(error.json().array())));
        } else {
            refuse(error);
        }
    }

    private void send(Line line) {
        if (!hasHead) {
            hasHead = true;
            var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/x-ndjson")
                    .set(HttpHeaderNames.CACHE_CONTROL, "no-store");
            HttpUtil.setTransferEncodingChunked(head, true);
            HttpUtil.setKeepAlive(head, false);
            channel.write(head);
        }
        isSending = true;
        sendFrom(line, 0);
    }

    /** Sends the piece of a line that begins with an item, when there is memory for it. */
    private void sendFrom(Line line, int first) {
        int count = 0;
        int bytes = 0;
        while (first + count < line.items().size() && bytes < PIECE_BYTES) {
            bytes += line.items().get(first + count++).getSerializedSize() / 3 * 4 + ITEM_BYTES;
        }
        int end = first + count;
        memory.clientIsNext(false);
        memory.await(bytes, () -> {
            memory.clientIsNext(true);
            var piece = new DefaultHttpContent(
                    Unpooled.wrappedBuffer(text(line, first, end).getBytes(StandardCharsets.UTF_8)));
            channel.writeAndFlush(piece).addListener(written -> {
                if (written.isSuccess()) {
                    // Later, so that the call is not entered again.
                    channel.eventLoop().execute(() -> sent(line, end));
                } else {
                    channel.close();
                }
            });
        });
    }

    private void inTurn(Runnable work) {
        if (turn == null) {
            turn = client.turn(namespace);
        }
        turn.execute(work);
    }

    private String text(Line line, int first, int end) {
        var text = new StringBuilder(first == 0 ? line.start() : "");
        for (int i = first; i < end; i++) {
            Message item = line.items().get(i);
            text.append(line.before(i))
                    .append(item instanceof GroupReplica ? shared.of(item) : Json.of(item));
        }
        return text.append(end == line.items().size() ? line.end() : "").toString();
    }

    private void sent(Line line, int items) {
        if (!channel.isActive()) {
            return;
        }
        if (items < line.items().size()) {
            // Waits for a turn only within a line. After one, the call must see that its client is ready.
            memory.clientIsNext(false);
            inTurn(() -> sendFrom(line, items));
            return;
        }
        memory.set(0);
        isSending = false;
        Runnable step = afterLine;
        afterLine = null;
        if (call != null) {
            call.ready();
        }
        if (step != null) {
            step.run();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (call != null) {
            call.cancel();
        }
        if (turn != null) {
            turn.leave();
        }
        memory.leave();
    }
}
