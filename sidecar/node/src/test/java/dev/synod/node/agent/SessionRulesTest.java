package dev.synod.node.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.Durations;
import dev.synod.api.SessionClock;
import dev.synod.bytes.SeededRandom;
import dev.synod.coordination.v1.SessionState;
import dev.synod.member.Guarantee;
import dev.synod.member.MemberOptions;
import dev.synod.member.Moment;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Members, agents and clients decide by the same rules whether a session is guaranteed. */
final class SessionRulesTest {
    private static final long MS = 1_000_000;

    @Test
    void membersAndClientsAgreeOnTheStateOfASession() {
        Map<SessionState, Integer> seen = new TreeMap<>();
        for (int seed = 1; seed <= 200; seed++) {
            SeededRandom random = new SeededRandom(seed);
            long ttl = (1_000 + random.below(20_000)) * MS;
            var member = new Guarantee(ttl, exact());
            var client = new SessionClock(0, 0, 0);
            client.ttl(ttl);
            assertThat(member.intervalNanos()).isEqualTo(client.heartbeatNanos());

            long now = 0;
            long wallMillis = 0;
            Map<Long, Moment> unanswered = new TreeMap<>();
            for (int step = 0; step < 300; step++) {
                long passed = random.below(2 * client.heartbeatNanos() / MS);
                now += passed * MS;
                wallMillis += passed + (random.chance(0.02) ? 3_000 + random.below(60_000) : 0)
                        + (random.chance(0.05) ? 100 + random.below(ttl / MS / 10) : 0);
                Moment moment = Moment.of(now, wallMillis);
                boolean slept = member.compare(moment);
                client.compare(now, wallMillis);
                if (slept) {
                    assertThat(member.status(now).name()).isEqualTo("JEOPARDY");
                }
                if (random.chance(0.5)) {
                    unanswered.put(client.send(now), moment);
                }
                if (!unanswered.isEmpty() && random.chance(0.4)) {
                    List<Long> sequences = new ArrayList<>(unanswered.keySet());
                    long sequence = sequences.get(random.below(sequences.size()));
                    member.acknowledged(unanswered.remove(sequence), moment);
                    client.answered(sequence, SessionState.SESSION_STATE_ACTIVE, Durations.fromNanos(ttl));
                }
                SessionState state = client.state(now);
                assertThat("SESSION_STATE_" + member.status(now)).as("seed %d, step %d", seed, step)
                        .isEqualTo(state.name());
                seen.merge(state, 1, Integer::sum);
            }
        }
        assertThat(seen).hasSize(3);
    }

    /** Without the deductions for inaccurate clocks, which the client receives with the answers. */
    private static MemberOptions exact() {
        MemberOptions d = MemberOptions.DEFAULT;
        return new MemberOptions(d.paxos(), 0, 0, d.renewalNanosMax(), d.snapshotEntries(), d.snapshotBytes(),
                d.keepEntries(), d.keepBytes(), d.digestEvery(), d.historyRevisions(), d.historyNanos(),
                d.waitingMax(), d.waitingBytesMax(), d.bookmarkNanos(), d.silenceNanos(), d.levelMin(),
                d.levelMax(), d.levelAfterNanos(), d.stateBytes());
    }
}
