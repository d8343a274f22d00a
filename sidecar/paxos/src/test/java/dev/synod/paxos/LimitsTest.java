package dev.synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Every queue of a member has a limit, and reports when it is full (I18). */
final class LimitsTest {
    private static final int READS = 3;
    private static final int WINDOW = 4;
    private static final int WINDOW_BYTES = 400;

    private final ScriptedGroup group =
            new ScriptedGroup(
                    new Options(1, 0, WINDOW, WINDOW_BYTES, 1 << 20, 64, READS), new SeededRandom(1),
                    new Trace());
    private final Effects out = new Effects();

    private Replica ledBy1(int voters) {
        group.trace().level(Trace.Level.NONE);
        group.found(voters, true);
        group.step(group.member("1"), new Event.Campaign());
        group.settle();
        return group.member("1").running();
    }

    private Effects step(Replica replica, Event event) {
        out.clear();
        replica.step(group.nowNanos(), event, out);
        return out;
    }

    private static Event propose(int... bytes) {
        List<Bytes> commands = new ArrayList<>();
        for (int length : bytes) {
            commands.add(Bytes.of(new byte[length]));
        }
        return new Event.Propose(commands);
    }

    // ---- reads ----------------------------------------------------------------------------------------

    @Test
    void aLeaderLimitsTheReadsThatWait() {
        Replica leader = ledBy1(3);
        for (int id = 1; id <= READS; id++) {
            assertThat(step(leader, new Event.Read(id)).reads()).isEmpty();
        }
        assertThat(step(leader, new Event.Read(9)).reads()).containsExactly(new Effects.ReadOutcome(9, -1));
        assertThat(leader.readsQueued()).isEqualTo(READS);
    }

    @Test
    void aFollowerLimitsTheEntriesThatItRequests() {
        ledBy1(3);
        Replica follower = group.member("2").running();
        for (int id = 1; id <= READS; id++) {
            assertThat(step(follower, new Event.Read(id)).outgoing()).hasSize(1);
        }
        Effects refused = step(follower, new Event.Read(9));
        assertThat(refused.reads()).containsExactly(new Effects.ReadOutcome(9, -1));
        assertThat(refused.outgoing()).isEmpty();
    }

    @Test
    void readsOfOthersCountAgainstTheLeadersLimitAndAreRefusedByAnswer() {
        ledBy1(3);
        ScriptedMember asking = group.member("2");
        for (int id = 1; id <= READS; id++) {
            group.step(group.member("1"), new Event.Read(id));
        }
        group.step(asking, new Event.Read(9));
        group.deliver(flight -> flight.isOn("2", "1"));
        assertThat(group.member("1").running().readsQueued()).isEqualTo(READS);
        assertThat(asking.running().readsQueued()).isEqualTo(1);
        group.deliver(flight -> flight.envelope().message() instanceof Message.ReadReply);
        assertThat(asking.running().readsQueued()).isZero();
    }

    // ---- proposals ------------------------------------------------------------------------------------

    @Test
    void theNumberOfUndecidedEntriesIsLimited() {
        Replica leader = ledBy1(3);
        assertThat(step(leader, propose(1, 1, 1)).refusal()).isNull();
        assertThat(step(leader, propose(1, 1)).refusal()).isEqualTo(Effects.Refusal.BUSY);
        assertThat(step(leader, propose(1)).refusal()).isNull();
        assertThat(step(leader, propose(1)).refusal()).isEqualTo(Effects.Refusal.BUSY);
        assertThat(leader.last() - leader.decided()).isEqualTo(WINDOW);
    }

    @Test
    void aChangeOfMembersWaitsForTheWindowLikeACommand() {
        Replica leader = ledBy1(3);
        step(leader, propose(1, 1, 1, 1));
        UUID newcomer = ScriptedGroup.uuid("4");
        assertThat(step(leader, new Event.AddObserver(newcomer, "m4")).refusal())
                .isEqualTo(Effects.Refusal.BUSY);
        List<UUID> voters = List.of(ScriptedGroup.uuid("1"), ScriptedGroup.uuid("2"));
        assertThat(step(leader, new Event.Reconfigure(0, voters)).refusal()).isEqualTo(Effects.Refusal.BUSY);
    }

    @Test
    void whenTheBytesOfTheWindowAreFullNothingMoreIsTaken() {
        Replica leader = ledBy1(3);
        assertThat(step(leader, propose(WINDOW_BYTES)).refusal()).as("one at a time, however large").isNull();
        assertThat(step(leader, propose(1)).refusal()).isEqualTo(Effects.Refusal.BUSY);
    }

    @Test
    void newBytesCountAgainstTheWindowToo() {
        Replica leader = ledBy1(3);
        assertThat(step(leader, propose(WINDOW_BYTES / 2)).refusal()).isNull();
        assertThat(step(leader, propose(WINDOW_BYTES / 2)).refusal()).isEqualTo(Effects.Refusal.BUSY);
        assertThat(step(leader, propose(WINDOW_BYTES / 4)).refusal()).as("what fits").isNull();
    }

