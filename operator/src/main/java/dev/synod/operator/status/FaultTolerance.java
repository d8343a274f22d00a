package dev.synod.operator.status;

import dev.synod.crd.CoordinationClusterStatus.Member;
import dev.synod.crd.CoordinationClusterStatus.Role;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.observe.Location;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the condition that says whether the voters are placed so that a node or a zone may fail. */
public final class FaultTolerance {
    static final String TYPE = "FaultTolerant";

    private static final String ADVICE = "see \"Nodes and zones\" in docs/operate/pods.md";

    private FaultTolerance() {}

    /**
     * Checks the pods of the voters.
     *
     * @param total the number of voters, also of those without a pod
     */
    static Fact of(List<Member> voters, int total, Map<String, Location> locations) {
        if (total == 1) {
            return new Fact(Truth.False, "SingleVoter", "the cluster is unavailable while its only voter is");
        }
        return majority(voters, total, Member::node, "NodeHasMajority", "on the node")
                .or(() -> majority(voters, total, Member::zone, "ZoneHasMajority", "in the zone"))
                .orElseGet(() -> withoutMajority(voters, total, locations));
    }

    /** Names two voters on one node. Their local volumes keep them there, also when another node is free. */
    public static Optional<String> sharedNode(List<Member> members) {
        Map<String, String> byNode = new HashMap<>();
        for (Member member : members) {
            String other = member.role() == Role.Voter && member.node() != null
                    ? byNode.put(member.node(), member.name())
                    : null;
            if (other != null) {
                return Optional.of("""
                        the voters %s and %s share the node %s; when another node is free, run kubectl synod \
                        replace %2$s""".formatted(other, member.name(), member.node()));
            }
        }
        return Optional.empty();
    }

    private static Optional<Fact> majority(List<Member> voters, int total,
            Function<Member, @Nullable String> place, String reason, String where) {
        for (Member voter : voters) {
            String name = place.apply(voter);
            List<String> there = voters.stream().filter(it -> name != null && name.equals(place.apply(it)))
                    .map(Member::name).toList();
            if (there.size() > total / 2) {
                return Optional.of(new Fact(Truth.False, reason,
                        "%d of %d voters run %s %s, and the cluster has no quorum without them: %s; %s"
                                .formatted(there.size(), total, where, name, String.join(", ", there),
                                        ADVICE)));
            }
        }
        return Optional.empty();
    }

    private static Fact withoutMajority(List<Member> voters, int total, Map<String, Location> locations) {
        if (voters.size() < total || voters.stream().anyMatch(voter -> voter.node() == null)) {
            return new Fact(Truth.Unknown, "NotScheduled", "not all voters have a node");
        }
        Optional<String> why = voters.stream().map(voter -> locations.get(voter.name()))
                .filter(Objects::nonNull).map(Location::whyNoZone).filter(it -> !it.isEmpty()).findFirst();
        if (why.isPresent()) {
            return new Fact(Truth.Unknown, "ZonesUnknown",
                    "no node has a majority of the voters, but their zones are not known, because "
                            + why.get());
        }
        return voters.stream().anyMatch(voter -> voter.zone() == null)
                ? new Fact(Truth.True, "NodesWithoutZone",
                        "no node has a majority of the voters; not all of these nodes name a zone")
                : new Fact(Truth.True, "Spread", "no node and no zone has a majority of the voters");
    }
}
