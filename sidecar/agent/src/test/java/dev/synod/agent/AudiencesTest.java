package dev.synod.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.agent.AgentEffect.Answer;
import dev.synod.agent.AgentEffect.Cancel;
import dev.synod.agent.AgentEffect.ContinueWatch;
import dev.synod.agent.AgentEffect.EndCall;
import dev.synod.agent.AgentEffect.FailCall;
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

/** Equal watches share a call, which continues at the next member, and none of them notices that. */
final class AudiencesTest {
    /** A message with the changes of some revisions, or with none. */
    private record Message(String topic, List<Long> changes) implements Opaque {}

    private static final Opaque REQUEST = new ScriptedAgent.Text("request");

    private final ScriptedAgent agent = new ScriptedAgent();
    private boolean hasRareBookmarks = true;

    /** Returns the number of its request. */
    private long watch(long call, String topic, long start) {
        agent.happens(new AgentEvent.Called(call, Repetition.READS, 0, Long.MAX_VALUE, true,
                new AgentEvent.Watched(REQUEST, new AgentEvent.History(topic, start, hasRareBookmarks))));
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
    void aResumedWatchWithFrequentBookmarksJoinsAtOnce() {
        hasRareBookmarks = false;
        created(watch(1, "a", 0), 5);
        long resumed = watch(2, "a", 6);

        created(resumed, 5);

        assertThat(cancelled()).containsExactly(resumed);
    }

    /** The member ends the request because it stops. */
    private void interrupt(long request) {
        agent.happens(new AgentEvent.Ended(request, Ending.NOT_SENT, REQUEST));
    }

    private ContinueWatch continued() {
        agent.pass(ScriptedAgent.SECOND / 10);
        return agent.last(ContinueWatch.class);
    }

    private List<Opaque> receivedBy(long call) {
        return agent.all(Answer.class).stream().filter(answer -> answer.call() == call).map(Answer::answer)
                .toList();
    }

    @Test
    void aSharedWatchContinuesAfterItsLastRevisionAtEachStopAlsoWithoutItsFirstListener() {
        long request = watch(1, "a", 0);
        created(request, 5);
        created(watch(2, "a", 0), 5);
        agent.happens(new AgentEvent.Cancelled(1));
        List<Opaque> expected = new ArrayList<>(receivedBy(2));

        for (long revision = 6; revision < 16; revision++) {
            interrupt(request);
            request = continued().request();
            assertThat(continued()).isEqualTo(new ContinueWatch(request, REQUEST, revision));
            created(request, revision - 1);
            var change = new Message("a", List.of(revision));
            send(request, change, revision, false);
            expected.add(change);
            agent.pass(2 * ScriptedAgent.PATIENCE);
        }

        assertThat(receivedBy(2)).isEqualTo(expected);
        assertThat(agent.all(FailCall.class)).isEmpty();
    }

    @Test
    void aWatchOfTheFutureContinuesWithItsStart() {
        long request = watch(1, "a", 100);
        created(request, 5);

        interrupt(request);

        assertThat(continued().startRevision()).isEqualTo(100);
    }

    @Test
    void aWatchOfAStateContinuesWithTheWholeState() {
        agent.happens(new AgentEvent.Called(1, Repetition.READS, 0, Long.MAX_VALUE, true,
                new AgentEvent.Watched(REQUEST, null)));
        long request = agent.last(Forward.class).request();
        var before = new ScriptedAgent.Text("before");
        var after = new ScriptedAgent.Text("after");
        agent.happens(new AgentEvent.Answered(request, before, false));

        interrupt(request);
        agent.happens(new AgentEvent.Answered(continued().request(), after, false));

        assertThat(receivedBy(1)).containsExactly(before, after);
    }

    @Test
    void aWatchEndsIfThereIsNoNextMember() {
        long request = watch(1, "a", 0);
        created(request, 5);

        interrupt(request);
        agent.loseMember();
        agent.pass(ScriptedAgent.PATIENCE);

        assertThat(agent.all(FailCall.class)).containsExactly(new FailCall(1, Problem.NO_MEMBER, false));
    }

    @Test
    void aWatchEndsIfTheNextMemberDoesNotAnswer() {
        long request = watch(1, "a", 0);
        created(request, 5);

        interrupt(request);
        agent.pass(ScriptedAgent.PATIENCE);

        assertThat(agent.all(FailCall.class)).containsExactly(new FailCall(1, Problem.MEMBER_LOST, false));
    }

    @Test
    void aWatchDoesNotJoinACallThatHasNoMember() {
        long first = watch(1, "a", 0);
        long second = watch(2, "a", 0);
        created(first, 5);
        interrupt(first);

        created(second, 5);

        assertThat(cancelled()).isEmpty();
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
