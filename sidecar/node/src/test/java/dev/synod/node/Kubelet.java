package dev.synod.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;

/** The requests of a kubelet and of its hooks to an agent. */
final class Kubelet {
    private Kubelet() {}

    /** As the program synod-resign. */
    static boolean resign(AgentNode agent) {
        return probe(agent, "POST /v1/resign");
    }

    static boolean probe(AgentNode agent, String request) {
        try (Socket socket = send(agent.ports().ofProbes(), request)) {
            return answer(socket).startsWith("HTTP/1.1 200");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Socket send(int port, String request) throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) Cluster.PATIENCE.multipliedBy(2).toMillis());
        socket.getOutputStream().write((request + " HTTP/1.1\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
        return socket;
    }

    static String answer(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
}
