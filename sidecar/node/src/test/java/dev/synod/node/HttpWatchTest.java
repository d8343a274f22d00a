package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.JsonFormat;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.CompactHistoryRequest;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.Election;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The streams {@code /v1/watch}, {@code /v1/changes} and {@code /v1/observe} of the HTTP API. */
@Tag("whole")
@Timeout(180)
final class HttpWatchTest {
    @TempDir Path folder;

    private static HttpURLConnection get(WholeMember sidecar, String path) throws IOException {
        return (HttpURLConnection) URI.create("http://127.0.0.1:" + sidecar.ports().ofHttp() + path).toURL()
                .openConnection();
    }

    private static long put(WholeMember sidecar, String key, int bytes) {
        return ValueServiceGrpc.newBlockingStub(sidecar.channel).putValue(PutValueRequest.newBuilder()
                .setNamespace("n").setKey(key).setValue(ByteString.copyFrom(new byte[bytes])).build())
                .getRevision();
    }

    private static JsonObject next(BufferedReader in) throws IOException {
        JsonObject line = JsonParser.parseString(in.readLine()).getAsJsonObject();
        return line.has("bookmark") ? next(in) : line;
    }

    private static List<JsonElement> events(JsonObject line) {
        return line.getAsJsonObject("changes").getAsJsonArray("events").asList();
    }

