package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import dev.synod.coordination.v1.ControlJobRequest;
import dev.synod.coordination.v1.JobAction;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.ListJobsRequest;
import dev.synod.node.settings.Setting;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A trigger for a past time passes through an agent to the handler of an HTTP job. */
@Tag("whole")
@Timeout(180)
final class PastTimeJobTest {
    @TempDir Path folder;

    @Test
    void theHandlerGetsThePastTime() throws Exception {
        var runs = new LinkedBlockingQueue<Headers>();
        var application = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        application.createContext("/run", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
            runs.add(exchange.getRequestHeaders());
        });
        application.start();
        try (var member = new WholeMember(folder);
                AgentNode agent = member.agent(Map.of(Setting.LISTEN_HTTP, "127.0.0.1:0", Setting.JOBS,
                        "report schedule=@yearly path=/run port=" + application.getAddress().getPort()))) {
            var jobs = JobServiceGrpc.newBlockingStub(member.channel);
            await().atMost(Cluster.PATIENCE)
                    .until(() -> jobs.listJobs(ListJobsRequest.getDefaultInstance()).getJobsCount() == 1);

            assertThatThrownBy(() -> jobs.controlJob(ControlJobRequest.newBuilder().setName("report")
                    .setAction(JobAction.JOB_ACTION_TRIGGER_FOR).build()))
                    .hasMessageContaining("must be set");
            assertThat(control(agent, "TRIGGER", "2020-01-01T00:00:00Z")).contains("no other action");
            assertThat(control(agent, "TRIGGER_FOR", "2020-01-01T00:00:00.5Z")).contains("whole seconds");
            assertThat(control(agent, "TRIGGER_FOR", "2020-01-01T00:00:00Z")).contains("triggerId");

            Headers run = runs.take();
            assertThat(run.getFirst("Synod-Planned-Time")).isEqualTo("2020-01-01T00:00:00Z");
            assertThat(run.getFirst("Synod-Triggered")).isEqualTo("true");
        } finally {
            application.stop(0);
        }
    }

    private static String control(AgentNode agent, String action, String planned) throws Exception {
        var uri = URI.create("http://127.0.0.1:%s/v1/JobService/ControlJob"
                .formatted(agent.ports().port(Setting.LISTEN_HTTP)));
        String body = """
                {"name": "report", "action": "JOB_ACTION_%s", "planned": "%s"}""".formatted(action, planned);
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return client.send(
                    HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body)).build(),
                    HttpResponse.BodyHandlers.ofString()).body();
        }
    }
}
