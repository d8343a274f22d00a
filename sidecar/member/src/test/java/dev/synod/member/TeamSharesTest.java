package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Label;
import dev.synod.state.Level;
import dev.synod.state.Limits;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeOperation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One team takes all that it gets of a small state. Another one has stored nothing yet, and still works. */
@Tag("slow")
final class TeamSharesTest {
    private static final int LARGE = 20_000;

    private final Cluster cluster =
            new Cluster(1, MemberOptions.DEFAULT.knowing(Level.KNOWN, 0, 2 << 20));
    private final Cluster.Node node = cluster.leader();
    private int opened;

    private Reply open(String team, int moreLabels) {
        List<Label> labels = new ArrayList<>();
        for (int i = 0; i < moreLabels; i++) {
            labels.add(new Label("a" + (char) ('a' + i), "x".repeat(Limits.TEXT_BYTES_MAX)));
        }
        if (labels.size() < Limits.LABELS_MAX) {
            labels.add(new Label(Label.KUBERNETES_NAMESPACE, team));
        }
        return node.reply(new Command.OpenSession(Limits.TTL_MILLIS_MAX, "app", labels,
                Bytes.of(ByteBuffer.allocate(32).putInt(++opened).array())));
    }

    private long session(String team) {
        return ((Reply.Attached) open(team, 0)).session();
    }

    private Reply put(String key) {
        return node.reply(Command.Commit.of(Request.NONE, new Operation.Put(key, Bytes.of(new byte[LARGE]))));
    }

    private Reply lock(long session, String name) {
        return node.reply(new Command.AcquireLock(Request.unremembered(session), name, "me",
                LockMode.EXCLUSIVE, 1, true));
    }

    private Reply create(long session, long number, String path) {
        var create = new TreeOperation.Create(path, Bytes.of(new byte[LARGE]), Acls.OPEN, 0, -1);
        return node.reply(new TreeCommand.ChangeTree(session, 1, number, List.of(), List.of(List.of(create)))
                .asCommand());
    }

    /** Repeats a step with the numbers from 1 until it is refused, and returns the reason. */
    private static String fill(IntFunction<Reply> step) {
        for (int i = 1; i < 100_000; i++) {
            if (step.apply(i) instanceof Reply.Refused refused) {
                assertThat(refused.reason()).as(refused.text()).isEqualTo(Refusal.STATE_QUOTA);
                return refused.text();
            }
        }
        throw new AssertionError("nothing was refused");
    }

    private void assertAnotherTeamWorks() {
        long session = session("modest");
        assertThat(lock(session, "modest/lock")).isInstanceOf(Reply.Granted.class);
        assertThat(put("modest/_synod-job/report")).isInstanceOf(Reply.Committed.class);
        assertThat(create(session, 1, "/teams/modest")).isEqualTo(new Reply.Done(true));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 300})
    void valuesLocksAndSessionsOfOneTeamLeaveSpaceForAnother(int teams) {
        node.member.separateTeams(teams);
        long session = session("greedy");

        assertThat(fill(i -> put("greedy/" + i))).contains("namespace \"greedy\"");
        assertThat(fill(i -> lock(session, "greedy/" + "x".repeat(200) + i))).contains("\"greedy\"");
        assertThat(fill(_ -> open("greedy", Limits.LABELS_MAX - 1))).contains("sessions of", "greedy");
        assertAnotherTeamWorks();
    }

    @Test
    void aTeamDoesNotEscapeItsShareByUsingAllLabels() {
        assertThat(fill(_ -> open("greedy", Limits.LABELS_MAX))).contains("sessions of");
        assertAnotherTeamWorks();
    }

    @Test
    void nodesCountTowardsTheShareOfTheirTeam() {
        node.member.separateTeams(3);
        long session = session("greedy");
        create(session, 1, "/teams");
        create(session, 2, "/teams/greedy");

        assertThat(fill(i -> create(session, i + 2, "/teams/greedy/" + i))).contains("\"greedy\"");
        assertAnotherTeamWorks();
    }

    @Test
    void storedRepliesStopOnlyTheirSessionUntilItAcknowledgesThem() {
        put("greedy/a");
        long session = session("greedy");
        var read = new Operation.Range(KeyRange.of("greedy/a"), 1, false);
        var delete = new Operation.Delete(KeyRange.of("greedy/b"));

        assertThat(fill(i -> node.reply(Command.Commit.of(new Request(session, i, 0), read))))
                .contains("stored replies", "greedy");
        assertThat(node.reply(Command.Commit.of(new Request(session, 2_000, 0), delete)))
                .isInstanceOf(Reply.Refused.class);
        assertAnotherTeamWorks();
        assertThat(node.reply(Command.Commit.of(new Request(session, 2_001, 2_001), read)))
                .isInstanceOf(Reply.Committed.class);
        assertThat(node.member.state().repliesBeyond(2 * LARGE, new Request(session, 2_002, 0))).isNull();
    }
}
