package dev.synod.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.agent.CampaignRules.Permit;
import dev.synod.member.Guarantee;
import dev.synod.member.MemberOptions;
import dev.synod.member.Moment;
import dev.synod.member.SessionStatus;
import dev.synod.repository.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Members, agents and gates count a guarantee as {@code tests/clients/guarantee-cases.txt} says. */
final class GuaranteeCasesTest {
    private static final long MS = 1_000_000;

    private final List<Moment> sent = new ArrayList<>();
    private long steadyMillis = 1_000_000;
    private long wallMillis = 5_000_000;

    private interface Answers {
        void answered(int sequence, long guaranteedNanos);
    }

    /** The TTL, the events, and the cell of this column, for each case that has a value in it. */
    private static Stream<Arguments> cases(String column) throws IOException {
        List<List<String>> rows = rows();
        int at = rows.getFirst().indexOf(column);
        return rows.stream().skip(1).filter(row -> !row.get(at).equals("-"))
                .map(row -> Arguments.of(row.get(0), row.get(1), row.get(at)));
    }

    private static List<List<String>> rows() throws IOException {
        Path table = Repository.path("tests/clients/guarantee-cases.txt");
        return Files.readAllLines(table).stream().filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" *\\| *", -1))).toList();
    }

    static Stream<Arguments> all() throws IOException {
        return rows().stream().skip(1)
                .map(row -> Arguments.of(row.get(1), row.get(2), row.subList(3, row.size())));
    }

    static Stream<Arguments> member() throws IOException {
        return cases("member");
    }

    static Stream<Arguments> agent() throws IOException {
        return cases("agent");
    }

    static Stream<Arguments> gate() throws IOException {
        return cases("gate");
    }

    @ParameterizedTest
    @MethodSource("all")
    void noImplementationMayCountLongerThanTheRule(String events, long ruleMillis, List<String> cells) {
        assertThat(cells).as(events).filteredOn(cell -> !cell.equals("-"))
                .allMatch(cell -> Long.parseLong(cell) <= ruleMillis);
    }

    @ParameterizedTest
    @MethodSource("member")
    void aMemberCountsAsTheTableSays(long ttlMillis, String events, long leftMillis) {
        Guarantee guarantee = new Guarantee(ttlMillis * MS, MemberOptions.DEFAULT);

        play(events, guarantee::compare, (sequence, nanos) -> {
            assertThat(nanos).as("the leader always gives the TTL").isEqualTo(ttlMillis * MS);
            guarantee.acknowledged(sent.get(sequence - 1), now());
        });

        guarantee.compare(now());
        assertThat(rounded(guarantee.untilNanos() - now().nanos())).isEqualTo(leftMillis);
    }

    @ParameterizedTest
    @MethodSource("agent")
    void anAgentCountsAsTheTableSays(long ttlMillis, String events, long leftMillis) {
        Heartbeats heartbeats = new Heartbeats(ttlMillis * MS, now());

        play(events, heartbeats::send, (sequence, nanos) -> heartbeats
                .answered(new SessionMessage.HeartbeatReply(sequence, SessionStatus.ACTIVE, nanos), now()));

        assertThat(rounded(heartbeats.guaranteedNanos(now()))).isEqualTo(leftMillis);
    }

    @ParameterizedTest
    @MethodSource("gate")
    void aGateCountsAsTheTableSays(long ttlMillis, String events, long leftMillis) {
        CampaignRules rules = new CampaignRules(ttlMillis * MS);
        rules.checked(true);
        rules.checked(true);
        assertThat(rules.advance(now())).isEqualTo(CampaignRules.Step.JOIN);

        play(events, _ -> {}, (sequence, nanos) -> rules.guaranteed(sent.get(sequence - 1), nanos, now()));

        // The grant comes last, because the loss of a leadership is final.
        rules.granted();
        rules.advance(now());
        Permit permit = rules.permit();
        assertThat(permit.allows(after(leftMillis))).as("at the end").isFalse();
        assertThat(leftMillis == 0 || permit.allows(after(leftMillis - 1))).as("before the end").isTrue();
    }

    private void play(String events, Consumer<Moment> sending, Answers answers) {
        for (String event : events.split(", ", -1)) {
            String[] words = event.split(" ", -1);
            switch (words[0]) {
                case "send" -> {
                    sent.add(now());
                    sending.accept(now());
                }
                case "answer" -> answers.answered(Integer.parseInt(words[1]), Long.parseLong(words[2]) * MS);
                case "pass" -> {
                    steadyMillis += Long.parseLong(words[1]);
                    wallMillis += Long.parseLong(words[1]);
                }
                case "sleep" -> wallMillis += Long.parseLong(words[1]);
                case "back" -> wallMillis -= Long.parseLong(words[1]);
                default -> throw new IllegalArgumentException("the event is unknown: " + event);
            }
        }
    }

    private Moment now() {
        return after(0);
    }

    private Moment after(long millis) {
        return Moment.of((steadyMillis + millis) * MS, wallMillis + millis);
    }

    private static long rounded(long nanos) {
        return Math.max(0, (nanos + MS / 2) / MS);
    }
}
