package dev.synod.operator.status;

import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.AccessObjects;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.UpgradeHold;
import dev.synod.spec.AccessPolicy;
import java.util.ArrayList;
import java.util.List;

/** Builds the condition that says whether members refuse every request that no access rule allows. */
final class AccessReport {
    static final String TYPE = "AccessEnforced";

    private AccessReport() {}

    /** @param isApplied whether all pods run with this generation of the spec */
    static Fact of(DesiredObjects desired, boolean isApplied) {
        CoordinationClusterSpec spec = desired.spec();
        if (desired.keepsPortOpen()) {
            return new Fact(Truth.False, "PortKeptOpen", UpgradeHold.ofPort(spec));
        }
        List<Fact> gaps = gaps(AccessObjects.policy(spec), spec.sidecar().ports().zookeeper() != null);
        if (!gaps.isEmpty()) {
            return new Fact(Truth.False, gaps.getFirst().reason(),
                    String.join("; ", gaps.stream().map(Fact::message).toList()));
        }
        return isApplied
                ? new Fact(Truth.True, "Enforced", "members refuse requests that no rule allows")
                : new Fact(Truth.Unknown, "NotApplied",
                        "the spec is not applied to all pods yet, so some may still allow more");
    }

    private static List<Fact> gaps(AccessPolicy policy, boolean hasPort) {
        List<Fact> gaps = new ArrayList<>();
        if (!policy.exists()) {
            gaps.add(new Fact(Truth.False, "NoRules", """
                    every client but a team may use all keys, locks and elections: spec.access has no \
                    rules"""));
        } else if (policy.auditsNames()) {
            gaps.add(new Fact(Truth.False, "Audit",
                    "calls that no rule allows are only logged: spec.access.mode is Audit"));
        }
        AccessPolicy.ZooKeeper port = policy.zookeeper();
        if (hasPort && !policy.exists()) {
            gaps.add(new Fact(Truth.False, "ZooKeeperPortOpen",
                    "ZooKeeper's port is open to all clients: spec.access.zookeeper is not set"));
        } else if (hasPort && (port == null ? policy.audits() : port.audits())) {
            gaps.add(new Fact(Truth.False, "Audit",
                    "requests on ZooKeeper's port that no rule allows are only logged: its mode is Audit"));
        }
        return gaps;
    }
}
