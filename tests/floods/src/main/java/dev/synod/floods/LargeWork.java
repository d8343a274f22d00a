package dev.synod.floods;

import com.google.protobuf.ByteString;
import dev.synod.client.Coordination;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.CommitResponse;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.GetOverviewRequest;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.ListValuesResponse;
import dev.synod.coordination.v1.Operation;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The largest reads and commands of one team, one kind after the other. */
final class LargeWork {
    private static final String NAMESPACE = "large";
    private static final int KEYS = 100_000;
    private static final int OPERATIONS = 100;
    private static final int LOCKS = 4_096;
    private static final long SECONDS = 3;
    private static final long FILL_SECONDS = 60;

    private LargeWork() {}

    static Flood flood() {
        return new Flood("large-work", "ranges, overviews, deletions, 4,096 locks", LargeWork::run);
    }

    private static void run(Members members, Tally tally) throws Exception {
        try (var beside = new Neighbourhood(members, tally); var calls = new Calls(members.target(), 4)) {
            lock(members, beside, calls, tally);
            beside.measure("100,000 puts", () -> Calls.<CommitResponse>keep(32, KEYS / OPERATIONS,
                    FILL_SECONDS, tally, (batch, observer) -> calls.values(0).commit(commit(
                            i -> Operation.newBuilder().setPut(Operation.Put.newBuilder()
                                    .setKey("k/%05d".formatted(batch * OPERATIONS + i))
                                    .setValue(ByteString.EMPTY))),
                            observer)));
            var page = ListValuesRequest.newBuilder().setNamespace(NAMESPACE).setPageSize(1_000).build();
            beside.measure("256 lists at once", () -> Calls.<ListValuesResponse>keep(256, Integer.MAX_VALUE,
                    SECONDS, tally, (call, observer) -> calls.values(call).listValues(page, observer)));
            CommitRequest ranges = commit(_ -> Operation.newBuilder()
                    .setRead(Operation.Read.newBuilder().setRange(prefix("k/")).setLimit(1)));
            beside.measure("commits of 100 ranges", () -> Calls.<CommitResponse>keep(16, Integer.MAX_VALUE,
                    SECONDS, tally, (call, observer) -> calls.values(call).commit(ranges, observer)));
            beside.measure("deletion of 1,000 keys", () -> delete(calls, tally, "k/00"));
            beside.measure("deletion of 10,000 keys", () -> delete(calls, tally, "k/1"));
            beside.measure("deletion of 89,000 keys", () -> delete(calls, tally, "k/"));
        }
    }

    private static void lock(Members members, Neighbourhood beside, Calls calls, Tally tally)
            throws Exception {
        Coordination client = Neighbour.connect(members.target(), NAMESPACE, "holder");
        try {
            beside.measure("4,096 locks", () -> CompletableFuture.allOf(IntStream.range(0, LOCKS)
                    .mapToObj(i -> client.lock("l/" + i).acquireAsync()).toArray(CompletableFuture[]::new))
                    .get(FILL_SECONDS, TimeUnit.SECONDS));
            beside.measure("64 overviews at once", () -> Calls.<GetOverviewResponse>keep(64,
                    Integer.MAX_VALUE, SECONDS, tally,
                    (call, observer) -> OverviewServiceGrpc.newStub(calls.channel(call))
                            .getOverview(GetOverviewRequest.getDefaultInstance(), observer)));
        } finally {
            client.forceClose();
        }
        beside.measure("end of their session", () -> Calls.hold(1));
    }

    private static CommitRequest commit(IntFunction<Operation.Builder> operation) {
        var commit = CommitRequest.newBuilder().setNamespace(NAMESPACE);
        IntStream.range(0, OPERATIONS).mapToObj(operation).forEach(commit::addSuccess);
        return commit.build();
    }

    private static KeyRange prefix(String prefix) {
        return KeyRange.newBuilder().setPrefix(prefix).build();
    }

    /** Also waits for the compaction that may follow. A large deletion may cause an election. */
    private static void delete(Calls calls, Tally tally, String prefix) throws InterruptedException {
        try {
            ValueServiceGrpc.newBlockingStub(calls.channel(0)).deleteRange(
                    DeleteRangeRequest.newBuilder().setNamespace(NAMESPACE).setRange(prefix(prefix)).build());
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
                throw e;
            }
            tally.refused(e);
        }
        Calls.hold(1);
    }
}
