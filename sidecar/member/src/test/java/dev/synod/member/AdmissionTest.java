package dev.synod.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.synod.bytes.Bytes;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Limits;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateMachine;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which commands a leader accepts when the state is nearly full. */
@Tag("slow")
final class AdmissionTest {
    private static final int SMALL = 10;
    private static final int LARGE = 1_000_000;

    private Cluster cluster = new Cluster(1);
    private Cluster.Node node = cluster.leader();
    private int puts;

    private Command put(Request request, String namespace, int keys, int valueBytes) {
        Operation[] operations = new Operation[keys];
        for (int i = 0; i < keys; i++) {
            operations[i] = new Operation.Put(namespace + "/" + ++puts, Bytes.of(new byte[valueBytes]));
        }
        return Command.Commit.of(request, operations);
    }

    /** Writes until there is no space, and returns the refusal. */
    private Reply.Refused fill(String namespace, int keys, int valueBytes) {
        Reply reply = node.reply(put(Request.NONE, namespace, keys, valueBytes));
        while (!(reply instanceof Reply.Refused refused)) {
            reply = node.reply(put(Request.NONE, namespace, keys, valueBytes));
        }
        assertThat(refused.reason()).isEqualTo(Refusal.STATE_QUOTA);
        return refused;
    }

    private static Command.AcquireLock lock(long session, String name) {
        return new Command.AcquireLock(Request.unremembered(session), name, "me", LockMode.EXCLUSIVE, 1,
                true);
    }

    private StateMachine state() {
        return node.member.state();
    }

    @Test
    void aStateFullOfValuesStillHasSpaceForSessionsAndLocks() {
        assertThat(fill("default", 1, LARGE).text()).contains("bytes of data", "allowed for values");

        long session = node.open(10_000);
        assertThat(node.replyOf(node.acquire(lock(session, "default/lock"), 0)))
                .isInstanceOf(Reply.Granted.class);
        assertThat(state().bytes()).isGreaterThan(13 << 20);
    }

    @Test
    void theDefaultStateHoldsMoreThan200000KeysOfTwentyBytes() {
        puts = 10_000_000;
        assertThat(fill("d", Limits.OPERATIONS_MAX, SMALL).text()).contains("raise the size of the state");

        var all = (Reply.Ranged) state().range(new Operation.Range(KeyRange.ALL, 1, true), 0);
        assertThat(all.found().count()).isGreaterThan(200_000);
        assertThat(state().memoryBytes()).isLessThan(Limits.memoryMax(Limits.STATE_BYTES_MAX));
    }

