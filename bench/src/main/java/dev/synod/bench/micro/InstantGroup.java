package dev.synod.bench.micro;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Effects;
import dev.synod.paxos.Event;
import dev.synod.paxos.Options;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Replica;
import dev.synod.paxos.Role;
import dev.synod.paxos.Seal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Three replicas in one thread. Their disks and their network take no time, so that only the replicas
 * themselves are measured. Not thread-safe.
 */
final class InstantGroup {
    private static final UUID CLUSTER = new UUID(1, 1);
    private static final List<UUID> MEMBERS = List.of(new UUID(2, 1), new UUID(2, 2), new UUID(2, 3));

    private record Due(Replica member, Event event) {}

    private final List<Replica> replicas = new ArrayList<>();
    private final ArrayDeque<Due> due = new ArrayDeque<>();
    private final Effects effects = new Effects();
    private final Replica leader;
    private long nowNanos;
    private byte[] lastFrame = new byte[0];

    /** Starts the replicas, and lets them elect a leader. */
    InstantGroup() {
        Configuration voters =
                Configuration.initial(MEMBERS, MEMBERS.stream().map(uuid -> uuid + ":7401").toList());
        SeededRandom random = new SeededRandom(1);
        for (UUID uuid : MEMBERS) {
            replicas.add(new Replica(
                    new Recovered(CLUSTER, uuid, 1, uuid.getLeastSignificantBits(), true, Ballot.BOTTOM,
                            Ballot.BOTTOM, Seal.NONE, voters, 0, null, 0, List.of(), 0, null, null),
                    Options.DEFAULT, random.child(uuid.toString()), nowNanos));
        }
        while (leaders().findAny().isEmpty()) {
            nowNanos = replicas.stream().mapToLong(Replica::nextDeadlineNanos).min().orElseThrow();
            replicas.forEach(replica -> due.add(new Due(replica, new Event.Tick())));
            settle();
        }
        leader = leaders().findAny().orElseThrow();
    }

    private Stream<Replica> leaders() {
        return replicas.stream().filter(replica -> replica.role() == Role.LEADER && replica.established());
    }

    /** Proposes a command, and returns its index when the leader knows that it is decided. */
    long decide(Bytes command) {
        due.add(new Due(leader, new Event.Propose(List.of(command))));
        settle();
        if (leader.decided() != leader.last()) {
            throw new IllegalStateException("entry " + leader.last() + " was not decided");
        }
        return leader.decided();
    }

    /** The largest frame since the previous call. */
    byte[] takeLargestFrame() {
        byte[] taken = lastFrame;
        lastFrame = new byte[0];
        return taken;
    }

    /** Handles all events, and those that follow from them. */
    private void settle() {
        while (!due.isEmpty()) {
            Due next = due.remove();
            effects.clear();
            next.member.step(nowNanos, next.event, effects);
            if (effects.batchSequence() > 0) {
                due.add(new Due(next.member, new Event.Durable(effects.batchSequence())));
            }
            for (Effects.Outgoing outgoing : effects.outgoing()) {
                if (outgoing.frame().length > lastFrame.length) {
                    lastFrame = outgoing.frame();
                }
                due.add(new Due(replicas.get(MEMBERS.indexOf(outgoing.to())),
                        new Event.Received(outgoing.frame())));
            }
        }
    }
}
