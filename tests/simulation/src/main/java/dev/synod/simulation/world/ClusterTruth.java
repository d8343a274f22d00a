package dev.synod.simulation.world;

import dev.synod.paxos.Configuration;
import dev.synod.paxos.MemberRef;
import dev.synod.simulation.port.ProgramView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The sets of voters that are possible according to everything in the simulated world: those of the newest
 * epoch whose start is decided, of every later epoch that a process has entered, and of every requested
 * change that may still happen. Rules about the voters, such as those of the atlas, apply to each of these
 * sets.
 */
final class ClusterTruth {
    private final TreeMap<Integer, Configuration> entered = new TreeMap<>();
    private final List<Proposal> proposals = new ArrayList<>();
    private int establishedEpoch = -1;
    private int newestEpoch;
    private long decided;
    private @Nullable Configuration newest;

    /** A requested change of the voters. */
    private record Proposal(long id, int expectedEpoch, List<UUID> voters) {}

    /** The first configuration. */
    void begin(Configuration initial) {
        entered.put(initial.epoch(), initial);
        newest = initial;
    }

    /** Updates this with the state of a process of this cluster. */
    void observe(ProgramView view) {
        int epoch = view.epoch();
        decided = Math.max(decided, view.decided());
        if (epoch < newestEpoch
                || epoch == newestEpoch && (epoch == establishedEpoch || !view.established())) {
            return;
        }
        Configuration configuration = view.configuration();
        if (configuration.voters().isEmpty() || configuration.epoch() != epoch) {
            return;
        }
        if (epoch > newestEpoch || newest == null) {
            newestEpoch = epoch;
            newest = configuration;
            entered.put(epoch, configuration);
            proposals.removeIf(proposal -> proposal.expectedEpoch() < epoch);
        }
        if (view.established()) {
            establishedEpoch = epoch;
            entered.headMap(epoch).clear();
        }
    }

    /** A change is about to be requested. */
    void proposed(long id, int expectedEpoch, List<UUID> voters) {
        if (expectedEpoch >= newestEpoch) {
            proposals.add(new Proposal(id, expectedEpoch, voters));
        }
    }

    /** That change will not happen. */
    void refused(long id) {
        proposals.removeIf(proposal -> proposal.id() == id);
    }

    /** The newest configuration that a process has entered, at that time. */
    Configuration newest() {
        Configuration configuration = newest;
        if (configuration == null) {
            throw new IllegalStateException("there is no cluster yet");
        }
        return configuration;
    }

    /** The highest index that any process knows to be decided. */
    long decided() {
        return decided;
    }

    /** All sets of voters that count or may come to count. */
    List<List<UUID>> voterSets() {
        List<List<UUID>> sets = new ArrayList<>();
        for (Configuration configuration : entered.values()) {
            sets.add(uuids(configuration.voters()));
        }
        for (Proposal proposal : proposals) {
            sets.add(proposal.voters());
        }
        return sets;
    }

    /** The identities of members. */
    static List<UUID> uuids(List<MemberRef> members) {
        List<UUID> uuids = new ArrayList<>();
        for (MemberRef member : members) {
            uuids.add(member.uuid());
        }
        return uuids;
    }
}
