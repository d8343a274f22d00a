package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.PodNames;
import dev.synod.operator.status.LastingProblems;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.MicroTime;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.api.model.events.v1.EventBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends events about a cluster or a pod. The same event is not sent again within ten minutes, and later
 * increases its count, so a lasting failure is one event. If the API server refuses an event, this is logged
 * and delays nothing. Any thread.
 */
public final class Events {
    /** A note may have 1,024 bytes. */
    private static final int NOTE_MAX = 1_000;
    private static final Duration QUIET = Duration.ofMinutes(10);
    private static final int REMEMBERED_MAX = 4_096;
    private static final DateTimeFormatter MICROS =
            DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);
    private static final Logger LOG = LoggerFactory.getLogger(Events.class);

    private final KubernetesClient client;
    private final InstantSource clock;
    private final String instance;
    private final Map<String, Instant> sent = new ConcurrentHashMap<>();
    private final LastingProblems problems = new LastingProblems();

    /**
     * Creates a sender.
     *
     * @param instance name of this operator's pod
     */
    public Events(KubernetesClient client, InstantSource clock, String instance) {
        this.client = client;
        this.clock = clock;
        this.instance = instance;
    }

    /** Reports a change. */
    public void normal(HasMetadata object, String reason, String action, String note) {
        send(object, "Normal", reason, action, note);
    }

    /** Reports a problem. */
    public void warning(HasMetadata object, String reason, String action, String note) {
        ObjectMeta meta = object.getMetadata();
        String key = String.join("\n", meta.getUid(), String.valueOf(meta.getGeneration()), reason, action);
        send(object, "Warning", reason, action, problems.textOf(key, note, clock.instant()));
    }

    /** Reports a condition once, when it has become true. Its type is the reason of the event. */
    void warnIfNew(HasMetadata object, String type, List<Condition> before, List<Condition> after) {
        if (before.stream().noneMatch(it -> it.isTrue(type))) {
            after.stream().filter(it -> it.isTrue(type))
                    .forEach(it -> warning(object, type, "Check", it.message()));
        }
    }

    /** Reports one of several problems that may have the same reason. Its text must not vary. */
    void warningWithFixedText(HasMetadata object, String reason, String action, String note) {
        send(object, "Warning", reason, action, note);
    }

    private void send(HasMetadata object, String type, String reason, String action, String note) {
        String text = shortened(
                object instanceof CoordinationCluster cluster ? PodNames.in(note, Names.of(cluster)) : note);
        String identity = String.join("\n", object.getMetadata().getUid(), type, reason, action, text);
        String name = object.getMetadata().getName() + "."
                + UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8)).toString().substring(0,
                        18);
        String key = object.getMetadata().getNamespace() + "/" + name;
        Instant now = clock.instant();
        Instant before = sent.get(key);
        if (before != null && now.isBefore(before.plus(QUIET))) {
            return;
        }
        if (sent.size() >= REMEMBERED_MAX) {
            sent.values().removeIf(when -> !now.isBefore(when.plus(QUIET)));
        }
        sent.put(key, now);
        try {
            create(object, name, type, reason, action, text, now);
        } catch (KubernetesClientException e) {
            if (ExpectedFailures.isNamespaceTerminating(e)) {
                return; // nobody would read it
            }
            LOG.warn("{}/{}: the API server did not accept the event {} ({}): {}",
                    object.getMetadata().getNamespace(),
                    object.getMetadata().getName(), reason, text, e.getMessage());
        }
    }

    private void create(HasMetadata object, String name, String type, String reason, String action,
            String note, Instant now) {
        Event event = new EventBuilder()
                .withNewMetadata().withName(name).withNamespace(object.getMetadata().getNamespace())
                .endMetadata()
                .withEventTime(new MicroTime(MICROS.format(now)))
                .withReportingController("synod.dev/operator")
                .withReportingInstance(instance)
                .withType(type).withReason(reason).withAction(action).withNote(note)
                .withRegarding(new ObjectReferenceBuilder().withApiVersion(object.getApiVersion())
                        .withKind(object.getKind()).withName(object.getMetadata().getName())
                        .withNamespace(object.getMetadata().getNamespace())
                        .withUid(object.getMetadata().getUid()).build())
                .build();
        try {
            client.resource(event).create();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                throw e;
            }
            countOneMore(object.getMetadata().getNamespace(), name, now);
        }
    }

    private void countOneMore(String namespace, String name, Instant now) {
        client.events().v1().events().inNamespace(namespace).withName(name).edit(event -> {
            int count = event.getSeries() == null ? 1 : event.getSeries().getCount();
            return new EventBuilder(event).withNewSeries().withCount(count + 1)
                    .withLastObservedTime(new MicroTime(MICROS.format(now))).endSeries().build();
        });
    }

    private static String shortened(String note) {
        byte[] bytes = note.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= NOTE_MAX) {
            return note;
        }
        int length = NOTE_MAX;
        while ((bytes[length] & 0xC0) == 0x80) {
            length--; // do not cut a character
        }
        return new String(bytes, 0, length, StandardCharsets.UTF_8) + "…";
    }
}
