package dev.synod.member.tree;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.member.Cluster;
import dev.synod.member.MemberEvent;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.TreeAnswered;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import dev.synod.state.tree.TreeOutcome.Result;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks how a write is answered that was refused for lack of space while a copy of it was on its way. */
final class TreeWritesTest {
    private static final long SESSION = 1;
    private static final long GENERATION = 1;

    private final Cluster cluster = new Cluster(1);
    private final List<String> hungUp = new ArrayList<>();
    private final TreeWrites<String> writes = new TreeWrites<>(cluster.leader().host(),
            new TreeInput.Connected(cluster.nextId(), SESSION, GENERATION, Cluster.TIMEOUT),
            hungUp::add, () -> {});

    private @Nullable TreeOutcome answerTo(TreeOutcome outcome) {
        Cluster.Node leader = cluster.leader();
        leader.step(new MemberEvent.DiskFull(true, 100_000));
        writes.propose(List.of(),
                List.of(List.of(new TreeOperation.Create("/a", Bytes.EMPTY, Acls.OPEN, 0, -1))));
        leader.step(new MemberEvent.Tick());
        assertThat(writes.hasIgnored()).as("whether it was refused, and will be proposed again").isTrue();
        assertThat(hungUp).isEmpty();
        return writes.answer(new TreeAnswered(SESSION, GENERATION, 1, 0, 1, outcome));
    }

    @Test
    void aCopyThatTookEffectIsAnsweredWithItsOutcome() {
        var created = new TreeOutcome.Done(
                List.of(new Result("/a", new Stat(1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 1))));
        assertThat(answerTo(created)).isEqualTo(created);
    }

    @Test
    void aRefusedWriteIsAnsweredWithAnError() {
        assertThat(answerTo(new TreeOutcome.Done(List.of(new Result("/", null)))))
                .isEqualTo(new TreeOutcome.Failed(0, ErrorCode.SYSTEM_ERROR));
    }
}
