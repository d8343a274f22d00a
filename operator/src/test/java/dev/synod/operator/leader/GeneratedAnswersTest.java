package dev.synod.operator.leader;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.operator.model.OddObjects;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Generated answers at the address of an agent. */
final class GeneratedAnswersTest {
    private static final String BODY = "{\"leading\":false,\"podUid\":\"a\",\"state\":\"standby\"}";
    private static final String HEAD = "HTTP/1.1 409 Conflict\r\nConnection: close\r\n\r\n";

    @Test
    void noAnswerFailsTheQuestionOrMakesAStandbyTheLeader() {
        try (Questions questions = new Questions(Thread::startVirtualThread)) {
            for (int seed = 0; seed < 150; seed++) {
                OddObjects odd = new OddObjects(seed);
                String response = seed % 5 == 0 ? odd.text(HEAD) + BODY : HEAD + odd.answer(BODY);
                assertThat(ask(questions, response)).as("seed %d", seed).isNotEqualTo(Answer.LEADING);
            }
            await().atMost(Duration.ofMinutes(1)).until(() -> ask(questions, HEAD + BODY) == Answer.STANDBY);
        }
    }

    private static Answer ask(Questions questions, String response) {
        try (ServerSocket agent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.startVirtualThread(() -> answer(agent, response));
            return questions.ask(new CandidatePod(new CandidatePod.Group("billing", "shared", "", "web"), "a",
                    "a", "1", agent.getInetAddress().getHostAddress(), agent.getLocalPort(), false, "", true,
                    false, Set.of())).join();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static void answer(ServerSocket agent, String response) {
        try (agent; Socket socket = agent.accept()) {
            socket.getOutputStream().write(response.getBytes(UTF_8));
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        } catch (IOException e) {
            // The operator resets the connection of an answer that it refuses.
        }
    }
}
