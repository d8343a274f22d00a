package dev.synod.node.hold;

import com.google.protobuf.util.Durations;
import dev.synod.api.ScopedNames;
import dev.synod.claim.KeyWatches;
import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.CheckAccessRequest;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.ValueEvent;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.Verb;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import io.grpc.StatusRuntimeException;
import org.jspecify.annotations.Nullable;

/** One call for {@link KeyWatches}, with the rights of the client. */
final class RecordWatch implements LocalStream.Receiver<WatchValuesResponse> {
    /** Nothing reads the bookmarks, because a watch without a quorum ends by itself. */
    private static final long BOOKMARK_SECONDS = 60;

    private final LocalClient client;
    private final String keyPrefix;
    private final String namespace;
    private final String name;
    private final KeyWatches.Events events;
    private final LocalStream<WatchValuesRequest, WatchValuesResponse> watch;

    /**
     * Prepares a watch.
     *
     * @param keyPrefix what the key of a claim has before its name
     * @param stored a claim or a folder, as {@code NAMESPACE/NAME}
     */
    RecordWatch(LocalClient client, String keyPrefix, String stored, KeyWatches.Events events) {
        this.client = client;
        this.keyPrefix = keyPrefix;
        this.namespace = stored.substring(0, stored.indexOf('/'));
        this.name = stored.substring(namespace.length() + 1);
        this.events = events;
        this.watch = client.stream(ValueServiceGrpc.getWatchValuesMethod(), this);
    }

    /** Watches the key of the claim, and returns an action that cancels the call. */
    Runnable ofKey() {
        start(KeyRange.newBuilder().setKey(keyPrefix + name));
        return watch::cancel;
    }

    /** The same for a folder. It asks for the right first, because a denial would be logged and counted. */
    Runnable ofFolder() {
        var check = client.unary(AccessServiceGrpc.getCheckAccessMethod(), answer -> {
            if (answer.getAllowed() && !answer.getOnlyAudited()) {
                start(KeyRange.newBuilder().setPrefix(keyPrefix + name));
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
            events.changed(ScopedNames.stored(namespace, key.substring(keyPrefix.length())),
                    event.hasPut() ? event.getPut().getModRevision() : event.getDeletion().getRevision());
        }
    }

    @Override
    public void closed(@Nullable StatusRuntimeException error) {
        events.ended();
    }
}
