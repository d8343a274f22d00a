package dev.synod.bench.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.stream.DoubleStream;

/** A plain-text request to a port on loopback. The answer ends when the connection is closed. */
record Question(int port, String text) {
    private static final int TIMEOUT_MILLIS = 30_000;

    /** Uses HTTP/1.0, so that the body is not sent in chunks. */
    static Question http(int port, String path) {
        return new Question(port, "GET " + path + " HTTP/1.0\r\nHost: localhost\r\n\r\n");
    }

    /** The whole answer; empty if there is none. */
    String answer() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
            InputStream in = socket.getInputStream();
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return ""; // it is starting, or has ended
        }
    }

    /** The number after this name at the beginning of a line. */
    double number(String name) throws IOException {
        return numberIn(answer(), name);
    }

    /** The values of the lines of metrics that begin with this text. */
    static DoubleStream series(String answer, String beginning) {
        return answer.lines().filter(line -> line.startsWith(beginning))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)));
    }

    static double numberIn(String answer, String name) throws IOException {
        for (String line : answer.lines().toList()) {
            if (line.startsWith(name) && line.length() > name.length()
                    && Character.isWhitespace(line.charAt(name.length()))) {
                return Double.parseDouble(line.substring(name.length()).strip());
            }
        }
        throw new IOException("a member does not report its " + name);
    }
}
