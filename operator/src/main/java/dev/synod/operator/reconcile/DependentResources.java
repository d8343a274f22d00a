package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.Tls;
import dev.synod.operator.act.SecretKeeper;
import dev.synod.operator.act.TeamKeeper;
import dev.synod.operator.api.TolerantReading;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.TeamChoice.Origin;
import dev.synod.operator.model.Teams;
import dev.synod.operator.observe.DesiredReader;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.tls.Authorities;
import dev.synod.operator.tls.KeyMaterial;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of a pass that writes the objects and Secrets that need no step of the plan. If one write fails,
 * the independent ones are still tried.
 */
final class DependentResources {
    private final Pass.Tools tools;
    private final CoordinationCluster cluster;
    private final Reading read;
    private final DesiredObjects desired;
    private final List<RuntimeException> failures = new ArrayList<>();

    /**
     * The result.
     *
     * @param keys the certificate with which the operator reaches members; null if there is none
     * @param authorities the signers of members' own certificates; null if this pass issues none
     * @param agentNamespace the Synod namespace for agents; null if it was not written
     * @param teams those in the Secret of the members; null if it was not written
     * @param failures of all writes, in order
     */
    record Kept(
            SecretKeeper.@Nullable Keys keys, @Nullable Authorities authorities,
            @Nullable String agentNamespace, @Nullable Teams teams, List<RuntimeException> failures) {
        /** The first failure that is not a conflict; null if there is none. */
        @Nullable
        RuntimeException failure() {
            return failures.stream().filter(e -> !ExpectedFailures.isConflict(e)).findFirst().orElse(null);
        }

        /** Whether somebody else changed an object first, so that the next pass must read it again. */
        boolean changedMeanwhile() {
            return failures.stream().anyMatch(ExpectedFailures::isConflict);
        }
    }

    private DependentResources(Pass.Tools tools, CoordinationCluster cluster, Reading read) {
        this.tools = tools;
        this.cluster = cluster;
        this.read = read;
        this.desired = read.desiredObjects();
    }

    /** Writes what differs, as far as the state of the cluster allows. */
    static Kept keep(Pass.Tools tools, CoordinationCluster cluster, Reading read) {
        return new DependentResources(tools, cluster, read).keep();
    }

    private Kept keep() {
        ObservedObjects objects = read.objects();
        // First, and also during a pause: a user may delete a cluster because it fails, and expects to keep
        // its volumes.
        if (objects != null && TolerantReading.isRead(cluster, "spec.storage.retention")) {
            try {
                tools.objects().retainClaims(desired, objects);
            } catch (RuntimeException e) {
                failures.add(e);
            }
        }
        if (objects == null || !read.usable()) {
            return new Kept(null, null, null, null, List.copyOf(failures));
        }
        String agentNamespace = read.mayChange() ? attempt(() -> keepObjects(objects)) : null;
        boolean renews = read.mayChange() || mustLast(objects);
        Teams teams = renews ? keepTeams(objects, agentNamespace) : null;
        SecretKeeper.Keys renewed = teams == null ? null : attempt(() -> keepSecrets(teams));
        SecretKeeper.Keys keys =
                renewed == null ? attempt(() -> tools.secrets().read(desired.names())) : renewed;
        return new Kept(keys, renews ? tools.secrets().authorities(desired.names()) : null, agentNamespace,
                renewed == null ? null : teams, List.copyOf(failures));
    }

    /** Returns the Synod namespace for agents. */
    private String keepObjects(ObservedObjects objects) {
        tools.secrets().checkVolumeKey(desired);
        tools.objects().keep(desired, objects);
        return tools.objects().keepAgentNamespace(desired, objects,
                cluster.getStatus() == null ? null : cluster.getStatus().agentNamespace());
    }

    /**
     * Returns null if the teams are not known.
     *
     * @param agentNamespace null if the spec is not applied, so that no team is added
     */
    private @Nullable Teams keepTeams(ObservedObjects objects, @Nullable String agentNamespace) {
        boolean isCreated = objects.bootstrap() != null || objects.voters() != null;
        TeamKeeper keeper = tools.secrets().teams(cluster, desired, isCreated);
        Teams kept = attempt(() -> keeper.keep(agentNamespace, origin(objects)));
        return kept == null ? attempt(keeper::withoutNew) : kept;
    }

    private Origin origin(ObservedObjects objects) {
        boolean restores = desired.spec().bootstrap().restore() != null;
        Latch latch = objects.record().map(BootstrapRecord::latch).orElse(null);
        if (latch == null) {
            return restores || !objects.claims().isEmpty() ? Origin.PENDING : Origin.EMPTY;
        }
        if (latch.restore() == Latch.Restore.RUNNING) {
            return Origin.PENDING;
        }
        boolean wasRestored =
                restores || (cluster.getStatus() != null && cluster.getStatus().restoreResult() != null);
        // A recovery and an adoption record no initial voters.
        return latch.initialised() && !latch.startedEmpty() && (wasRestored || latch.initial().isEmpty())
                ? Origin.EARLIER
                : Origin.EMPTY;
    }

    private SecretKeeper.Keys keepSecrets(Teams teams) {
        return tools.secrets().keep(desired.allowing(teams),
                read.mayChange() ? DesiredReader.renewal(cluster) : "", this::unproven);
    }

    /**
     * Certificates also expire while the cluster is paused or its spec is invalid. So the operator still
     * renews those of an existing cluster, if it is certain that it manages them, and which agents are
     * allowed.
     */
    private boolean mustLast(ObservedObjects objects) {
        return objects.record().isPresent() && TolerantReading.isRead(cluster, "spec.tls")
                && TolerantReading.isRead(cluster, "spec.agents")
                && desired.spec().tls().provider() != Tls.Provider.Secret;
    }

    private List<String> unproven(KeyMaterial shown, String trusted) {
        MemberAdmin.Target target = read.target(new SecretKeeper.Keys(shown, trusted));
        Set<Slot> proven = tools.members().answering(target);
        return target.hosts().keySet().stream().filter(slot -> !proven.contains(slot))
                .map(desired.names()::pod).toList();
    }

    /** The result of a part; null if it fails. */
    private <T> @Nullable T attempt(Supplier<@Nullable T> part) {
        try {
            return part.get();
        } catch (RuntimeException e) {
            failures.add(e);
            return null;
        }
    }
}
