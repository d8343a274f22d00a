package dev.synod.node.leader;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.synod.node.core.HostPort;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;

/**
 * The command {@code synod-resign PROBE_PORT} of the image, for the {@code preStop} hook of an agent. A
 * kubelet sends SIGTERM to the agent only after the application has ended, but runs this hook at once. It
 * uses only the JDK, so that it starts quickly.
 */
public final class ResignHook {
    private static final int TIMEOUT_MILLIS = 4_000;
    private static final int USAGE = 64;

    private ResignHook() {}

    /** Exits with 0 when the agent has resigned. The kernel passes the name of the script first. */
    public static void main(String[] arguments) {
        System.exit(run(arguments.length == 2 ? arguments[1] : "", System.err));
    }

    /** Asks the agent with this probe port to resign, and returns the exit status. */
    public static int run(String port, PrintStream errors) {
        HostPort agent = HostPort.parse("127.0.0.1:" + port);
        if (agent == null) {
            errors.println("usage: synod-resign PROBE_PORT; lets the agent of this pod resign");
            return USAGE;
        }
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(agent.host(), agent.port()), TIMEOUT_MILLIS);
            // The agent answers after its drain. The grace period of the pod limits this wait.
            socket.getOutputStream().write(
                    "POST /v1/resign HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                            .getBytes(US_ASCII));
            String answer = new String(socket.getInputStream().readAllBytes(), US_ASCII);
            if (answer.startsWith("HTTP/1.1 200 ")) {
                return 0;
            }
            errors.println("synod-resign: " + answer.substring(answer.indexOf("\r\n\r\n") + 1).strip());
        } catch (IOException e) {
            errors.println("synod-resign: the agent at " + agent + " does not answer: " + e.getMessage());
        }
        return 1;
    }
}
