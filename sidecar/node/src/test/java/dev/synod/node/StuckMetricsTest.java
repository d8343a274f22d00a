package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Stuck work that is reported over HTTP to a member that does not lead. */
final class StuckMetricsTest {
    @TempDir Path folder;

    @AutoClose private final HttpClient http = HttpClient.newHttpClient();

    private JsonObject call(Node member, String method, String body) throws Exception {
        URI uri = URI.create("http://127.0.0.1:%s/v1/%s".formatted(member.ports().ofHttp(), method));
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(uri).POST(BodyPublishers.ofString(body.replace('\'', '"'))).build(),
                BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JsonParser.parseString(response.body()).getAsJsonObject();
    }

    @Test
    void everyMemberShowsItAndTheLeaderCountsItAndRemovesTheReportAfterTheRelease() throws Exception {
        try (var cluster = new Cluster(folder, 3)) {
            int leads = cluster.awaitLeader();
            Node leader = cluster.nodes.get(leads);
            Node other = cluster.nodes.get((leads + 1) % 3);
            JsonObject created = call(other, "SessionService/CreateSession", "{'ttl':'600s'}");
            String session = "'sessionId':" + created.get("sessionId");
            String lock = "{%s,'name':'export','ownerId':'a'}".formatted(session);
            String token = call(other, "LockService/AcquireLock", lock).get("fencingToken").getAsString();

            call(other, "SessionService/ReportStuckWork",
                    "{%s,'fences':[{'kind':'CLAIM_KIND_LOCK','name':'export','fencingToken':'%s'}]}"
                            .formatted(session, token));

            for (Node member : cluster.nodes) {
                assertThat(call(member, "OverviewService/ListStuckWork", "").getAsJsonArray("stuckWork"))
                        .singleElement().asString().as("the number of the session, and not its key")
                        .contains("\"sessionId\":" + created.get("sessionNumber"));
            }
            assertThat(call(other, "OverviewService/GetOverview", "{'prefix':'default/ex'}")
                    .getAsJsonArray("stuckWork")).hasSize(1);
            assertThat(call(other, "OverviewService/GetOverview", "{'prefix':'default/im'}")
                    .getAsJsonArray("stuckWork")).isEmpty();
            JobMetricsTest.metricsWith(leader,
                    "synod_work_stuck{kind=\"lock\",work_name=\"export\",work_namespace=\"default\"} 1.0");

            call(other, "LockService/ReleaseLock", lock);

            await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(MetricsDocumentTest.scrapeNames(leader)).doesNotContain("work_name=\"export\"");
                assertThat(call(other, "ValueService/ListValues", "{'range':{'prefix':'_synod-'}}")
                        .getAsJsonArray("values")).isEmpty();
            });
        }
    }
}
