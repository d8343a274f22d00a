package dev.synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * The longest time without a decision after a leader fails, with the timers of many seeds. The time is
 * virtual: a message and a write take one millisecond each.
 */
final class FailoverTest {
    private static final int SEEDS = 20;
    /** The first leader has been punctual for longer than the members wait after their start. */
    private static final String STEADY = "cluster 3, campaign 1, settle, run 11050ms, ";

    @Test
    void aLeaderThatEndsIsReplacedWithinHalfAHeartbeat() {
        assertThat(slowestMillis(STEADY + "crash 1, close 2 1, close 3 1")).isLessThan(50);
    }

    @Test
    void aCandidateThatEndsAfterThePromisesIsReplacedAsSoon() {
        String promised = "cluster 3, campaign 1, durable 1, deliver Prepare, ";
        assertThat(slowestMillis(promised + "crash 1, close 2 1, close 3 1")).isLessThan(50);
    }

    @Test
    void aSilentLeaderIsReplacedWithinFourAndAHalfHeartbeats() {
        assertThat(slowestMillis(STEADY + "isolate 1")).isLessThan(450);
    }

    @Test
    void aFollowerThatHasJustRestartedDoesNotDelayThat() {
        assertThat(slowestMillis(STEADY + "crash 2, restart 2, run 1s, isolate 1")).isLessThan(450);
    }

    @Test
    void aLeaderThatHasJustRestartedAndFollowsDoesNotDelayThat() {
        String replaced = "crash 1, close 2 1, close 3 1, run 1s, transfer 2 3, run 1s, restart 1, run 1s, ";
        assertThat(slowestMillis(STEADY + replaced + "isolate 3")).isLessThan(450);
    }

    @Test
    void theTimeForWhichAVoterHasLedIsNoDelayOfItsPreviousLeader() {
        String back = "transfer 1 2, run 3s, transfer 2 1, run 1s, ";
        assertThat(slowestMillis(STEADY + back + "isolate 1")).isLessThan(450);
    }

    @Test
    void theFirstLeaderGetsTheWholeTimeoutAlthoughOneVoterJoinedLater() {
        String late = "cluster 3, crash 3, campaign 1, settle, restart 3, run 1s, ";
        assertThat(outagesMillis(late + "isolate 1").min().orElseThrow()).isGreaterThan(900);
    }

    private static long slowestMillis(String commands) {
        return outagesMillis(commands).max().orElseThrow();
    }

    /** For each seed, the time from the last command until the group decides again. */
    private static LongStream outagesMillis(String commands) {
        String text = "> trace none\n> " + commands.replace(", ", "\n> ") + "\n";
        return LongStream.rangeClosed(1, SEEDS).map(seed -> {
            Script script = new Script(text, seed);
            script.run();
            return script.await(5_000_000_000L) / 1_000_000;
        });
    }
}
