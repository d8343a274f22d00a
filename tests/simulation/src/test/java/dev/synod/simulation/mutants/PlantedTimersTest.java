package dev.synod.simulation.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Options;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Replica;
import dev.synod.paxos.Seal;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Finds a bug that the simulated world rarely shows: members that all wait equally long start their campaigns
 * at the same moment.
 */
final class PlantedTimersTest {
    private static final int MEMBERS = 20;

    @Test
    void membersThatStartAtOneMomentWakeAtDifferentOnes() {
        assertThat(deadlines()).hasSize(MEMBERS);
    }

    @Test
    void equalTimersAreCaught() {
        Mutant mutant = MutantCatalogue.read().named(List.of("M37")).getFirst();
        Supplier<Set<Long>> planted = MutantLoader.of(mutant).create(Deadlines.class);
        assertThat(planted.get()).hasSizeLessThan(MEMBERS);
    }

    /** Returns the deadlines as classes with a planted bug set them. */
    private static final class Deadlines implements Supplier<Set<Long>> {
        @Override
        public Set<Long> get() {
            return deadlines();
        }
    }

    private static Set<Long> deadlines() {
        Set<Long> deadlines = new TreeSet<>();
        SeededRandom random = new SeededRandom(5);
        UUID cluster = new UUID(0, 1);
        List<UUID> voters = List.of(new UUID(1, 1), new UUID(1, 2), new UUID(1, 3));
        Configuration configuration = Configuration.initial(voters, List.of("a", "b", "c"));
        for (int i = 0; i < MEMBERS; i++) {
            Recovered recovered = new Recovered(cluster, voters.getFirst(), 1, i, true, Ballot.BOTTOM,
                    Ballot.BOTTOM, Seal.NONE, configuration, 0, null, 0, List.of(), 0, null, null);
            Replica member = new Replica(recovered, Options.DEFAULT, random.child("member " + i), 0);
            deadlines.add(member.nextDeadlineNanos());
        }
        return deadlines;
    }
}