    @Test
    void commandsThatCanNeverFitAreRefusedWithTheReason() {
        Replica leader = ledBy1(3);
        Effects many = step(leader, propose(1, 1, 1, 1, 1));
        assertThat(many.refusal()).isEqualTo(Effects.Refusal.NOT_ALLOWED);
        assertThat(many.refusalReason()).contains("5 commands", "at most 4");
        Effects large = step(leader, propose(WINDOW_BYTES / 2, WINDOW_BYTES / 2));
        assertThat(large.refusal()).isEqualTo(Effects.Refusal.NOT_ALLOWED);
        assertThat(large.refusalReason()).contains("at most 400");
    }

    @Test
    void refusedCommandsChangeNothing() {
        Replica leader = ledBy1(3);
        step(leader, propose(1));
        long before = leader.fingerprint();
        Effects refused = step(leader, propose(1, 1, 1, 1));
        assertThat(refused.refusal()).isEqualTo(Effects.Refusal.BUSY);
        assertThat(refused.records()).isEmpty();
        assertThat(refused.outgoing()).isEmpty();
        assertThat(refused.proposedFrom()).isZero();
        assertThat(leader.fingerprint()).isEqualTo(before);
    }

    @Test
    void aPeerThatAcknowledgesNothingIsSentOneWindow() {
        Replica leader = ledBy1(3);
        group.cut("3", "1");
        for (int round = 0; round < 5; round++) {
            group.step(group.member("1"), propose(1, 1));
            group.settle();
        }
        assertThat(leader.decided()).isEqualTo(11);
        assertThat(group.member("3").running().last()).isEqualTo(1 + WINDOW);
    }

    @Test
    void aPeerThatAcknowledgesNothingIsSentOneWindowOfBytes() {
        ledBy1(3);
        group.cut("3", "1");
        for (int round = 0; round < 3; round++) {
            group.step(group.member("1"), propose(WINDOW_BYTES / 2));
            group.settle();
        }
        assertThat(group.member("3").running().last()).as("one of them fits, not two").isEqualTo(2);
    }

    @Test
    void aPeerThatHasEverythingElseIsSentALargerEntryThanTheWindow() {
        ledBy1(3);
        group.step(group.member("1"), propose(3 * WINDOW_BYTES));
        group.settle();
        assertThat(group.member("3").running().last()).isEqualTo(2);
        assertThat(group.member("3").running().decided()).isEqualTo(2);
    }

    // ---- observers ------------------------------------------------------------------------------------

    @Test
    void theNumberOfObserversIsLimited() {
        Replica leader = ledBy1(1);
        for (int i = 0; i < Configuration.OBSERVERS_MAX; i++) {
            group.step(group.member("1"), new Event.AddObserver(new UUID(9, i), "o" + i));
            if (i < Configuration.OBSERVERS_MAX - 1) {
                group.settle();
            }
        }
        Effects refused = step(leader, new Event.AddObserver(new UUID(9, 99), "o99"));
        assertThat(refused.refusal()).as("one of the most is undecided")
                .isEqualTo(Effects.Refusal.NOT_ALLOWED);
        assertThat(refused.refusalReason()).contains("64 observers");
        group.settle();
        assertThat(step(leader, new Event.AddObserver(new UUID(9, 0), "o0")).refusal())
                .as("who is here already").isNull();
        assertThat(leader.configuration().observers()).hasSize(Configuration.OBSERVERS_MAX);
        assertThat(leader.configuration().nextNumber()).isEqualTo(2 + Configuration.OBSERVERS_MAX);
    }

    // ---- who does not lead ----------------------------------------------------------------------------

    @Test
    void onlyTheLeaderAcceptsCommands() {
        ledBy1(3);
        Replica follower = group.member("2").running();
        UUID other = ScriptedGroup.uuid("3");
        for (Event event : List.of(
                propose(1),
                new Event.AddObserver(other, "m3"),
                new Event.RemoveObserver(other),
                new Event.Reconfigure(0, List.of(other)),
                new Event.TransferTo(other))) {
            assertThat(step(follower, event).refusal()).as("%s", event).isEqualTo(Effects.Refusal.NOT_LEADER);
        }
    }

    // ---- the log ------------------------------------------------------------------------------------------

    private static final int LOG_BYTES = 4_000;

    private static ScriptedGroup withLimitedLog() {
        Options options = Options.DEFAULT.withLogBytesMax(LOG_BYTES);
        ScriptedGroup limited = new ScriptedGroup(options, new SeededRandom(1), new Trace());
        limited.trace().level(Trace.Level.NONE);
        limited.found(3, true);
        limited.step(limited.member("1"), new Event.Campaign());
        limited.settle();
        return limited;
    }

    /**
     * The state of all decided entries as a snapshot, which leaves the entries above {@code base} in the log.
     */
    private static Event.SnapshotTaken snapshotOf(Replica replica, long base) {
        SnapshotRef ref = new SnapshotRef(replica.decided(), 1, Bytes.of(new byte[32]));
        return new Event.SnapshotTaken(
                new Snapshot(ref, replica.configuration(), replica.seal()),
                Math.min(base, replica.decided()));
    }

