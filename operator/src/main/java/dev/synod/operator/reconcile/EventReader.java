package dev.synod.operator.reconcile;

import dev.synod.operator.api.Selection;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads events about one object. The API server searches all events of the namespace for that. So a response
 * is reused for a few seconds, and longer while the same warning remains. If the operator may not list
 * events, only the status has less detail. Any thread.
 */
final class EventReader {
    private static final Duration FRESH = Duration.ofSeconds(5);
    private static final Duration FRESH_MAX = Duration.ofSeconds(30);
    private static final int KEPT_MAX = 256;
    private static final Logger LOG = LoggerFactory.getLogger(EventReader.class);

    private final KubernetesClient client;
    private final Map<String, Answer> kept = new ConcurrentHashMap<>();

    private record Answer(Instant at, Duration fresh, List<Event> events) {
        boolean isFresh(Instant now) {
            return !now.isBefore(at) && now.isBefore(at.plus(fresh));
        }

        /** How long the next response is reused. */
        Duration next(List<Event> answer) {
            boolean stays = answer.equals(events)
                    && answer.stream().anyMatch(event -> "Warning".equals(event.getType()));
            Duration longer = fresh.multipliedBy(2);
            return !stays ? FRESH : longer.compareTo(FRESH_MAX) < 0 ? longer : FRESH_MAX;
        }
    }

    EventReader(KubernetesClient client) {
        this.client = client;
    }

    /** Events about the object with this UID, in any order. */
    List<Event> about(String namespace, String uid, Instant now) {
        Answer before = kept.get(uid);
        if (before != null && before.isFresh(now)) {
            return before.events();
        }
        if (kept.size() >= KEPT_MAX) {
            kept.values().removeIf(answer -> !answer.isFresh(now));
        }
        List<Event> events = read(namespace, uid);
        kept.put(uid, new Answer(now, before == null ? FRESH : before.next(events), events));
        return events;
    }

    private List<Event> read(String namespace, String uid) {
        try {
            return new Selection<>(client, Event.class, namespace, "", "regarding.uid=" + uid)
                    .items(_ -> false);
        } catch (KubernetesClientException e) {
            LOG.debug("{}: the operator cannot read events: {}", namespace, e.getMessage());
            return List.of();
        }
    }
}
