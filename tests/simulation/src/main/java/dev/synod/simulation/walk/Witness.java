package dev.synod.simulation.walk;

import dev.synod.paxos.Ballot;
import java.util.Arrays;

/**
 * The facts about one member that the oracle remembers, over all its processes. Immutable.
 *
 * @param decided the log that it knows to be decided; in searches with reads, the longest one that it ever
 *     knew
 * @param voted the longest log that its volume ever had, for each ballot
 * @param led the log with which it began to lead, by ballot, only for its current leadership
 * @param floor the index that its current read must reach; -1 for none
 */
record Witness(LogNode decided, Logs voted, Logs led, long floor) {
    /** Logs by ballot, in the order in which the ballots appeared. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Logs(Ballot[] ballots, LogNode[] logs) {
        static final Logs NONE = new Logs(new Ballot[0], new LogNode[0]);

        /** The position of {@code ballot}, or -1. */
        int find(Ballot ballot) {
            for (int i = 0; i < ballots.length; i++) {
                if (ballots[i].equals(ballot)) {
                    return i;
                }
            }
            return -1;
        }

        Logs with(Ballot ballot, LogNode log) {
            int at = find(ballot);
            if (at >= 0) {
                LogNode[] changed = logs.clone();
                changed[at] = log;
                return new Logs(ballots, changed);
            }
            Ballot[] moreBallots = Arrays.copyOf(ballots, ballots.length + 1);
            LogNode[] moreLogs = Arrays.copyOf(logs, logs.length + 1);
            moreBallots[ballots.length] = ballot;
            moreLogs[logs.length] = log;
            return new Logs(moreBallots, moreLogs);
        }

        long key() {
            long sum = 0;
            for (int i = 0; i < ballots.length; i++) {
                sum += Hash.add(Hash.of(ballots[i]), logs[i].key);
            }
            return sum;
        }
    }

    static Witness of(LogNode root) {
        return new Witness(root, Logs.NONE, Logs.NONE, -1);
    }

    Witness withDecided(LogNode log) {
        return new Witness(log, voted, led, floor);
    }

    Witness withVote(Ballot ballot, LogNode log) {
        return new Witness(decided, voted.with(ballot, log), led, floor);
    }

    Witness withLed(Logs logs) {
        return new Witness(decided, voted, logs, floor);
    }

    Witness withFloor(long index) {
        return new Witness(decided, voted, led, index);
    }

    long key() {
        return Hash.add(Hash.add(Hash.add(decided.key, voted.key()), led.key()), floor);
    }
}
