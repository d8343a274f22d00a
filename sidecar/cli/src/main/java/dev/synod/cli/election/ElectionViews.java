package dev.synod.cli.election;

import com.google.protobuf.ByteString;
import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.Claims;
import dev.synod.cli.values.Values;
import dev.synod.coordination.v1.Candidate;
import dev.synod.coordination.v1.Election;
import dev.synod.coordination.v1.Leader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shows an election as text and as a tree. */
final class ElectionViews {
    private ElectionViews() {}

    static Tree tree(Election election) {
        return tree(election, election.hasLeader() ? tree(election.getLeader()) : null);
    }

    /** Without the text that the leader proclaims, which lists do not contain. */
    static Tree listed(Election election) {
        return tree(election, election.hasLeader() ? claim(election.getLeader()).fields() : null);
    }

    private static Tree tree(Election election, @Nullable Map<String, @Nullable Object> leader) {
        List<Object> candidates = new ArrayList<>();
        for (Candidate candidate : election.getCandidatesList()) {
            candidates.add(new Tree()
                    .with("position", candidate.getPosition())
                    .with("claimant", Claims.tree(candidate.getClaimant()))
                    .fields());
        }
        return new Tree()
                .with("name", election.getName())
                .with("leader", leader)
                .with("candidates", candidates);
    }

    static Map<String, @Nullable Object> tree(Leader leader) {
        return Values.with(claim(leader), leader.getValue()).fields();
    }

    private static Tree claim(Leader leader) {
        return new Tree()
                .with("claimant", Claims.tree(leader.getClaimant()))
                .with("fencingToken", leader.getFencingToken());
    }

    static String text(Election election) {
        if (!election.hasLeader() && election.getCandidatesCount() == 0) {
            return "the election " + election.getName() + " has no candidates\n";
        }
        Table table = new Table("place", "candidate", "client", "token", "proclaims");
        if (election.hasLeader()) {
            Leader leader = election.getLeader();
            table.row("leads", leader.getClaimant().getOwnerId(), Claims.text(leader.getClaimant()),
                    leader.getFencingToken(), shortened(leader.getValue()));
        }
        int position = 1;
        for (Candidate candidate : election.getCandidatesList()) {
            table.row("waits " + position++, candidate.getClaimant().getOwnerId(),
                    Claims.text(candidate.getClaimant()), "", "");
        }
        return table.toString();
    }

    private static String shortened(ByteString value) {
        String text = Values.text(value);
        return text.length() > 60 ? text.substring(0, 57) + "..." : text;
    }
}
