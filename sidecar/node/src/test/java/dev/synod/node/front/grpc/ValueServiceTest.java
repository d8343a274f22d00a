package dev.synod.node.front.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.CheckValuesRequest;
import dev.synod.coordination.v1.CheckValuesResponse;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.CommitResponse;
import dev.synod.coordination.v1.CompactHistoryRequest;
import dev.synod.coordination.v1.Compare;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.Operation;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.Relation;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.member.Failure;
import dev.synod.node.Form;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@ParameterizedClass
@EnumSource(Form.class)
class ValueServiceTest {
    private final ServedCoordinator served;

    ValueServiceTest(Form form) {
        served = new ServedCoordinator(form);
    }

    @AfterEach
    void close() throws InterruptedException {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private static PutValueRequest.Builder putting(String key, String value) {
        return PutValueRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8(value));
    }

    private long put(String key, String value) {
        return served.values().putValue(putting(key, value).build()).getRevision();
    }

    private GetValueResponse get(String key) {
        return served.values().getValue(GetValueRequest.newBuilder().setKey(key).build());
    }

    private Received<WatchValuesResponse> watch(WatchValuesRequest request) {
        var received = new Received<WatchValuesResponse>();
        ValueServiceGrpc.newStub(served.channel).watchValues(request, received);
        return received;
    }

    private static KeyRange prefix(String prefix) {
        return KeyRange.newBuilder().setPrefix(prefix).build();
    }

    @Test
    void aCheckSaysWhetherAPrefixHasChangedAndIgnoresRecords() {
        long since = put("a/1", "");
        served.store("_synod-stuck/x", new byte[0]);
        long record = since + 1;
        var request = CheckValuesRequest.newBuilder()
                .addCompares(Compare.newBuilder().setKey("").setPrefixUnchangedSince(since)).build();

        assertThat(served.values().checkValues(request))
                .isEqualTo(CheckValuesResponse.newBuilder().setSucceeded(true).setRevision(record).build());
        put("b", "");
        assertThat(served.values().checkValues(request).getSucceeded()).isFalse();
    }

    @Test
    void aValueThatWasPutIsReadWithItsRevisions() {
        long revision = put("colour", "red");
        long again = put("colour", "blue");

        GetValueResponse response = get("colour");

        assertThat(response.getFound()).isTrue();
        KeyValue value = response.getValue();
        assertThat(value.getKey()).isEqualTo("colour");
        assertThat(value.getValue().toStringUtf8()).isEqualTo("blue");
        assertThat(value.getCreateRevision()).isEqualTo(revision);
        assertThat(value.getModRevision()).isEqualTo(again);
        assertThat(value.getVersion()).isEqualTo(2);
    }

    @Test
    void aValueIsReadAsItWasAtARevision() {
        long revision = put("colour", "red");
        put("colour", "blue");

        GetValueResponse response = served.values().getValue(
                GetValueRequest.newBuilder().setKey("colour").setAtRevision(revision).build());

        assertThat(response.getValue().getValue().toStringUtf8()).isEqualTo("red");
    }

    @Test
    void readingAMissingValueIsNotAnError() {
        assertThat(get("colour").getFound()).isFalse();
    }

    @Test
    void aValueOfAnotherNamespaceIsAnotherValue() {
        put("colour", "red");

        assertThat(served.values().getValue(GetValueRequest.newBuilder().setNamespace("n").setKey("colour")
                .build()).getFound()).isFalse();
    }

    @Test
    void aFutureRevisionIsRefusedWithTheCurrentOne() {
        long revision = put("colour", "red");

        Shown shown = Shown.of(() -> served.values().getValue(
                GetValueRequest.newBuilder().setKey("colour").setAtRevision(revision + 5).build()));

        assertThat(shown.code()).isEqualTo(Status.Code.OUT_OF_RANGE);
        assertThat(shown.reason()).isEqualTo("REVISION_FUTURE");
        assertThat(shown.metadata()).containsEntry("current", Long.toString(revision));
    }

