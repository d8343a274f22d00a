package dev.synod.operator.reconcile;

import dev.synod.crd.Agents.Allowed;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.operator.act.Obstacle;
import dev.synod.operator.act.Ownership;
import dev.synod.operator.act.SecretKeeper;
import dev.synod.operator.api.TolerantReading;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.CertificateSecrets;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.model.UpgradeHold;
import dev.synod.operator.observe.DesiredReader;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.observe.SpecCheck;
import dev.synod.operator.observe.UpgradeReader;
import dev.synod.operator.plan.Desired;
import dev.synod.operator.plan.Upgrade;
import dev.synod.operator.status.PassResult;
import io.fabric8.kubernetes.api.model.Secret;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What a pass has read from the API server, and the desired state that follows from it.
 *
 * @param desiredObjects the desired objects; from the spec and the status alone if the objects are not usable
 * @param objects null if they could not be read
 * @param usable whether the objects belong to the cluster and can be interpreted
 * @param goal null if the objects are not usable, or if the spec or an annotation is invalid
 * @param failure why there is no goal; null if there is one
 */
record Reading(
        DesiredObjects desiredObjects, @Nullable ObservedObjects objects, boolean usable, @Nullable Goal goal,
        @Nullable RuntimeException failure) {
    /** The input of the planner, apart from what is observed. */
    record Goal(Desired desired, Upgrade upgrade) {}

    /** Reads the objects of a cluster, and checks its spec and annotations. Writes nothing. */
    static Reading of(CoordinationCluster cluster, ApiReader reader, OperatorSettings settings) {
        DesiredObjects assumed = DesiredObjects.of(cluster, Optional.ofNullable(cluster.getStatus())
                .filter(status -> status.clusterId() != null || status.epoch() != null)
                .map(CoordinationClusterStatus::image), settings);
        ObservedObjects objects = null;
        try {
            objects = reader.read(assumed.names());
            // Kubernetes deletes the pods of a namespace first, and the cluster's object minutes later.
            if (objects.hasLostAllPods() && reader.isNamespaceTerminating(assumed.names())) {
                return new Reading(assumed, objects, false, null,
                        new Obstacle(PassResult.NAMESPACE_TERMINATING,
                                "the namespace is being deleted, and this cluster with it"));
            }
            objects.owned().forEach(object -> Ownership.check(assumed, object));
            DesiredObjects asked = recorded(cluster, assumed, objects.record()).keepingPortOpen(
                    UpgradeHold.keepsPortOpen(cluster.getSpec(), () -> reader.rules(assumed.names())));
            String running = objects.record().filter(record -> record.latch().initialised())
                    .map(BootstrapRecord::image).orElse(asked.image());
            String hold = running.equals(asked.image()) ? "" : hold(cluster, asked, reader);
            Reading read = checked(cluster, objects, hold.isEmpty() ? asked : asked.keeping(running), hold);
            return read.mayChange()
                    ? new Reading(reader.priority().admissible(read.desiredObjects, objects), objects, true,
                            read.goal, null)
                    : read;
        } catch (RuntimeException e) {
            return new Reading(assumed, objects, false, null, e);
        }
    }

    /**
     * The desired objects with the image and the memory that the members keep. No image is kept until the
     * cluster is created, so that a user can correct a default image that does not start. If the record is
     * missing, the status counts: another image would restart all members, and less memory would stop those
     * with a large state.
     */
    private static DesiredObjects recorded(CoordinationCluster cluster, DesiredObjects assumed,
            Optional<BootstrapRecord> stored) {
        if (stored.isEmpty()) {
            return assumed.provisionedFor(DesiredReader.provisionedBytes(cluster.getStatus()));
        }
        BootstrapRecord record = stored.get();
        DesiredObjects desired = DesiredObjects.of(cluster,
                record.latch().initialised() ? Optional.of(record.image()) : Optional.empty(),
                assumed.settings()).provisionedFor(OptionalLong.of(record.provisionedBytes()));
        return record.levels().isTooOld(desired.image()) ? desired.keeping(record.image()) : desired;
    }

    /**
     * What a user must set before the members get another image; empty if nothing. The stored list of teams
     * counts and not the spec, because a member of this release must never start with the previous list.
     */
    private static String hold(CoordinationCluster cluster, DesiredObjects desired, ApiReader reader) {
        Secret stored = reader.secretOfMembers(desired.names());
        Collection<Allowed> listed = stored != null
                ? CertificateSecrets.allowedAgents(stored).values()
                : Optional.ofNullable(cluster.getStatus()).map(CoordinationClusterStatus::teams)
                        .orElse(List.of()).stream()
                        .map(it -> new Allowed(it.namespace(), it.namespace(), it.synodNamespace())).toList();
        List<String> reasons = new ArrayList<>();
        if (desired.keepsPortOpen()) { // first, because a rule for a team would close the port
            reasons.add(UpgradeHold.ofPort(desired.spec()));
        }
        UpgradeHold.ofTeams(desired.spec(), listed).ifPresent(reasons::add);
        return String.join(". Do that first. Also, ", reasons);
    }

    private static Reading checked(CoordinationCluster cluster, ObservedObjects objects,
            DesiredObjects desiredObjects, String hold) {
        Upgrade upgrade = UpgradeReader.of(cluster, objects.record(), desiredObjects.image()).heldBy(hold);
        // A field that cannot be read has its default here, so other rules would report misleading problems.
        List<String> unreadable = TolerantReading.problems(cluster);
        List<String> problems = unreadable.isEmpty() ? SpecCheck.problems(cluster) : unreadable;
        if (!problems.isEmpty()) {
            return new Reading(desiredObjects, objects, true, null, new Obstacle("InvalidSpec",
                    String.join("; ", problems) + ". No pod is changed until this is corrected"));
        }
        try {
            Goal goal = new Goal(DesiredReader.of(cluster, desiredObjects), upgrade);
            return new Reading(desiredObjects, objects, true, goal, null);
        } catch (IllegalArgumentException e) {
            return new Reading(desiredObjects, objects, true, null, e);
        }
    }

    /** Whether the spec is valid, and the cluster is not paused. */
    boolean mayChange() {
        return goal != null && !goal.desired().paused();
    }

    /** How to reach the members with these certificates. */
    MemberAdmin.Target target(SecretKeeper.Keys keys) {
        ObservedObjects read = Objects.requireNonNull(objects, "members without objects");
        Names names = desiredObjects.names();
        var ports = desiredObjects.spec().sidecar().ports();
        return new MemberAdmin.Target(names,
                read.record().map(record -> record.latch().cluster()).orElse(null),
                ports.admin(), ports.peers(), keys.operator(), keys.trusted(), read.hosts(names));
    }
}
