package dev.synod.node.front.http;

import com.google.protobuf.Message;
import dev.synod.coordination.v1.Election;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.Group;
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
import dev.synod.node.front.http.LineWriter.Line;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stream of changes as lines of JSON. {@code GET /v1/watch/{prefix}} has the pages of {@code ListValues},
 * and then the messages of {@code WatchValues} from that revision. {@code GET /v1/changes/{prefix}} has only
 * the latter, from a given revision. {@code GET /v1/observe/{election}} has the messages of
 * {@code ObserveElection}, and {@code GET /v1/observe-group/{name}} those of {@code WatchGroup}.
 */
final class HttpWatch {
    private final LocalClient client;
    private final Output output;
    private final String namespace;
    /** The prefix, the election or the group. */
    private final String name;
    private final String startRevision;
    private final @Nullable Route route;
    private @Nullable LocalStream<?, ?> call;
    /** Runs when the current line has been sent. */
    private @Nullable Runnable afterLine;
    private boolean isSending;

    /** The connection of a watch. */
    interface Output {
        /** Sends a line, and then calls {@code sent} in a later task. The next line comes only after that. */
        void send(Line line, Runnable sent);

        /** The watch has ended; {@code error} is null if its call has succeeded. */
        void end(@Nullable HttpReply error);
    }

    HttpWatch(LocalClient client, HttpCall request, Output output) {
        this.client = client;
        this.output = output;
        this.namespace = request.parameter("namespace");
        this.name = request.name(2, request.path().size());
        this.startRevision =
                request.query().containsKey("start_revision") ? request.parameter("start_revision") : "0";
        this.route = Route.of(request);
    }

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
            output.end(HttpErrors.of(400, Status.Code.INVALID_ARGUMENT, "MALFORMED",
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
            return () -> output.end(null);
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
            return () -> output.end(null);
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
            return () -> output.end(null);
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
            private Runnable succeeded = () -> output.end(null);

            @Override
            public void message(R message) {
                succeeded = received.apply(message);
            }

            @Override
            public void closed(@Nullable StatusRuntimeException error) {
                Runnable step = error == null ? succeeded : () -> output.end(HttpErrors.of(error));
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

    private void send(Line line) {
        isSending = true;
        output.send(line, this::sent);
    }

    private void sent() {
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

    void cancel() {
        afterLine = null;
        if (call != null) {
            call.cancel();
            call = null;
        }
    }
}
