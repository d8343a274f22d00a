package dev.synod.node.front.zookeeper;

import dev.synod.node.front.zookeeper.RandomRequests.Request;
import dev.synod.node.front.zookeeper.RandomSteps.Step;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.WatcherEvent;

/**
 * A server with its clients. All that it sends becomes text: answers and notifications in their order. A
 * client that does nothing reads its notifications at its next step, so no step needs a ping.
 */
final class ComparedServer implements AutoCloseable {
    private static final int NOTIFICATION = -1;
    private static final Request EPHEMERALS =
            new Request(Opcode.GET_EPHEMERALS, new GetEphemeralsRequest("/"));
    private static final Request CLOSE = new Request(Opcode.CLOSE_SESSION, null);

    private final int port;
    private final List<RawClient> clients = new ArrayList<>();
    private final ShownAnswers answers = new ShownAnswers();
    /** The zxid in the answer to each request. */
    private final List<Long> seen = new ArrayList<>(List.of(0L));
    private final List<String> text = new ArrayList<>();
    /** Notifications whose order is not defined. */
    private final List<String> unordered = new ArrayList<>();

    ComparedServer(int port) throws IOException {
        this.port = port;
        for (int i = 0; i < RandomSteps.CLIENTS; i++) {
            clients.add(new RawClient(port));
            answers.client(clients.get(i).session, i);
        }
    }

    /** Sends the requests of a step, if it only has such. */
    void begin(Step step) throws IOException {
        if (step instanceof RandomSteps.Ask ask) {
            RawClient client = clients.get(ask.client());
            for (Request request : ask.requests()) {
                write(client, request);
            }
            client.flush();
        }
    }

    /** The paths of sequential nodes that the last step created. */
    List<String> sequentials() {
        return answers.takeSequentials();
    }

    /** Carries out the rest of a step, and returns what the client received. */
    List<String> end(Step step) throws IOException {
        RawClient client = clients.get(step.client());
        text.clear();
        switch (step) {
            case RandomSteps.Ask ask -> {
                var _ = read(client, ask.requests());
            }
            case RandomSteps.Prove prove -> {
                var packet = new AuthPacket(0, "digest",
                        prove.credentials().getBytes(StandardCharsets.UTF_8));
                var _ = ask(client, new Request(Opcode.AUTH, packet));
            }
            case RandomSteps.Fail fail -> {
                write(client, fail.request());
                client.flush();
                show(readToEnd(client, fail.request()));
                resume(step.client(), client);
            }
            case RandomSteps.Resume resume -> {
                var _ = ask(client, EPHEMERALS);
                if (resume.closes()) {
                    client.close();
                }
                if (resume.errs()) {
                    tryToResume(client, new byte[16]).close();
                }
                resume(step.client(), client);
                if (!resume.closes()) {
                    text.add("the first connection has ended: " + client.isAtEnd());
                    client.close();
                }
            }
            case RandomSteps.End end -> replace(step.client(), client);
        }
        return List.copyOf(text);
    }

    private void write(RawClient client, Request request) throws IOException {
        Record body = switch (request.body()) {
            case SetWatches r -> new SetWatches(zxid(r.getRelativeZxid()), r.getDataWatches(),
                    r.getExistWatches(), r.getChildWatches());
            case SetWatches2 r -> new SetWatches2(zxid(r.getRelativeZxid()), r.getDataWatches(),
                    r.getExistWatches(), r.getChildWatches(), r.getPersistentWatches(),
                    r.getPersistentRecursiveWatches());
            case null, default -> request.body();
        };
        int _ = body == null ? client.write(request.opcode()) : client.write(request.opcode(), body);
    }

    /** What the clients had seen {@code age} requests before. */
    private long zxid(long age) {
        return seen.get(Math.max(0, seen.size() - 1 - (int) age));
    }

    private ShownAnswers.Answer ask(RawClient client, Request request) throws IOException {
        write(client, request);
        client.flush();
        return read(client, List.of(request));
    }

    /** Reads the answers to requests, and returns the last one. */
    private ShownAnswers.Answer read(RawClient client, List<Request> requests) throws IOException {
        List<Object> frames = new ArrayList<>();
        for (Request request : requests) {
            RawClient.Reply reply = client.next();
            while (reply.header().getXid() == NOTIFICATION) {
                frames.add(reply);
                reply = client.next();
            }
            frames.add(answers.read(seen.size(), request, reply));
            seen.add(reply.header().getZxid());
        }
        show(frames);
        return (ShownAnswers.Answer) frames.getLast();
    }

    /** Shows frames when all changes are known that they are about. */
    private void show(List<Object> frames) throws IOException {
        for (Object frame : frames) {
            if (frame instanceof RawClient.Reply notification) {
                show(notification);
            } else {
                settle();
                text.add(answers.show((ShownAnswers.Answer) frame));
            }
        }
        settle();
    }

    private void show(RawClient.Reply notification) throws IOException {
        long zxid = notification.header().getZxid();
        var event = new WatcherEvent();
        event.deserialize(notification.body(), "");
        String shown = answers.show(zxid, event);
        String cause = answers.causeOf(zxid);
        if (cause != null && cause.startsWith(ShownAnswers.END)) {
            if (!unordered.isEmpty() && !unordered.getLast().endsWith(cause)) {
                settle();
            }
            unordered.add(shown);
        } else {
            settle();
            text.add(shown);
        }
    }

    private void settle() {
        unordered.stream().sorted().forEach(text::add);
        unordered.clear();
    }

    /** Reads until the server closes the connection. */
    private List<Object> readToEnd(RawClient client, Request request) throws IOException {
        List<Object> frames = new ArrayList<>();
        try (client) {
            while (true) {
                RawClient.Reply reply = client.next();
                frames.add(reply.header().getXid() == NOTIFICATION
                        ? reply
                        : answers.read(seen.size(), request, reply));
            }
        } catch (EOFException e) {
            return frames;
        }
    }

    private void resume(int number, RawClient before) throws IOException {
        RawClient client = tryToResume(before, before.connected.getPasswd());
        text.add("the session is the same: " + (client.session == before.session));
        clients.set(number, client);
    }

    private RawClient tryToResume(RawClient before, byte[] password) throws IOException {
        var client = new RawClient(port, new ConnectRequest(0, seen.getLast(),
                before.connected.getTimeOut(), before.session, password, false));
        text.add("timeout " + client.connected.getTimeOut());
        return client;
    }

    private void replace(int number, RawClient client) throws IOException {
        boolean owns = ask(client, EPHEMERALS).body() instanceof GetEphemeralsResponse r
                && !r.getEphemerals().isEmpty();
        write(client, CLOSE);
        client.flush();
        List<Object> frames = readToEnd(client, CLOSE);
        if (owns && frames.getLast() instanceof ShownAnswers.Answer last) {
            answers.end(last.zxid(), seen.size());
        }
        show(frames);
        try (RawClient late = tryToResume(client, client.connected.getPasswd())) {
            text.add("there is no session any more: " + (late.session == 0));
        }
        clients.set(number, new RawClient(port));
        answers.client(clients.get(number).session, number);
    }

    @Override
    public void close() throws IOException {
        for (RawClient client : clients) {
            client.close();
        }
    }
}
