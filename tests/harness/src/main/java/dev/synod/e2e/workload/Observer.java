package dev.synod.e2e.workload;

import dev.synod.client.Coordination;
import dev.synod.client.KeyRange;
import dev.synod.client.ValueChange;
import dev.synod.client.ValueListener;
import dev.synod.coordination.v1.ListSessionsRequest;
import dev.synod.coordination.v1.ListSessionsResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Records what clients cannot see themselves: a write that took effect but is overwritten before anybody
 * reads it, and the end of a session whose client is cut off. Not thread-safe.
 */
final class Observer implements ValueListener {
    private static final long PAUSE_MILLIS = 200;
    private static final long TIMEOUT_MILLIS = 700;
    private static final int PAGE_SIZE = 1_000;

    private final Journal journal;
    private final List<ManagedChannel> members;
    private final Coordination client;
    private Set<Long> open = Set.of();
    private int member;

    Observer(Journal journal, List<String> members, String namespace) {
        this.journal = journal;
        this.members = members.stream()
                .map(each -> Grpc.newChannelBuilder(each, InsecureChannelCredentials.create()).build())
                .toList();
        client = Coordination.builder().endpoint(String.join(",", members)).namespace(namespace)
                .withoutSession().connect();
        client.values().watch(KeyRange.prefix(""), this); // it ends with the client
    }

    @Override
    public void onChanges(List<ValueChange> changes, long revision) {
        changes.forEach(change -> change.now()
                .ifPresent(now -> journal.write(new Entry.Changed(change.key(), now.value().text()))));
    }

    @Override
    public void onCompacted(long lowestRevision) {
        client.values().watch(KeyRange.prefix(""), lowestRevision + 1, this);
    }

    /** Lists the sessions linearizably, and returns the pause before the next time, in milliseconds. */
    long once() {
        ManagedChannel channel = members.get(member);
        try {
            ListSessionsResponse list = SessionServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .listSessions(ListSessionsRequest.newBuilder().setPageSize(PAGE_SIZE).build());
            if (list.getNextPageToken().isEmpty()) {
                Set<Long> now = new HashSet<>();
                list.getSessionsList().forEach(session -> now.add(session.getSessionId()));
                open.stream().filter(session -> !now.contains(session))
                        .forEach(session -> journal.write(new Entry.Session(session, "GONE")));
                open = now;
            }
        } catch (StatusRuntimeException unavailable) {
            channel.resetConnectBackoff();
            member = (member + 1) % members.size();
        }
        return PAUSE_MILLIS;
    }

    void close() {
        client.close();
        members.forEach(ManagedChannel::shutdownNow);
    }
}
