package dev.synod.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.agent.AgentEffect.Answer;
import dev.synod.agent.AgentEffect.Cancel;
import dev.synod.agent.AgentEffect.EndCall;
import dev.synod.agent.AgentEffect.Forward;
import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.AgentEvent.Repetition;
import dev.synod.bytes.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Equal watches share a call to the member, and none of them notices that. */
final class AudiencesTest {
    /** A message with the changes of some revisions, or with none. */
    private record Message(String topic, List<Long> changes) implements Opaque {}

    private final ScriptedAgent agent = new ScriptedAgent();

    /** Returns the number of its request. */
    private long watch(long call, String topic, long start) {
        agent.happens(new AgentEvent.Called(call, Repetition.READS, 0, Long.MAX_VALUE, true,
                new AgentEvent.Watched(topic, start)));
        return agent.last(Forward.class).request();
    }

    private void send(long request, Message message, long revision, boolean isBookmark) {
        agent.happens(new AgentEvent.Answered(request, message, false,
                new AgentEvent.Progress(revision, isBookmark)));
    }

    private void created(long request, long revision) {
        send(request, new Message("", List.of()), revision, false);
    }

    private void bookmark(long request, long revision) {
        send(request, new Message("", List.of()), revision, true);
    }

    private List<Long> cancelled() {
        return agent.all(Cancel.class).stream().map(Cancel::request).toList();
    }

    @Test
    void aSharedCallEndsWithItsLastListener() {
        long first = watch(1, "a", 0);
        long second = watch(2, "a", 0);
        created(first, 5);
        created(second, 5);

        agent.happens(new AgentEvent.Cancelled(1));
        agent.happens(new AgentEvent.Cancelled(1));
        assertThat(cancelled()).containsExactly(second);

        agent.happens(new AgentEvent.Cancelled(2));
        assertThat(cancelled()).containsExactly(second, first);
    }

    @Test
    void allListenersGetTheEnd() {
        long first = watch(1, "a", 0);
        created(first, 5);
        created(watch(2, "a", 0), 5);
        var status = new ScriptedAgent.Text("compacted");

        agent.happens(new AgentEvent.Ended(first, Ending.FAILED, status));

        assertThat(agent.all(EndCall.class)).containsExactly(new EndCall(1, status, false),
                new EndCall(2, status, false));
        created(watch(3, "a", 0), 5);
        assertThat(cancelled()).as("a later watch keeps its call").hasSize(1);
    }

    @Test
    void aResumedWatchKeepsItsCallUntilTheBookmarkAtTheEndOfItsHistory() {
        created(watch(1, "a", 0), 5);
        long resumed = watch(2, "a", 6);

        created(resumed, 5);
        assertThat(cancelled()).isEmpty();

        bookmark(resumed, 5);
        assertThat(cancelled()).containsExactly(resumed);
    }

    @Test
    void aWatchDoesNotJoinACallAtAMemberThatTheAgentHasLeft() {
        var audiences = new Audiences();
        var progress = new AgentEvent.Progress(5, false);
        LongStream.of(1, 2, 3).forEach(call -> audiences.add(call, new AgentEvent.Watched("a", 0)));

        assertThat(audiences.advance(1, 1, progress)).isFalse();
        assertThat(audiences.advance(2, 2, progress)).isFalse();
        assertThat(audiences.advance(3, 2, progress)).isTrue();
    }

    /** A call at a member that sends its messages late, and several revisions at once. */
    private final class Served {
        final long request;
        final String topic;
        final long first;
        long sent;

        Served(long call, String topic, long start, long revision) {
            this.request = watch(call, topic, start);
            this.topic = topic;
            this.first = start == 0 ? revision + 1 : start;
            this.sent = Math.min(revision, first - 1);
            created(request, sent);
        }

        void sendUpTo(long revision) {
            List<Long> changes = changes(Math.max(first, sent + 1), revision);
            sent = revision;
            send(request, new Message(topic, changes), revision, changes.isEmpty());
        }
    }

    /** Every third revision changes another range. */
    private static List<Long> changes(long first, long last) {
        return LongStream.rangeClosed(first, last).filter(revision -> revision % 3 != 0).boxed().toList();
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 50);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachWatchGetsEachOfItsChangesOnceAndInOrder(long seed) {
        var random = new SeededRandom(seed);
        List<Served> calls = new ArrayList<>();
        Map<Long, Served> listening = new TreeMap<>();
        long revision = 10;
        for (int step = 0; step < 400; step++) {
            long choice = random.below(20L);
            if (choice == 0 || calls.isEmpty()) {
                long start = random.below(2L) == 0 ? 0 : revision - 9 + random.below(15L);
                calls.add(new Served(calls.size() + 1, "t" + random.below(2L), start, revision));
                listening.put((long) calls.size(), calls.getLast());
            } else if (choice == 1 && calls.size() > 5) {
                long call = 1 + random.below((long) calls.size());
                listening.remove(call);
                agent.happens(new AgentEvent.Cancelled(call));
            } else if (choice < 5) {
                revision++;
            } else {
                Served call = calls.get(random.below(calls.size()));
                call.sendUpTo(Math.min(revision, call.sent + random.below(4L)));
            }
        }
        long last = revision + 10;
        calls.forEach(call -> call.sendUpTo(last));
        calls.forEach(call -> call.sendUpTo(last));

        listening.forEach((number, call) -> {
            List<Message> messages =
                    agent.all(Answer.class).stream().filter(answer -> answer.call() == number)
                            .map(answer -> (Message) answer.answer()).toList();
            assertThat(messages).extracting(Message::topic).isSubsetOf("", call.topic);
            assertThat(messages.stream().flatMap(message -> message.changes().stream()))
                    .containsExactlyElementsOf(changes(call.first, last));
        });
        assertThat(calls.size() - cancelled().size()).as("calls at the member")
                .isEqualTo(listening.values().stream().map(call -> call.topic).distinct().count());
    }
}