    /** An agent reads at any speed, so behind it a slow client may have to resume again. */
    @Test
    void aMemberSendsALongHistoryAsFastAsItsClientReads() throws Exception {
        try (var sidecar = new WholeMember(folder)) {
            var values = ValueServiceGrpc.newBlockingStub(sidecar.channel);
            var commit = CommitRequest.newBuilder();
            IntStream.range(0, 100).forEach(i -> commit.addSuccessBuilder().getPutBuilder().setKey("k" + i));
            long first = values.commit(commit.build()).getRevision();
            IntStream.range(1, 50).forEach(_ -> values.commit(commit.build()));

            try (var in = new BufferedReader(new InputStreamReader(
                    get(sidecar, "/v1/changes/k?start_revision=" + first).getInputStream(),
                    StandardCharsets.UTF_8))) {
                assertThat(next(in).has("created")).isTrue();
                int count = 0;
                while (count < 5_000) {
                    count += events(next(in)).size();
                }
                assertThat(count).isEqualTo(5_000);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void sendsTheSnapshotInPagesAndThenEachChange(Form form) throws Exception {
        try (var sidecar = new WholeMember(form, folder, Map.of())) {
            put(sidecar, "other", 1);
            long revision = 0;
            for (int i = 0; i < 4; i++) {
                revision = put(sidecar, "a/" + i, 600_000);
            }
            HttpURLConnection watch = get(sidecar, "/v1/watch/a/?namespace=n");
            BufferedReader in = lines(watch);
            long change = put(sidecar, "a/new", 1);

            List<String> keys = new ArrayList<>();
            int pages = 0;
            for (boolean more = true; more; pages++) {
                JsonObject line = next(in);
                assertThat(line.get("revision").getAsLong()).isEqualTo(revision);
                line.getAsJsonObject("snapshot").getAsJsonArray("values")
                        .forEach(value -> keys.add(value.getAsJsonObject().get("key").getAsString()));
                more = line.getAsJsonObject("snapshot").get("more").getAsBoolean();
            }
            assertThat(pages).isGreaterThan(1);
            assertThat(keys).containsExactly("a/0", "a/1", "a/2", "a/3");
            JsonObject changed = next(in);
            assertThat(changed.get("revision").getAsLong()).isEqualTo(change);
            assertThat(events(changed).toString()).contains("\"key\":\"a/new\",\"value\":\"AA==\"");

            ValueServiceGrpc.newBlockingStub(sidecar.channel).deleteRange(DeleteRangeRequest.newBuilder()
                    .setNamespace("n").setRange(KeyRange.newBuilder().setPrefix("")).build());
            assertThat(events(next(in))).hasSize(5)
                    .allMatch(event -> event.getAsJsonObject().has("deletion"));

            assertThat(get(sidecar, "/v1/watch/a:b").getResponseCode()).isEqualTo(400);
            assertThat(get(sidecar, "/v1/hold").getResponseCode()).isEqualTo(400);
            watch.disconnect();
        }
    }

    @ParameterizedTest
    @EnumSource
    void sendsTheChangesFromARevisionUnlessTheirHistoryIsGone(Form form) throws Exception {
        try (var sidecar = new WholeMember(form, folder, Map.of())) {
            long first = put(sidecar, "a/1", 1);
            long second = put(sidecar, "a/2", 1);
            String path = "/v1/changes/a/?namespace=n&start_revision=";
            HttpURLConnection watch = get(sidecar, path + second);
            BufferedReader in = lines(watch);
            assertThat(next(in).keySet()).contains("created");
            assertThat(events(next(in))).singleElement().asString().contains("a/2");
            watch.disconnect();

            ValueServiceGrpc.newBlockingStub(sidecar.channel).compactHistory(
                    CompactHistoryRequest.newBuilder().setKeepFromRevision(put(sidecar, "a/1", 2)).build());
            assertThat(lines(get(sidecar, path + first)).lines()).last().asString()
                    .contains("REVISION_COMPACTED");
            assertThat(get(sidecar, path).getResponseCode()).isEqualTo(400);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aWatchThatIsNotReadEndsAndDelaysNoOther(Form form) throws Exception {
        try (var sidecar = new WholeMember(form, folder, Map.of());
                BufferedReader stalled = lines(get(sidecar, "/v1/watch/a?namespace=n"));
                BufferedReader other = lines(get(sidecar, "/v1/watch/a?namespace=n"))) {
            next(stalled);
            next(other);
            for (int i = 0; i < 24; i++) {
                long revision = put(sidecar, "a", 500_000);
                assertThat(next(other).get("revision").getAsLong()).isEqualTo(revision);
            }

            JsonObject line = next(stalled);
            while (line.has("changes")) {
                line = next(stalled);
            }
            assertThat(line.toString()).contains("SLOW_CONSUMER");
        }
    }

    @ParameterizedTest
    @EnumSource
    void sendsTheStateOfAnElectionAndThenItsEvents(Form form) throws Exception {
        try (var sidecar = new WholeMember(form, folder, Map.of());
                HoldLines client = new HoldLines(sidecar.ports().ofHttp()).open("web")) {
            for (int count = 0; count < 4; count++) {
                HttpURLConnection observer = get(sidecar, "/v1/observe/a/b");
                BufferedReader in = lines(observer);
                Election state = observation(in).getState();
                assertThat(state.getName()).isEqualTo("a/b");
                assertThat(state.hasLeader()).isEqualTo(count > 0);
                assertThat(state.getCandidatesList()).hasSize(Math.max(0, count - 1));

                client.hold(count + 1, "'election':'a/b'");
                assertThat(observation(in).getEventsList().getLast().hasElected()).isEqualTo(count == 0);
                observer.disconnect();
            }
            assertThat(get(sidecar, "/v1/observe/a:b").getResponseCode()).isEqualTo(400);
        }
    }

    private static ObserveElectionResponse observation(BufferedReader in) throws IOException {
        var message = ObserveElectionResponse.newBuilder();
        JsonFormat.parser().merge(in.readLine(), message);
        return message.hasState() || message.getEventsCount() > 0 ? message.build() : observation(in);
    }

    private static BufferedReader lines(HttpURLConnection watch) throws IOException {
        watch.setReadTimeout((int) Cluster.PATIENCE.toMillis());
        return new BufferedReader(new InputStreamReader(watch.getInputStream(), StandardCharsets.UTF_8));
    }
}
