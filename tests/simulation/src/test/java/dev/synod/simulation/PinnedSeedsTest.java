package dev.synod.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Seeds that once found a fault of the product, or of its model. */
@Tag("slow")
final class PinnedSeedsTest {
    @ParameterizedTest(name = "{0}: {3}")
    @CsvSource(
            textBlock = """
                    0xea647827a7, offered=68, coordination, an old process was believed after a Refused
                    0xe07e70a929, offered=70, coordination, copies of a Promise repeated questions
                    0x92a29df7b5, offered=70, coordination, the same
                    0x574b691d23, duplication=0.3 frameBytes=300 keepEntries=200, register, the same
                    0x8d554b27c9, valueBytes=33062 safety=40s offered=74, coordination, an attempt was refused
                    0xeaf6de149d, offered=69, coordination, a lock was kept after a release with a stale token
                    0x5e999587c2, delayTail=0, register, a slow disk was still busy long after it was repaired
                    0x5e99958947, offered=110, coordination, a lock was requested again at another sidecar
                    0x515, electionTimeout=800ms heartbeat=100ms partitions=6 identities=12, register, \
                    a copy was known from its Refused alone
                    0xeef8ba99, offered=93, coordination, a place in a queue remained after a move
                    0x9875a8f407, offered=105, coordination, an application returned to a removed member
                    0xb9fb3b1915, offered=93, coordination, the run ended before a member learned of a put
                    0x6217ae3619, clients=1 safety=40s offered=2 electionTimeout=1s heartbeat=200ms \
                    delay=20ms clocks=0 sessionTtl=4s jobs=1, agents, a deaf observer stayed ready
                    0x9f39321661, offered=74, coordination, a slow handover looked like a timer
                    0xb443040195, offered=93, coordination, a member died between two answers to one release
                    0xb443040775, offered=81, coordination, a client asked a removed member 18 times in a row
                    0xf4389, safety=40s offered=96 windowBytes=1048576 frameBytes=262144 chunkBytes=131072 \
                    segmentBytes=1048576 snapshotEvery=100 historyRevisions=50, coordination, \
                    a request was given up before its new sidecar had proposed it
                    0xa9024, clients=1 safety=70s offered=2 electionTimeout=1s heartbeat=100ms \
                    clientTimeout=5s windowEntries=32 windowBytes=4194304 delayTail=0 duplication=0 \
                    corruption=0 clockDrift=0 crashes=0 pauses=0 partitions=0 clogs=0 closes=0 clocks=0 \
                    slowDisks=0 fullDisks=0 diskErrors=0 rots=0 volumes=0 identities=0 operators=0 \
                    memberships=0 transfers=0 overloads=0 lastingFaults=1 rho=10 margin=20ms sessionTtl=10s \
                    renewal=1s appSilence=20s waiting=4096 podFaults=0 jobs=0 failpoints=0, minority, \
                    the simulated check of a stale token failed instead of answering
                    0x3ced16b263, safety=40s offered=67 frameBytes=262144 chunkBytes=131072 \
                    segmentBytes=1048576 snapshotEvery=100 historyRevisions=50 oldStarts=0 levelAfter=2s, \
                    coordination, the reference set the clock of the tree with a refused command
                    0x4c4c7c, members=5, slowness, voters with waiting promises missed the last decision
                    0x6a8a64b941, offered=81 levelAfter=2s, coordination, \
                    an application relied on a session that it had asked to close
                    0x3ee0ebc5c4, clients=1 safety=70s offered=2 electionTimeout=1s heartbeat=100ms \
                    clientTimeout=5s windowEntries=32 windowBytes=4194304 reads=4096 delayTail=0 loss=0 \
                    corruption=0 diskTail=0 clockDrift=0 crashes=0 pauses=0 partitions=0 clogs=0 closes=0 \
                    clocks=0 slowDisks=0 fullDisks=0 diskErrors=0 rots=0 volumes=0 identities=0 operators=0 \
                    memberships=0 transfers=0 overloads=0 lastingFaults=1 rho=10 margin=20ms sessionTtl=10s \
                    renewal=1s appSilence=20s waiting=4096 oldStarts=0 podFaults=0 failpoints=0, minority, \
                    a starved member that could only send renewed sessions without a guarantee
                    """)
    void passes(String seed, String knobs, String subject, String fault) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8);
        int status = new Main(print, print)
                .run(List.of("--seed", seed, "--knobs", knobs, "--subject", subject));
        assertThat(status).as(() -> fault + "\n" + out.toString(StandardCharsets.UTF_8)).isZero();
    }
}