    @Test
    void aLeaderWhoseLogIsFullTakesCommandsAgainAfterASnapshot() {
        ScriptedGroup limited = withLimitedLog();
        ScriptedMember leader = limited.member("1");
        for (int i = 0; i < 100; i++) {
            limited.step(leader, propose(100));
            limited.settle();
        }
        Replica replica = leader.running();
        assertThat(replica.logBytes()).isLessThanOrEqualTo(LOG_BYTES).isGreaterThan(LOG_BYTES / 2);
        assertThat(replica.decided()).isEqualTo(replica.last());
        assertThat(step(replica, propose(100)).refusal()).isEqualTo(Effects.Refusal.BUSY);
        limited.step(leader, snapshotOf(replica, replica.decided()));
        limited.settle();
        assertThat(replica.logBytes()).isZero();
        assertThat(step(replica, propose(100)).refusal()).isNull();
    }

    @Test
    void aFollowerWithAFullLogContinuesAfterASnapshot() {
        ScriptedGroup limited = withLimitedLog();
        ScriptedMember leader = limited.member("1");
        ScriptedMember follower = limited.member("2");
        for (int i = 0; i < 40; i++) {
            limited.step(leader, propose(100));
            limited.settle();
            for (ScriptedMember other : List.of(leader, limited.member("3"))) {
                if (other.running().logBytes() > LOG_BYTES / 2) {
                    limited.step(other, snapshotOf(other.running(), follower.running().last()));
                    limited.settle();
                }
            }
        }
        Replica replica = follower.running();
        assertThat(replica.logFull()).isTrue();
        assertThat(replica.logBytes()).isLessThanOrEqualTo(LOG_BYTES + 200);
        assertThat(leader.running().decided()).isGreaterThan(replica.last());
        limited.step(follower, snapshotOf(replica, replica.decided()));
        limited.run(300_000_000);
        assertThat(replica.last()).isEqualTo(leader.running().last());
    }

    // ---- the disk -----------------------------------------------------------------------------------------

    private static final long SPACE_BYTES = 40_000;

    private static Event freeing(int bytes) {
        return new Event.Propose(List.of(Bytes.of(new byte[bytes])), true);
    }

    @Test
    void aFullDiskAcceptsCommandsThatFreeSpaceIfTheyFit() {
        ledBy1(3);
        for (String name : List.of("1", "2", "3")) {
            group.step(group.member(name), new Event.DiskFull(true, SPACE_BYTES));
        }
        Replica leader = group.member("1").running();
        assertThat(step(leader, propose(1)).refusal()).isEqualTo(Effects.Refusal.DISK_FULL);
        int taken = 0;
        long before = leader.decided();
        while (taken < 1_000) {
            group.step(group.member("1"), freeing(100));
            group.settle();
            if (leader.decided() == before + taken) {
                break;
            }
            taken++;
        }
        assertThat(taken).isBetween(20, (int) SPACE_BYTES / 100);
        assertThat(step(leader, freeing(100)).refusal()).isEqualTo(Effects.Refusal.DISK_FULL);
        group.step(group.member("1"), new Event.DiskFull(false));
        assertThat(step(leader, propose(1)).refusal()).isNull();
    }

    @Test
    void entriesThatTheVolumeHasCountedDoNotTakeSpaceTwice() {
        Replica leader = ledBy1(1);
        long underWay = step(leader, new Event.DiskFull(true, SPACE_BYTES)).batchSequence();
        for (int i = 0; i < 1_000; i++) {
            Effects taken = step(leader, freeing(100));
            assertThat(taken.refusal()).as("command %s", i).isNull();
            long next = taken.batchSequence();
            step(leader, new Event.Durable(underWay));
            step(leader, new Event.DiskFull(true, SPACE_BYTES));
            underWay = next;
        }
    }

    @Test
    void aFollowerWithAFullDiskAcceptsEntriesAsSoonAsThereIsSpace() {
        ledBy1(3);
        group.cut("1", "3");
        group.step(group.member("1"), propose(1, 1, 1));
        group.settle();
        group.heal();
        Replica follower = group.member("3").running();
        group.step(group.member("3"), new Event.DiskFull(true, 17_000));
        group.step(group.member("2"), new Event.Campaign());
        group.settle();
        assertThat(follower.last()).isEqualTo(1);
        group.step(group.member("3"), new Event.DiskFull(true, SPACE_BYTES));
        assertThat(follower.last()).isEqualTo(group.member("2").running().last());
    }

    @Test
    void votersWhoseDisksAreAllFullStillElectALeader() {
        ScriptedGroup timed = new ScriptedGroup(Options.DEFAULT, new SeededRandom(1), new Trace());
        timed.trace().level(Trace.Level.NONE);
        timed.found(3, true);
        for (String name : List.of("1", "2", "3")) {
            timed.step(timed.member(name), new Event.DiskFull(true, SPACE_BYTES));
        }
        timed.run(10_000_000_000L);
        assertThat(List.of("1", "2", "3"))
                .anyMatch(name -> timed.member(name).running().role() == Role.LEADER);
    }
}
