package dev.synod.operator.leader;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks in a JVM with the options of the image, because they limit the headers of an answer. */
final class QuestionsTest {
    private static final String BODY = "{\"leading\":true,\"podUid\":\"a\"}";

    @Test
    void largeOrInvalidHeadersCountAsSilence(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("log");
        Process child = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@image/lib/operator.options", "-cp", System.getProperty("java.class.path"),
                Child.class.getName()).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            assertThat(child.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(child.exitValue()).as(Files.readString(log)).isZero();
        } finally {
            child.destroyForcibly();
        }
    }

    static final class Child {
        private Child() {}

        public static void main(String[] arguments) throws IOException {
            try (Questions questions = new Questions(Thread::startVirtualThread)) {
                String length = "Content-Length: " + BODY.length();
                assertThat(ask(questions, "Content-Length: many")).isEqualTo(Answer.SILENT);
                // The first questions of a slow JVM may time out.
                Answer answer;
                do {
                    answer = ask(questions, length);
                } while (answer != Answer.LEADING);
                assertThat(ask(questions, length + "\r\nLarge: " + "x".repeat(20_000)))
                        .isEqualTo(Answer.SILENT);
            }
        }

        private static Answer ask(Questions questions, String headers) throws IOException {
            try (ServerSocket agent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                Thread.startVirtualThread(() -> answer(agent, headers));
                return questions.ask(new CandidatePod(new CandidatePod.Group("billing", "shared", "", "web"),
                        "a",
                        "a", "1", agent.getInetAddress().getHostAddress(), agent.getLocalPort(), false, "",
                        true,
                        false, Set.of())).join();
            }
        }

        private static void answer(ServerSocket agent, String headers) {
            try (Socket socket = agent.accept()) {
                socket.getOutputStream()
                        .write("HTTP/1.1 200 OK\r\n%s\r\n\r\n%s".formatted(headers, BODY).getBytes(UTF_8));
                socket.getInputStream().readAllBytes();
            } catch (IOException e) {
                // The operator resets the connection of an answer that it refuses.
            }
        }
    }
}