    @Test
    void deletedValuesFreeSpace() {
        fill("default", 1, LARGE);

        assertThat(node.reply(Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.ALL))))
                .isInstanceOf(Reply.Committed.class);
        cluster.await(() -> state().bytes() < 8 << 20);

        assertThat(node.reply(put(Request.NONE, "default", 1, LARGE))).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void commandsThatComeTogetherAreCountedTogether() {
        List<Long> ids = new ArrayList<>();
        MemberEvent[] events = new MemberEvent[8];
        for (int round = 0; round < 4; round++) {
            for (int i = 0; i < events.length; i++) {
                ids.add(1_000L + ids.size());
                events[i] = new MemberEvent.Submit(ids.getLast(), put(Request.NONE, "default", 1, LARGE),
                        Cluster.TIMEOUT);
            }
            node.step(events);
            ids.forEach(node::awaitAnswer);
        }

        assertThat(state().bytes()).isBetween(12L << 20, 14L << 20);
    }

    @Test
    void aRequestThatWasCarriedOutIsAnsweredAgainThoughTheStateIsFull() {
        Request request = new Request(node.open(10_000), 1, 0);
        Command first = put(request, "default", 1, LARGE);
        Reply reply = node.reply(first);
        fill("default", 1, LARGE);

        assertThat(reply).isInstanceOf(Reply.Committed.class);
        assertThat(node.reply(first)).isEqualTo(reply);
    }

    @Test
    void inAStateThatIsNearlyFullANamespaceDoesNotGrowBeyondItsShare() {
        node.reply(put(Request.NONE, "modest", 1, LARGE));
        assertThat(fill("greedy", Limits.OPERATIONS_MAX, SMALL).text()).contains("namespace \"greedy\"");
        assertThat(Math.max((double) state().bytes() / state().bytesMax(),
                (double) state().memoryBytes() / Limits.memoryMax(state().bytesMax())))
                .as("the first refusal comes well after SynodStateNearlyFull, at 60 %").isGreaterThan(0.65);

        assertThat(node.reply(put(Request.NONE, "modest", Limits.OPERATIONS_MAX, SMALL)))
                .isInstanceOf(Reply.Committed.class);
        assertThat(node.reply(put(Request.NONE, "new", Limits.OPERATIONS_MAX, SMALL)))
                .isInstanceOf(Reply.Committed.class);
    }

    @Test
    void aNamespaceWithSpaceDoesNotAdmitThePutsOfAnotherInTheSameCommit() {
        write("modest/a", SMALL);
        fill("greedy", 1, 100_000);
        var greedy = new Operation.Put("greedy/more", Bytes.of(new byte[100_000]));
        var modest = new Operation.Put("modest/b", Bytes.EMPTY);
        var read = new Operation.Range(KeyRange.of("greedy/none"), 1, true);

        assertThat(List.of(Command.Commit.of(Request.NONE, greedy, modest),
                new Command.Commit(Request.NONE, List.of(), List.of(modest), List.of(greedy), List.of())))
                .allSatisfy(commit -> assertThat(node.reply(commit)).isInstanceOfSatisfying(
                        Reply.Refused.class, refused -> assertThat(refused.text()).contains("\"greedy\"")));
        assertThat(node.reply(Command.Commit.of(Request.NONE, modest, read)))
                .isInstanceOf(Reply.Committed.class);
    }

    @Test
    void historyDoesNotKeepANamespaceOutAfterItHasDeletedValues() {
        write("modest/a", SMALL);
        fill("greedy", 1, 100_000);
        node.reply(Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.prefix("greedy/2"))));

        for (int i = 0; i < 500; i++) {
            assertThat(write("greedy/busy", 16_000)).as("write %d", i).isInstanceOf(Reply.Committed.class);
        }
    }

    private Reply write(String key, int bytes) {
        return node.reply(Command.Commit.of(Request.NONE, new Operation.Put(key, Bytes.of(new byte[bytes]))));
    }

    private void fillWithPreviews() {
        for (int bytes : List.of(50_000, 1_000)) {
            Reply reply;
            do {
                reply = write("preview-" + ++puts + "/left", bytes);
            } while (reply instanceof Reply.Committed);
        }
    }

    @Test
    void aJobThatExistsContinuesWhenOtherNamespacesHaveFilledTheState() {
        write("shop/_synod-job/report", 1_000);
        write("shop/colour", 1_000);
        write("small/_synod-job/report", 1_000);
        write("small/colour", LARGE / 2);
        for (int i = 0; i < 3; i++) {
            write("shop/" + i, LARGE);
        }
        fillWithPreviews();

        long session = node.open(10_000);
        assertThat(node.reply(lock(session, "shop/report"))).isInstanceOf(Reply.Granted.class);
        assertThat(List.of(write("shop/_synod-job/report", 999), write("small/_synod-job/report", 8_000)))
                .hasOnlyElementsOfType(Reply.Committed.class);
        assertThat(node.reply(lock(node.open(10_000), "shop/report"))).isNotInstanceOf(Reply.Refused.class);
        assertThat(node.reply(lock(node.open(10_000), "shop/report"))).isInstanceOf(Reply.Refused.class);
        assertThat(List.of(node.reply(lock(session, "shop/new")), write("shop/_synod-job/new", 1_000),
                write("shop/colour", 1_000), write("shop/_synod-job/report", 999),
                write("small/_synod-job/report", 20_000)))
                .hasOnlyElementsOfType(Reply.Refused.class);
    }

    private Reply writeRun(String namespace, String outcome, int bytes) {
        byte[] record = ("synod-job 1\n@daily\n" + outcome + "\t" + "0".repeat(bytes))
                .getBytes(StandardCharsets.UTF_8);
        return node.reply(Command.Commit.of(Request.NONE,
                new Operation.Put(namespace + "/_synod-job/report", Bytes.of(record))));
    }

    @Test
    void aboveItsShareANamespaceEndsItsRunButStartsNoOther() {
        writeRun("shop", "RUNNING", 1_000);
        for (int i = 0; i < 3; i++) {
            write("shop/" + i, LARGE);
        }
        fillWithPreviews();

        assertThat(writeRun("shop", "FAILED", 3_000)).as("too much").isInstanceOf(Reply.Refused.class);
        assertThat(writeRun("shop", "FAILED", 1_200)).isInstanceOf(Reply.Committed.class);
        assertThat(List.of(writeRun("shop", "RUNNING", 100), writeRun("shop", "FAILED", 1_400)))
                .hasOnlyElementsOfType(Reply.Refused.class);
    }

    @Test
    void eachRunThatStartsEndsWhileJobsFillTheirPartOfTheReserve() {
        List<String> teams = IntStream.range(0, 200).mapToObj(number -> "team-" + number).toList();
        teams.forEach(team -> writeRun(team, "SUCCEEDED", 1));
        fillWithPreviews();

        int started = 0;
        for (String team : teams) {
            if (writeRun(team, "RUNNING", 8_000) instanceof Reply.Committed) {
                started++;
                assertThat(writeRun(team, "SUCCEEDED", 8_900)).isInstanceOf(Reply.Committed.class);
            }
        }
        assertThat(started).isStrictlyBetween(0, teams.size());
    }

    @Test
    void growingRecordsOfJobsDoNotTakeTheSpaceOfOtherTeams() {
        write("shop/colour", 1);
        for (int bytes : List.of(1, 16_000)) {
            for (int i = 0; i < 1_000; i++) {
                write("greedy/_synod-job/" + i, bytes);
            }
        }
        assertThat(write("shop/colour", LARGE)).isInstanceOf(Reply.Committed.class);
    }

    @Test
    void abandonedNamespacesAndGrowingJobsLeaveSpaceForTheLocksOfASmallTeam() {
        write("shop/colour", LARGE / 2);
        for (int i = 0; i < 200; i++) {
            write("greedy/_synod-job/" + i, 1);
        }
        fillWithPreviews();
        for (int i = 0; i < 200; i++) {
            write("greedy/_synod-job/" + i, 12_000);
        }

        assertThat(state().bytes()).isBetween(14L << 20, (15L << 20) + 1_000);
        assertThat(node.reply(lock(node.open(10_000), "shop/lock"))).isInstanceOf(Reply.Granted.class);
    }

    @Test
    void aStepDoesNotDecodeCommandsThatWaitForTheWindow() {
        cluster.holdDisks = true;
        for (int i = 0; i < 7; i++) {
            node.submit(put(Request.NONE, "default", 1, LARGE));
        }
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 10; i++) {
            node.step(new MemberEvent.Tick());
        }
        assertThat(node.member.requestsWaiting()).isEqualTo(7);
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(LARGE);
    }

    @Test
    void aNamespaceBelowItsShareOfTheBytesGrowsUntilTheStateIsFull() {
        for (int i = 0; i < 70; i++) {
            node.reply(put(Request.NONE, "first", 1, LARGE / 10));
        }
        fill("second", 1, LARGE / 10);

        assertThat(state().bytes()).isGreaterThan(14_000_000);
    }

    @Test
    void theSharesHoldForLargeValuesToo() {
        node.reply(put(Request.NONE, "modest", 1, SMALL));
        assertThat(fill("greedy", 1, LARGE).text()).contains("namespace \"greedy\"");

        assertThat(node.reply(put(Request.NONE, "modest", 1, LARGE))).isInstanceOf(Reply.Committed.class);
    }
}
