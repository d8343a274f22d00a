package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.util.JsonFormat;
import dev.synod.api.ClientSockets;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** A client of {@code Hold} on the HTTP port. It pings only when the test does. */
final class HoldLines implements AutoCloseable {
    final Socket socket;
    /** The first line of the response to the upgrade. */
    final String status;
    private final BufferedReader in;
    private String sessionId = "";
    private String secret = "";

    /** Asks for the upgrade, with further lines of headers. */
    HoldLines(int port, String... headers) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) Cluster.PATIENCE.toMillis());
        socket.setTcpNoDelay(true);
        in = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        var request = new StringBuilder("GET /v1/hold HTTP/1.1\r\nHost: localhost\r\n");
        for (String header : headers) {
            request.append(header).append("\r\n");
        }
        send(request + "Connection: Upgrade\r\nUpgrade: synod-hold\r\n\r");
        status = in.readLine();
        while (!in.readLine().isEmpty()) {
            // the other headers
        }
    }

    /** Opens a session that outlasts the test, on a direct connection. */
    HoldLines open(String identity) throws IOException {
        return open(identity, "3600s", true);
    }

    /** @param direct false names another socket, as a client behind a proxy does */
    HoldLines open(String identity, String ttl, boolean direct) throws IOException {
        var own = Objects.requireNonNull(ClientSockets.of(socket.getLocalSocketAddress(), null));
        send("{'open':{'identity':'%s','ttl':'%s','socket':%s}}".formatted(identity, ttl, JsonFormat.printer()
                .omittingInsignificantWhitespace().print(direct ? own : own.toBuilder().setPort(1))));
        JsonObject opened = next("opened");
        sessionId = opened.get("sessionId").getAsString();
        secret = opened.get("secret").getAsString();
        return this;
    }

    /** Asks for the session of another stream. */
    HoldLines resume(HoldLines ended) throws IOException {
        send("{'open':{'resume':{'sessionId':'%s','secret':'%s'}}}".formatted(ended.sessionId, ended.secret));
        return this;
    }

    /** Sends a line, with double quotes for single ones. */
    void send(String line) throws IOException {
        socket.getOutputStream().write((line.replace('\'', '"') + "\n").getBytes(StandardCharsets.UTF_8));
    }

    JsonObject next() throws IOException {
        return JsonParser.parseString(Objects.requireNonNull(in.readLine(), "the stream has ended"))
                .getAsJsonObject();
    }

    /** The content of the next line, which must be of this kind. */
    JsonObject next(String kind) throws IOException {
        JsonObject line = next();
        assertThat(line.keySet()).as(line.toString()).containsExactly(kind);
        return line.getAsJsonObject(kind);
    }

    /** Returns the seconds that the pong guarantees. No other line may come before it. */
    double ping() throws IOException {
        send("{'ping':{'sequence':1}}");
        return Double.parseDouble(next("pong").get("guaranteedFor").getAsString().replace("s", ""));
    }

    void hold(int id, String fields) throws IOException {
        send("{'hold':{'id':" + id + "," + fields + "}}");
    }

    void drop(int id) throws IOException {
        send("{'drop':{'id':" + id + "}}");
    }

    /** Returns the fencing token. */
    long granted(int id) throws IOException {
        JsonObject granted = next("granted");
        assertThat(granted.get("id").getAsInt()).isEqualTo(id);
        return granted.get("fencingToken").getAsLong();
    }

    /** Returns the reason and the message. */
    String ended(int id) throws IOException {
        JsonObject ended = next("ended");
        assertThat(ended.get("id").getAsInt()).isEqualTo(id);
        return said(ended);
    }

    /** Returns the reason and the message of the last line. */
    String error() throws IOException {
        return said(next("error"));
    }

    private static String said(JsonObject problem) {
        return problem.get("reason").getAsString() + ": " + problem.get("message").getAsString();
    }

    /** Calls {@code CloseSession} at the HTTP port of any sidecar, and returns whether it was still open. */
    boolean closeSessionAt(int port, String token) throws IOException {
        URLConnection call = URI.create("http://127.0.0.1:" + port + "/v1/SessionService/CloseSession")
                .toURL().openConnection();
        if (!token.isEmpty()) {
            call.setRequestProperty("Authorization", "Bearer " + token);
        }
        call.setDoOutput(true);
        call.getOutputStream()
                .write("{\"sessionId\":\"%s\"}".formatted(sessionId).getBytes(StandardCharsets.UTF_8));
        try (var body = new InputStreamReader(call.getInputStream(), StandardCharsets.UTF_8)) {
            return JsonParser.parseReader(body).getAsJsonObject().get("closed").getAsBoolean();
        }
    }

    boolean hasEnded() throws IOException {
        return in.readLine() == null;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