    @Test
    void aCompactedRevisionIsRefusedWithTheLowestAvailableOne() {
        long old = put("colour", "red");
        long revision = put("colour", "blue");
        served.values().compactHistory(
                CompactHistoryRequest.newBuilder().setKeepFromRevision(revision).build());

        Shown shown = Shown.of(() -> served.values().getValue(
                GetValueRequest.newBuilder().setKey("colour").setAtRevision(old).build()));

        assertThat(shown.reason()).isEqualTo("REVISION_COMPACTED");
        assertThat(shown.metadata()).containsEntry("current", Long.toString(revision));
    }

    @Test
    void aFailedConditionalPutReportsTheActualRevision() {
        long revision = put("colour", "red");

        Shown shown = Shown.of(() -> served.values().putValue(
                putting("colour", "blue").setIfModRevision(revision - 1).build()));
        served.values().putValue(putting("colour", "green").setIfModRevision(revision).build());

        assertThat(shown.code()).isEqualTo(Status.Code.ABORTED);
        assertThat(shown.reason()).isEqualTo("REVISION_MISMATCH");
        assertThat(shown.metadata()).containsEntry("current", Long.toString(revision));
        assertThat(get("colour").getValue().getValue().toStringUtf8()).isEqualTo("green");
    }

    @Test
    void aPutMayAskThatTheKeyIsNotThere() {
        served.values().putValue(putting("colour", "red").setIfModRevision(0).build());

        Shown shown = Shown.of(() -> served.values().putValue(
                putting("colour", "blue").setIfModRevision(0).build()));

        assertThat(shown.reason()).isEqualTo("REVISION_MISMATCH");
    }

