package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CancelledReadsTest {
    private final Cluster cluster = new Cluster(1);

    @Test
    void aReadOfAFutureRevisionGivesItsPlaceBackWhenItIsCancelled() {
        Cluster.Node node = cluster.leader();
        long first = 1_000_000;
        node.step(LongStream.range(first, first + MemberOptions.DEFAULT.waitingMax())
                .mapToObj(id -> new MemberEvent.Read(id, new Consistency.AtLeast(1L << 60), Long.MAX_VALUE))
                .toArray(MemberEvent[]::new));
        assertThat(node.failureOf(node.read(Consistency.linearizable())).reason()).isEqualTo(Failure.BUSY);

        node.step(new MemberEvent.Cancel(first));

        long read = node.read(Consistency.linearizable());
        node.awaitAnswer(read);
        assertThat(node.answers.get(read)).isInstanceOf(Answer.MayRead.class);
    }
}
