package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.api.model.events.v1.EventBuilder;
import io.fabric8.kubernetes.api.model.events.v1.EventListBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

@EnableKubernetesMockClient(https = false)
@SuppressWarnings("NullAway.Init") // the extension sets the fields
final class EventReaderTest {
    private static final Instant NOON = Instant.parse("2026-11-23T12:00:00Z");
    private static final String ABOUT_THE_POD =
            "/apis/events.k8s.io/v1/namespaces/shop/events?fieldSelector=regarding.uid%3Dpod&limit=500";

    private KubernetesMockServer server;
    private KubernetesClient client;

    private void answers(String note) {
        server.expect().get().withPath(ABOUT_THE_POD).andReturn(200, new EventListBuilder()
                .withItems(new EventBuilder().withNote(note).build()).build()).once();
    }

    @Test
    void anAnswerIsKeptForFiveSeconds() {
        answers("first");
        answers("second");
        EventReader reader = new EventReader(client);
        for (int second : List.of(0, 4)) {
            assertThat(reader.about("shop", "pod", NOON.plusSeconds(second))).extracting(Event::getNote)
                    .containsExactly("first");
        }
        assertThat(reader.about("shop", "pod", NOON.plusSeconds(5))).extracting(Event::getNote)
                .containsExactly("second");
    }

    @Test
    void aWarningThatStaysTheSameIsReadLessAndLessOften() {
        server.expect().get().withPath(ABOUT_THE_POD).andReturn(200, new EventListBuilder()
                .withItems(new EventBuilder().withType("Warning").withNote("quota").build()).build())
                .always();
        EventReader reader = new EventReader(client);
        for (int second = 0; second < 300; second++) {
            assertThat(reader.about("shop", "pod", NOON.plusSeconds(second))).hasSize(1);
        }
        assertThat(server.getRequestCount()).as("at 0, 5, 15, 35, 65 s and so on").isEqualTo(12);
    }

    @Test
    void withoutTheRightToListEventsThereAreNone() {
        server.expect().get().withPath(ABOUT_THE_POD).andReturn(403, "").always();
        assertThat(new EventReader(client).about("shop", "pod", NOON)).isEmpty();
    }
}