    @Test
    void aPutWithAStaleTokenDoesNothing() {
        Shown shown = Shown.of(() -> served.values().putValue(putting("colour", "red")
                .addFences(Fence.newBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName("orders")
                        .setFencingToken(1))
                .build()));

        assertThat(shown.code()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(shown.reason()).isEqualTo("FENCING_TOKEN_STALE");
        assertThat(get("colour").getFound()).isFalse();
    }

    @Test
    void aKeyBoundToASessionDiesWithIt() {
        AttachedSession session = served.session("a");
        served.values().putValue(putting("here", "I am").setBoundSessionId(session.id()).build());
        assertThat(get("here").getValue().getBoundSessionId()).isEqualTo(session.id());

        served.coordinator.expire(session.id());

        assertThat(get("here").getFound()).isFalse();
    }

    @Test
    void aRequestIdWithoutASessionIsRefused() {
        Shown shown = Shown.of(() -> served.values().putValue(
                putting("colour", "red").setRequest(Request.newBuilder().setRequestId(1)).build()));

        assertThat(shown.fields()).containsExactly("request");
    }

    @Test
    void aDeletedKeyIsGoneAndASecondDeleteSaysThatItWasNotThere() {
        put("colour", "red");
        var delete = DeleteValueRequest.newBuilder().setKey("colour").build();

        assertThat(served.values().deleteValue(delete).getDeleted()).isTrue();
        assertThat(served.values().deleteValue(delete).getDeleted()).isFalse();
    }

    @Test
    void aRangeIsDeletedAndCounted() {
        put("a/1", "x");
        put("a/2", "x");
        put("b/1", "x");

        assertThat(served.values().deleteRange(DeleteRangeRequest.newBuilder().setRange(prefix("a/")).build())
                .getDeleted()).isEqualTo(2);
        assertThat(get("b/1").getFound()).isTrue();
    }

    @Test
    void anEmptyPrefixDeletesTheNamespaceAndNoOther() {
        put("a", "x");
        served.values().putValue(putting("a", "x").setNamespace("n").build());

        served.values().deleteRange(DeleteRangeRequest.newBuilder().setRange(prefix("")).build());

        assertThat(get("a").getFound()).isFalse();
        assertThat(served.values().getValue(
                GetValueRequest.newBuilder().setNamespace("n").setKey("a").build()).getFound()).isTrue();
    }

    @Test
    void aDeleteWithoutARangeIsRefused() {
        Shown shown = Shown.of(() -> served.values().deleteRange(DeleteRangeRequest.getDefaultInstance()));

        assertThat(shown.fields()).containsExactly("range");
    }

    @Test
    void aValueThatIsTooLargeIsRefusedWithItsSize() {
        Shown shown = Shown.of(() -> served.values().putValue(PutValueRequest.newBuilder().setKey("a")
                .setValue(ByteString.copyFrom(new byte[(1 << 20) + 1])).build()));

        assertThat(shown.code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(shown.reason()).isEqualTo("VALUE_TOO_LARGE");
        assertThat(shown.text()).contains("1048577").contains("1048576");
    }

    @Test
    void theLargestValuePasses() {
        served.values().putValue(PutValueRequest.newBuilder().setKey("a")
                .setValue(ByteString.copyFrom(new byte[1 << 20])).build());

        assertThat(get("a").getValue().getValue().size()).isEqualTo(1 << 20);
    }

    @Test
    void valuesAreListedPageByPageAtOneRevision() {
        for (String key : new String[] {"a", "b", "c"}) {
            put(key, key);
        }
        var request = ListValuesRequest.newBuilder().setRange(prefix("")).setPageSize(2);

        ListValuesResponse first = served.values().listValues(request.build());
        put("c", "changed");
        ListValuesResponse second = served.values().listValues(
                request.setPageToken(first.getNextPageToken()).build());

        assertThat(first.getValuesList()).extracting(KeyValue::getKey).containsExactly("a", "b");
        assertThat(first.getCount()).isEqualTo(3);
        assertThat(second.getValuesList()).singleElement()
                .satisfies(v -> assertThat(v.getValue().toStringUtf8()).isEqualTo("c"));
        assertThat(second.getRevision()).isEqualTo(first.getRevision());
        assertThat(second.getNextPageToken()).isEmpty();
    }

    @Test
    void valuesAreListedBetweenBoundsWithoutTheirBytes() {
        for (String key : new String[] {"a", "b", "c"}) {
            put(key, key);
        }

        ListValuesResponse page = served.values().listValues(ListValuesRequest.newBuilder()
                .setRange(KeyRange.newBuilder().setBounds(
                        KeyRange.Bounds.newBuilder().setFrom("b").setEnd("c\0")))
                .setKeysOnly(true).build());

        assertThat(page.getValuesList()).extracting(KeyValue::getKey).containsExactly("b", "c");
        assertThat(page.getValues(0).getValue().isEmpty()).isTrue();
    }

    @Test
    void aCommitTakesOneBranchAndReturnsTheResultOfEachOperation() {
        long revision = put("colour", "red");
        var request = CommitRequest.newBuilder()
                .addCompares(Compare.newBuilder().setKey("colour").setRelation(Relation.RELATION_EQUAL)
                        .setModRevision(revision))
                .addSuccess(Operation.newBuilder().setPut(Operation.Put.newBuilder().setKey("colour")
                        .setValue(ByteString.copyFromUtf8("blue"))))
                .addSuccess(Operation.newBuilder().setRead(Operation.Read.newBuilder().setRange(prefix(""))))
                .addFailure(Operation.newBuilder().setDelete(
                        Operation.Delete.newBuilder().setRange(prefix("col"))))
                .build();

        CommitResponse done = served.values().commit(request);
        CommitResponse undone = served.values().commit(request);

        assertThat(done.getSucceeded()).isTrue();
        assertThat(done.getResults(0).hasStored()).isTrue();
        assertThat(done.getResults(1).getFound().getValues(0).getValue().toStringUtf8()).isEqualTo("blue");
        assertThat(undone.getSucceeded()).isFalse();
        assertThat(undone.getResults(0).getDeleted().getCount()).isEqualTo(1);
    }

    @Test
    void aCommitThatPutsAKeyTwiceIsRefused() {
        var put = Operation.newBuilder().setPut(Operation.Put.newBuilder().setKey("a"));

        Shown shown = Shown.of(() -> served.values().commit(
                CommitRequest.newBuilder().addSuccess(put).addSuccess(put).build()));

        assertThat(shown.code()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(shown.reason()).isEqualTo("DUPLICATE_KEY");
    }

    @Test
    void theWrongPartsOfACommitAreNamed() {
        Shown shown = Shown.of(() -> served.values().commit(CommitRequest.newBuilder()
                .addCompares(Compare.newBuilder().setKey("a"))
                .addCompares(Compare.newBuilder().setKey("a b").setVersion(-1))
                .addSuccess(Operation.getDefaultInstance())
                .addSuccess(Operation.newBuilder().setDelete(Operation.Delete.getDefaultInstance()))
                .build()));

        assertThat(shown.fields()).containsExactly("compares[0]", "compares[1].key", "compares[1].version",
                "success[0]", "success[1].delete.range");
    }

    @Test
    void moreOperationsThanAllowedAreRefusedAtOnce() {
        var request = CommitRequest.newBuilder();
        for (int i = 0; i < 129; i++) {
            request.addSuccess(Operation.getDefaultInstance());
        }

        Shown shown = Shown.of(() -> served.values().commit(request.build()));

        assertThat(shown.fields()).containsExactly("success");
        assertThat(shown.text()).contains("129").contains("128");
    }

    @Test
    void aFullStateIsReportedWithItsLimit() {
        ByteString large = ByteString.copyFrom(new byte[1 << 20]);
        for (int i = 0; i < 15; i++) {
            served.values().putValue(PutValueRequest.newBuilder().setKey("k" + i).setValue(large).build());
        }

        Shown shown = Shown.of(() -> served.values().putValue(
                PutValueRequest.newBuilder().setKey("more").setValue(large).build()));

        assertThat(shown.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(shown.reason()).isEqualTo("STATE_QUOTA");
        assertThat(shown.metadata()).containsEntry("current", Integer.toString(16 << 20));
    }

    @Test
    void aWatchWithoutARevisionReportsNewChanges() {
        put("before", "x");
        var watch = watch(WatchValuesRequest.newBuilder().setRange(prefix("")).build());
        assertThat(watch.next().hasCreated()).isTrue();

        long revision = put("colour", "red");
        served.values().deleteValue(DeleteValueRequest.newBuilder().setKey("colour").build());

        WatchValuesResponse change = watch.next();
        assertThat(change.getRevision()).isEqualTo(revision);
        assertThat(change.getChanges().getEvents(0).getPut().getKey()).isEqualTo("colour");
        assertThat(watch.next().getChanges().getEvents(0).getDeletion().getKey()).isEqualTo("colour");
    }

    @Test
    void aWatchResumesAtARevisionAndMissesNothing() {
        long first = put("a", "1");
        long second = put("a", "2");

        var watch =
                watch(WatchValuesRequest.newBuilder().setRange(prefix("a")).setStartRevision(first).build());

        assertThat(watch.next().getRevision()).isEqualTo(first - 1);
        assertThat(watch.next().getChanges().getEventsList())
                .extracting(e -> e.getPut().getModRevision()).containsExactly(first, second);
    }

    @Test
    void aWatchOfCompactedHistoryEndsWithTheLowestAvailableRevision() {
        long first = put("a", "1");
        long second = put("a", "2");
        served.values().compactHistory(
                CompactHistoryRequest.newBuilder().setKeepFromRevision(second).build());

        var watch =
                watch(WatchValuesRequest.newBuilder().setRange(prefix("a")).setStartRevision(first).build());

        watch.next();
        Shown shown = Shown.of(watch.error());
        assertThat(shown.code()).isEqualTo(Status.Code.OUT_OF_RANGE);
        assertThat(shown.reason()).isEqualTo("REVISION_COMPACTED");
        assertThat(shown.metadata()).containsEntry("current", Long.toString(second));
    }

    @Test
    void aWatchGetsFewerBookmarksIfItsClientAsksForThatUnlessManyRevisionsPassed() {
        var watch = watch(WatchValuesRequest.newBuilder().setRange(prefix("a"))
                .setBookmarkInterval(Durations.fromHours(1)).build());
        assertThat(watch.next().hasCreated()).isTrue();

        served.coordinator.bookmark();
        put("a", "1");
        assertThat(watch.next().hasChanges()).isTrue();

        served.coordinator.change("default/b", 1_000);
        long last = put("b", "1");
        served.coordinator.bookmark();
        WatchValuesResponse bookmark = watch.next();
        assertThat(bookmark.hasBookmark()).isTrue();
        assertThat(bookmark.getRevision()).isEqualTo(last);
    }

    @Test
    void aWatchFromARevisionGetsItsFirstBookmarkWithoutDelay() {
        var watch = watch(WatchValuesRequest.newBuilder().setRange(prefix("a"))
                .setStartRevision(put("b", "1")).setBookmarkInterval(Durations.fromHours(1)).build());
        assertThat(watch.next().hasCreated()).isTrue();

        served.coordinator.bookmark();
        assertThat(watch.next().hasBookmark()).isTrue();

        served.coordinator.bookmark();
        put("a", "1");
        assertThat(watch.next().hasChanges()).isTrue();
    }

    @Test
    void aWatchThatNobodyConfirmsEndsUnavailable() {
        var watch = watch(WatchValuesRequest.newBuilder().setRange(prefix("")).build());
        watch.next();

        served.coordinator.endWatches(Failure.UNAVAILABLE, 0);

        assertThat(Shown.of(watch.error()).code()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void aWatchThatItsClientCancelsIsClosed() {
        var watch = watch(WatchValuesRequest.newBuilder().setRange(prefix("")).build());
        watch.next();
        assertThat(served.coordinator.watches()).isEqualTo(1);

        watch.cancel();

        await().until(() -> served.coordinator.watches() == 0);
    }

    @Test
    void aReaderThatIsBehindGetsBookmarksWithTheTimeAtWhichTheyWereTrue() {
        var slow = new Received<WatchValuesResponse>(false);
        ValueServiceGrpc.newStub(served.channel)
                .watchValues(WatchValuesRequest.newBuilder().setRange(prefix("")).build(), slow);
        await().until(() -> served.coordinator.watches() == 1);
        for (int i = 0; i < 3; i++) {
            put("a", "x".repeat(1 << 20)); // more than the buffers of the connection hold
        }
        long beganNanos = System.nanoTime();
        for (int i = 0; i < 5; i++) {
            put("a", "small");
            served.coordinator.bookmark();
            long markedNanos = System.nanoTime();
            await().until(() -> System.nanoTime() - markedNanos > 20_000_000); // the clock has advanced
        }
        long last = put("a", "last");
        long tookMillis = Duration.ofNanos(System.nanoTime() - beganNanos).toMillis();

        slow.read(Integer.MAX_VALUE);

        List<Long> clocks = Stream.generate(slow::next).takeWhile(message -> message.getRevision() < last)
                .filter(WatchValuesResponse::hasBookmark).map(each -> each.getBookmark().getClockMillis())
                .toList();
        assertThat(clocks).hasSizeGreaterThan(1).isSorted();
        assertThat(clocks.getLast() - clocks.getFirst()).isBetween(1L, tookMillis);
    }

    @Test
    void aSlowReaderIsCutOffWithTheRevisionToGoOnFromAndMissesNothing() {
        long before = put("a", "0");
        var slow = new Received<WatchValuesResponse>(false);
        ValueServiceGrpc.newStub(served.channel).watchValues(WatchValuesRequest.newBuilder()
                .setRange(prefix("")).setStartRevision(before + 1).build(), slow);
        await().until(() -> served.coordinator.watches() == 1);

        ByteString value = ByteString.copyFrom(new byte[4 << 10]);
        long last = 0;
        while (served.coordinator.watches() > 0) {
            last = served.values().putValue(PutValueRequest.newBuilder().setKey("a").setValue(value).build())
                    .getRevision();
        }

        slow.read(Integer.MAX_VALUE);
        slow.next();
        long seen = before;
        Throwable error = null;
        while (error == null) {
            Object next = slow.any();
            if (next instanceof WatchValuesResponse response) {
                assertThat(response.getChanges().getEvents(0).getPut().getModRevision()).isEqualTo(seen + 1);
                seen = response.getRevision();
            } else {
                error = (Throwable) next;
            }
        }
        Shown shown = Shown.of(error);
        assertThat(shown.code()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        assertThat(shown.reason()).isEqualTo("SLOW_CONSUMER");
        assertThat(shown.metadata()).containsEntry("current", Long.toString(seen));
        assertThat(seen).isLessThan(last);
    }
}
