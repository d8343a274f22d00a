package dev.synod.e2e.scenario;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.function.Predicate;

/** A running {@code kubectl synod ui}, which is asked for its data as the page does. */
final class LivePage implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient http = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY)
            .version(HttpClient.Version.HTTP_1_1).build();
    private final Process command;
    private final String address;
    private JsonNode answer = json.nullNode();

    LivePage(Terminal terminal) throws IOException {
        command = terminal.start("exec kubectl synod ui");
        String printed = command.inputReader().readLine();
        if (printed == null) {
            throw new IOException("kubectl synod ui has ended without an address");
        }
        address = printed;
    }

    /** Waits until a view has an overview that a quorum has confirmed, and that meets a condition. */
    JsonNode await(String view, String what, Predicate<JsonNode> condition) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + "overview.json?" + view))
                .timeout(PATIENCE).build();
        Waiting.until("the live page to show " + what, PATIENCE, () -> {
            answer = json.readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
            return answer.at("/overview/confirmed").asBoolean() && condition.test(answer.path("overview"));
        }, () -> answer.path("problem").asText() + answer.at("/overview/members"));
        return answer.path("overview");
    }

    /** The pod of the member that has provided an overview. */
    static String answering(JsonNode overview) {
        return overview.path("members").valueStream().filter(member -> member.path("answering").asBoolean())
                .map(member -> member.path("address").asText().replaceFirst("[.:].*", "")).findAny()
                .orElseThrow();
    }

    @Override
    public void close() {
        command.descendants().forEach(ProcessHandle::destroy);
        command.destroy();
        http.close();
    }
}
