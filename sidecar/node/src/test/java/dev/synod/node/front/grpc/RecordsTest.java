package dev.synod.node.front.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.CommitResponse;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.OperationResult;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.job.JobRecord;
import dev.synod.node.Form;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** A call for all keys neither shows nor deletes the records of groups, jobs and stuck work. */
@ParameterizedClass
@EnumSource(Form.class)
class RecordsTest {
    private static final List<String> RECORDS =
            List.of("_synod-group/orders/replica-1", "_synod-job/report", "_synod-stuck/7");
    /** They are before, between and after the records. */
    private static final List<String> OTHERS = List.of("A", "B", "_synod-home", "a", "b");

    private final ServedCoordinator served;

    RecordsTest(Form form) {
        served = new ServedCoordinator(form);
        RECORDS.forEach(key -> served.store(key, new byte[1]));
        OTHERS.forEach(key -> put(key, 1));
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private void put(String key, int bytes) {
        served.values().putValue(
                PutValueRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(new byte[bytes]))
                        .build());
    }

    private static KeyRange prefix(String prefix) {
        return KeyRange.newBuilder().setPrefix(prefix).build();
    }

    private static List<String> keys(List<KeyValue> values) {
        return values.stream().map(KeyValue::getKey).toList();
    }

    /** Each page with the number of keys from there on. */
    private List<String> pages(String prefix, int size) {
        List<String> pages = new ArrayList<>();
        var request = ListValuesRequest.newBuilder().setRange(prefix(prefix)).setPageSize(size);
        do {
            ListValuesResponse page = served.values().listValues(request.build());
            pages.add(keys(page.getValuesList()) + " of " + page.getCount());
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return pages;
    }

    private int delete(KeyRange range) {
        return served.values().deleteRange(DeleteRangeRequest.newBuilder().setRange(range).build())
                .getDeleted();
    }

    @Test
    void thePagesOfAllKeysAreFullAndHaveNoRecords() {
        assertThat(pages("", 0)).containsExactly(OTHERS + " of 5");
        assertThat(pages("", 2)).containsExactly("[A, B] of 5", "[_synod-home, a] of 3", "[b] of 1");
        assertThat(pages("_", 1)).containsExactly("[_synod-home] of 1");
    }

    @Test
    void aPageOfAllKeysKeepsItsLimitOfBytesAndSkipsNoKey() {
        put("B", 600_000);
        put("_synod-home", 600_000);

        assertThat(pages("", 0)).containsExactly("[A, B] of 5", "[_synod-home, a, b] of 3");
    }

    @Test
    void aDeletionOfAllKeysLeavesTheRecords() {
        assertThat(delete(KeyRange.newBuilder().setBounds(KeyRange.Bounds.newBuilder().setFrom("B")
                .setEnd("_synod-job/s")).build())).isEqualTo(2);
        assertThat(delete(prefix(""))).isEqualTo(3);

        assertThat(pages("_synod-", 0)).containsExactly(RECORDS + " of 3");
    }

    @Test
    void aRecordOfAJobCanBeCopiedButNotReplaced() {
        var copy = PutValueRequest.newBuilder().setKey("_synod-job/copy").setIfModRevision(0)
                .setValue(ByteString.copyFromUtf8(JobRecord.NONE.text()));

        long revision = served.values().putValue(copy.build()).getRevision();

        for (var other : List.of(copy.clone().setIfModRevision(revision), copy.clone().clearIfModRevision(),
                copy.clone().setKey("_synod-job/"), copy.clone().setKey("_synod-job/text").clearValue())) {
            assertThat(Shown.of(() -> served.values().putValue(other.build())).reason())
                    .isEqualTo("NAME_INVALID");
        }
    }

    @Test
    void aTransactionOnAllKeysHasOneResultForEachOperation() {
        var request = CommitRequest.newBuilder();
        request.addComparesBuilder().setKey("A").setExists(false);
        request.addFailureBuilder().getReadBuilder().setLimit(3);
        request.addFailureBuilder().getDeleteBuilder().setRange(prefix(""));
        request.addFailureBuilder().getReadBuilder().setRange(prefix("_synod-"));

        CommitResponse response = served.values().commit(request.build());

        assertThat(response.getResultsList()).hasSize(3);
        OperationResult.Found first = response.getResults(0).getFound();
        assertThat(keys(first.getValuesList())).isEqualTo(OTHERS.subList(0, 3));
        assertThat(first.getCount()).isEqualTo(5);
        assertThat(first.getMore()).isTrue();
        assertThat(response.getResults(1).getDeleted().getCount()).isEqualTo(5);
        assertThat(keys(response.getResults(2).getFound().getValuesList())).isEqualTo(RECORDS);
    }

    @Test
    void aWatchOfAllKeysReportsNoRecordsFromTheHistoryOrLater() {
        var watch = new Received<WatchValuesResponse>();
        ValueServiceGrpc.newStub(served.channel)
                .watchValues(WatchValuesRequest.newBuilder().setStartRevision(1).build(), watch);
        assertThat(watch.next().getCreated().getClusterId()).isNotEmpty();
        assertThat(nextChanges(watch)).isEqualTo(OTHERS);

        RECORDS.forEach(key -> served.store(key, new byte[2]));
        put("last", 1);

        assertThat(nextChanges(watch)).containsExactly("last");
    }

    private static List<String> nextChanges(Received<WatchValuesResponse> watch) {
        WatchValuesResponse message = watch.next();
        while (!message.hasChanges()) {
            message = watch.next();
        }
        return message.getChanges().getEventsList().stream().map(event -> event.getPut().getKey()).toList();
    }
}
