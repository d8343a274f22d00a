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
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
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

    /** The teams are greedy, modest, and then team-2 and so on. */
    private List<String> separate(int count) {
        List<String> teams = Stream.concat(Stream.of("greedy", "modest"),
                IntStream.range(2, count).mapToObj(i -> "team-" + i)).limit(count).toList();
        node.member.separateTeams(Set.copyOf(teams));
        return teams;
    }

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
        separate(teams);
        long session = session("greedy");

        assertThat(fill(i -> put("greedy/" + i))).contains("namespace \"greedy\"");
        assertThat(fill(i -> lock(session, "greedy/" + "x".repeat(200) + i))).contains("\"greedy\"");
        assertThat(fill(_ -> open("greedy", Limits.LABELS_MAX - 1))).contains("sessions of", "greedy");
        assertAnotherTeamWorks();
    }

    /** The guaranteed share in bytes of large values, less one value and the overhead of each. */
    private static long guaranteed(int teams) {
        return (long) (0.95 * (2 << 20) * 1.5 * 7 / 8 * 3 / 8 / Math.max(2, teams) * 3 / 4) - 2 * LARGE;
    }

    /** The model: a team that has stored less than its guaranteed share is never refused. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void eachTeamCanUseItsShareWhateverTheOthersHaveStoredFirst(long seed) {
        var random = new Random(seed);
        List<String> teams = new ArrayList<>(separate(2 + random.nextInt(5)));
        int count = teams.size();
        long session = session("anybody");
        long names = 0;
        long changes = 0;
        create(session, ++changes, "/teams");
        for (String team : teams) {
            create(session, ++changes, "/teams/" + team);
        }
        teams.add("no-team");
        Collections.shuffle(teams, random);

        for (String team : teams) {
            long stored = 0;
            for (Reply reply = null; !(reply instanceof Reply.Refused); stored += LARGE) {
                String name = "/" + ++names;
                if (random.nextInt(4) > 0 || team.equals("no-team")) {
                    reply = put(team + name);
                } else {
                    reply = create(session, changes + 1, "/teams/" + team + name);
                    changes += reply instanceof Reply.Refused ? 0 : 1;
                }
            }
            if (!team.equals("no-team")) {
                assertThat(stored).as("%s of %s", team, teams).isGreaterThan(guaranteed(count));
            }
        }
    }

    @Test
    void locksAndSessionsOfOneTeamLeaveTheSharesOfTheOthers() {
        List<String> teams = separate(3);
        long session = session("greedy");
        fill(i -> lock(session, "greedy/" + "x".repeat(200) + i));
        fill(_ -> open("greedy", Limits.LABELS_MAX - 1));

        for (String team : teams.subList(1, 3)) {
            fill(i -> put(team + "/" + i));
            assertThat(node.member.state().memoryBytesOf(team) * 3 / 4).isGreaterThan(guaranteed(3));
        }
    }

    @Test
    void valuesOfOneTeamAndLocksOfSeveralLeaveTheShareOfTheLast() {
        List<String> teams = separate(5);
        long session = session("greedy");
        fill(i -> put("greedy/" + i));
        teams.subList(2, 5).forEach(team -> fill(i -> lock(session, team + "/" + "x".repeat(200) + i)));

        fill(i -> put("modest/" + i));

        assertThat(node.member.state().memoryBytesOf("modest") * 3 / 4).isGreaterThan(guaranteed(5));
    }

    @Test
    void historyDoesNotStopANamespaceJustBelowItsLimit() {
        separate(3);
        IntStream.range(0, 34).forEach(i -> put("default/" + i));

        for (int i = 0; i < 20; i++) {
            assertThat(put("default/0")).isInstanceOf(Reply.Committed.class);
            cluster.pass(500);
        }
    }

    /** As after an upgrade from a release that kept no shares. */
    @Test
    void teamsThatAreAddedToAHalfFullStateStopNoLockNoNodeOutsideAndKeepHistory() {
        IntStream.range(0, 65)
                .forEach(i -> assertThat(put("default/" + i)).isInstanceOf(Reply.Committed.class));
        separate(3);

        assertThat(put("default/more")).isInstanceOf(Reply.Refused.class);
        long session = session("anybody");
        assertThat(lock(session, "default/lock")).isInstanceOf(Reply.Granted.class);
        assertThat(lock(session, "shared/lock")).isInstanceOf(Reply.Granted.class);
        assertThat(create(session, 1, "/outside")).isEqualTo(new Reply.Done(true));
        put("modest/a");
        put("modest/a");
        cluster.pass(1_000);
        assertThat(node.member.state().historyBytes()).isGreaterThan(LARGE);
        assertThat(node.member.memoryBytesKept()).isGreaterThan(2 * guaranteed(3));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void oneTeamCanUseMostOfTheState(int teams) {
        separate(teams);

        fill(i -> put("greedy/" + i));

        assertThat(node.member.state().bytes()).isGreaterThan((2 << 20) / 2);
    }

    @Test
    void aTeamDoesNotEscapeItsShareByUsingAllLabels() {
        assertThat(fill(_ -> open("greedy", Limits.LABELS_MAX))).contains("sessions of");
        assertAnotherTeamWorks();
    }

    @Test
    void nodesCountTowardsTheShareOfTheirTeam() {
        separate(3);
        long session = session("greedy");
        create(session, 1, "/teams");
        create(session, 2, "/teams/greedy");

        assertThat(fill(i -> create(session, i + 2, "/teams/greedy/" + i))).contains("\"greedy\"");
        assertAnotherTeamWorks();
    }

    @Test
    void nodesOutsideTheTeamsLeaveTheirShares() {
        List<String> teams = separate(3);
        long session = session("anybody");

        assertThat(fill(i -> create(session, i, "/" + i))).contains("outside /teams");

        assertThat(node.member.state().bytes()).isGreaterThan((2 << 20) / 3);
        for (String team : teams) {
            fill(i -> put(team + "/" + i));
            assertThat(node.member.state().memoryBytesOf(team) * 3 / 4).isGreaterThan(guaranteed(3));
        }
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
