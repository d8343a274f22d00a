package dev.synod.operator.status;

import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.CoordinationClusterStatus.Member;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.AccessObjects;
import dev.synod.spec.AccessPolicy;
import java.util.ArrayList;
import java.util.List;

/** Builds the condition that says whether members refuse every request that no access rule allows. */
final class AccessReport {
    static final String TYPE = "AccessEnforced";
    static final String KEPT_OPEN = "PortKeptOpen";

    private AccessReport() {}

    /** @param isApplied whether all pods run with this generation of the spec */
    static Fact of(CoordinationClusterSpec spec, List<Member> members, boolean isApplied) {
        AccessPolicy policy = AccessObjects.policy(spec);
        List<Fact> gaps = gaps(policy, spec.sidecar().ports().zookeeper() != null,
                members.stream().anyMatch(AccessReport::leavesPortOpen));
        if (!gaps.isEmpty()) {
            return new Fact(Truth.False, gaps.getFirst().reason(),
                    String.join("; ", gaps.stream().map(Fact::message).toList()));
        }
        return isApplied
                ? new Fact(Truth.True, "Enforced", "members refuse requests that no rule allows")
                : new Fact(Truth.Unknown, "NotApplied",
                        "the spec is not applied to all pods yet, so some may still allow more");
    }

    /** The condition while a port stays as open as release 0.10.0 left it. */
    static Fact keptOpen(CoordinationClusterSpec spec) {
        boolean isForNames = spec.access().rules().isEmpty();
        return new Fact(Truth.False, KEPT_OPEN, """
                %s open to all clients, as in release 0.10.0. The next change of spec.access ends that, so \
                with it add the rules that these clients need to %s""".formatted(
                isForNames ? "keys, locks and elections are" : "ZooKeeper's port is",
                isForNames ? "spec.access.rules" : "spec.access.zookeeper.rules"));
    }

    /** Up to release 0.10, rules for names have no effect on ZooKeeper's port. */
    private static boolean leavesPortOpen(Member member) {
        return member.version() != null && member.version().matches("0\\.(\\d|10)\\..*");
    }

    private static List<Fact> gaps(AccessPolicy policy, boolean hasPort, boolean leavesPortOpen) {
        List<Fact> gaps = new ArrayList<>();
        if (!policy.exists()) {
            gaps.add(new Fact(Truth.False, "NoRules", """
                    every client but a separate team may use all keys, locks and elections: spec.access has \
                    no rules"""));
        } else if (policy.auditsNames()) {
            gaps.add(new Fact(Truth.False, "Audit",
                    "calls that no rule allows are only logged: spec.access.mode is Audit"));
        }
        AccessPolicy.ZooKeeper port = policy.zookeeper();
        if (hasPort && port == null && (leavesPortOpen || !policy.exists())) {
            gaps.add(new Fact(Truth.False, "ZooKeeperPortOpen",
                    "ZooKeeper's port is open to all clients: spec.access.zookeeper is not set"));
        } else if (hasPort && (port == null ? policy.audits() : port.audits())) {
            gaps.add(new Fact(Truth.False, "Audit",
                    "requests on ZooKeeper's port that no rule allows are only logged: its mode is Audit"));
        }
        return gaps;
    }
}
