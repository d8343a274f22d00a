package dev.synod.node.hold;

import com.google.protobuf.util.Durations;
import dev.synod.api.ScopedNames;
import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.CheckAccessRequest;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.ValueEvent;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.Verb;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.job.JobRecord;
import dev.synod.job.JobWatches;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** One call for {@link JobWatches}, with the rights of the client. */
final class RecordWatch implements LocalStream.Receiver<WatchValuesResponse> {
    /** Nothing reads the bookmarks, because a watch without a quorum ends by itself. */
    private static final long BOOKMARK_SECONDS = 60;

    private final LocalClient client;
    private final String namespace;
    private final String name;
    private final JobWatches.Events events;
    private final LocalStream<WatchValuesRequest, WatchValuesResponse> watch;

    /** @param stored a job or a folder, as {@code NAMESPACE/NAME} */
    RecordWatch(LocalClient client, String stored, JobWatches.Events events) {
        this.client = client;
        this.namespace = stored.substring(0, stored.indexOf('/'));
        this.name = stored.substring(namespace.length() + 1);
        this.events = events;
        this.watch = client.stream(ValueServiceGrpc.getWatchValuesMethod(), this);
    }

    /** Watches the record of the job, and returns an action that cancels the call. */
    Runnable ofJob() {
        start(KeyRange.newBuilder().setKey(JobRecord.KEY_PREFIX + name));
        return watch::cancel;
    }

    /** The same for a folder. It asks for the right first, because a denial would be logged and counted. */
    Runnable ofFolder() {
        var check = client.unary(AccessServiceGrpc.getCheckAccessMethod(), answer -> {
            if (answer.getAllowed() && !answer.getOnlyAudited()) {
                start(KeyRange.newBuilder().setPrefix(JobRecord.KEY_PREFIX + name));
            } else {
                events.ended();
            }
        }, error -> events.ended());
        check.start(CheckAccessRequest.newBuilder().setNamespace(namespace).setVerb(Verb.VERB_READ)
                .setName(name).build());
        return () -> {
            check.cancel();
            watch.cancel();
        };
    }

    private void start(KeyRange.Builder range) {
        watch.start(WatchValuesRequest.newBuilder().setNamespace(namespace).setRange(range)
                .setBookmarkInterval(Durations.fromSeconds(BOOKMARK_SECONDS)).build());
    }

    @Override
    public void message(WatchValuesResponse response) {
        if (response.hasCreated()) {
            events.started();
        }
        for (ValueEvent event : response.getChanges().getEventsList()) {
            String key = event.hasPut() ? event.getPut().getKey() : event.getDeletion().getKey();
            events.changed(ScopedNames.stored(namespace, key.substring(JobRecord.KEY_PREFIX.length())),
                    event.hasPut() ? event.getPut().getModRevision() : event.getDeletion().getRevision());
        }
    }

    @Override
    public void closed(@Nullable StatusRuntimeException error) {
        events.ended();
    }
}
