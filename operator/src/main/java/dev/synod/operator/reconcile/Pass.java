package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.Tls;
import dev.synod.operator.act.CertificateProblems;
import dev.synod.operator.act.MemberIssuer;
import dev.synod.operator.act.MemberRequests;
import dev.synod.operator.act.NotYet;
import dev.synod.operator.act.ObjectKeeper;
import dev.synod.operator.act.Obstacle;
import dev.synod.operator.act.Ownership;
import dev.synod.operator.act.SecretKeeper;
import dev.synod.operator.act.StepInput;
import dev.synod.operator.act.Steps;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.members.MemberException;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.observe.DesiredReader;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.observe.SpecCheck;
import dev.synod.operator.observe.UpgradeReader;
import dev.synod.operator.plan.Action;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.plan.Desired;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.Planner;
import dev.synod.operator.plan.Reason;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.plan.Upgrade;
import dev.synod.operator.status.PassResult;
import dev.synod.operator.tls.Authorities;
import dev.synod.operator.tls.KeyMaterial;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over one cluster:
 *
 * <ol>
 *   <li>The operator reads the objects of the cluster. With the retention Retain, it removes the cluster from
 *   the owners of the claims. It makes sure that the cluster owns the other objects.
 *   <li>It checks the spec and the annotations. If they are invalid, it reports that, and only renews
 *   certificates.
 *   <li>It applies Secrets, Services and other objects that need no step of the plan.
 *   <li>It asks the members for their state, and for what a quorum confirms.
 *   <li>It decides on one step and takes it.
 *   <li>It signs the certificates that members requested.
 * </ol>
 *
 * <p>If one part fails, the operator still observes the rest, so that the status is as complete as possible.
 */
final class Pass {
    /**
     * A step is only taken this soon after the observation on which it was decided. An operator that was
     * suspended for longer may no longer be the active one, because its Lease expires 15 s after the last
     * renewal.
     */
    static final Duration OBSERVATION_AGE_MAX = Duration.ofSeconds(8);

    private static final String NOT_YET = " (delayed, because an object has changed meanwhile)";
    private static final Logger LOG = LoggerFactory.getLogger(Pass.class);

    private final Tools tools;
    private final CoordinationCluster cluster;
    private final Names names;
    private DesiredObjects desiredObjects;
    private Optional<Observed> observed = Optional.empty();
    private SortedMap<Slot, String> silent = new TreeMap<>();
    private @Nullable RuntimeException failure;
    private @Nullable String agentNamespace;
    private boolean changedMeanwhile;
    private boolean keepsCertificates;
    private Runnable issuing = () -> {};

    /**
     * The parts that all passes use.
     *
     * @param reader reads objects from the API server
     * @param recheck checks again before a step that cannot be reversed
     * @param secrets writes the Secrets of clusters
     * @param problems the problems with certificates, for the status
     * @param issuer signs members' own certificates
     * @param requests requests these certificates if another issuer signs them
     * @param objects writes all objects that need no step
     * @param steps carries out steps of the plan
     * @param members connections to the members of all clusters
     * @param settings the settings of the operator
     * @param leads whether this operator may act now
     */
    record Tools(
            ApiReader reader, Recheck recheck, SecretKeeper secrets, CertificateProblems problems,
            MemberIssuer issuer, MemberRequests requests, ObjectKeeper objects, Steps steps,
            MemberAdmin members, OperatorSettings settings, BooleanSupplier leads) {}

    /**
     * The result of a pass.
     *
     * @param desiredObjects the desired objects for the status
     * @param observed empty if the cluster could not be observed
     * @param outcome the decision, or the failure
     * @param silent why members did not respond
     * @param agentNamespace the Synod namespace for agents; null if this pass did not get that far
     */
    record Result(
            DesiredObjects desiredObjects, Optional<Observed> observed, PassResult outcome,
            SortedMap<Slot, String> silent, @Nullable String agentNamespace) {}

    Pass(Tools tools, CoordinationCluster cluster) {
        this.tools = tools;
        this.cluster = cluster;
        this.names = Names.of(cluster);
        this.desiredObjects = DesiredObjects.of(cluster, Optional.ofNullable(cluster.getStatus())
                .filter(status -> status.clusterId() != null || status.epoch() != null)
                .map(CoordinationClusterStatus::image), tools.settings());
    }

    Result run() {
        PassResult outcome;
        try {
            outcome = outcome();
        } catch (RuntimeException e) {
            outcome = ExpectedFailures.of(e).orElseThrow(() -> e);
        }
        issuing.run(); // last, so that a member that does not respond does not delay the step
        return new Result(desiredObjects, observed, withProblems(outcome), silent, agentNamespace);
    }

    /** Adds a problem with certificates to the decision, because no step waits for a late renewal. */
    private PassResult withProblems(PassResult outcome) {
        Obstacle problem = tools.problems().first(names).orElse(null);
        if (problem == null || !(outcome instanceof PassResult.Decided(Decision decision))) {
            return outcome;
        }
        String message = String.valueOf(problem.getMessage());
        String both = decision.message() + "; " + message;
        return switch (decision) {
            case Decision.Settled it -> new PassResult.Failed(problem.reason(), message);
            case Decision.Await it -> new PassResult.Decided(new Decision.Await(it.reason(), both));
            case Decision.Blocked it -> new PassResult.Decided(new Decision.Blocked(it.reason(), both));
            case Decision.Act it -> outcome;
        };
    }

    private PassResult outcome() {
        long begun = System.nanoTime();
        ObservedObjects objects = tools.reader().read(names);
        // First, and also during a pause: a user may delete a cluster because it fails, and expects to keep
        // its volumes.
        if (TolerantReading.isRead(cluster, "spec.storage.retention")) {
            attempt(() -> tools.objects().retainClaims(desiredObjects, objects));
        }
        objects.owned().forEach(object -> Ownership.check(desiredObjects, object));
        desiredObjects = DesiredObjects.of(cluster, recordedImage(objects), tools.settings())
                .provisionedFor(provisionedBytes(objects));
        objects.record().filter(record -> record.levels().isTooOld(desiredObjects.image()))
                .ifPresent(record -> desiredObjects = desiredObjects.keeping(record.image()));
        Upgrade upgrade = UpgradeReader.of(cluster, objects.record(), desiredObjects.image());
        Desired desired = desired(objects);
        boolean mayChange = desired != null && !desired.paused();
        if (mayChange) {
            attempt(() -> {
                tools.secrets().checkVolumeKey(desiredObjects);
                tools.objects().keep(desiredObjects, objects);
                agentNamespace = tools.objects().keepAgentNamespace(desiredObjects, objects,
                        cluster.getStatus() == null ? null : cluster.getStatus().agentNamespace());
            });
        }
        SecretKeeper.Keys keys = keys(objects, mayChange);
        StepInput input = observe(objects, keys);
        if (failure != null) {
            RuntimeException first = failure;
            if (first instanceof NotYet) {
                return new PassResult.Decided(new Decision.Await(Reason.Bootstrapping,
                        String.valueOf(first.getMessage())));
            }
            return ExpectedFailures.of(first).orElseThrow(() -> first);
        }
        Observed seen = observed.orElseThrow();
        if (Objects.requireNonNull(desired).paused()) {
            return new PassResult.Paused(upgrade.next(desired, seen, Planner.next(desired.resumed(), seen)));
        }
        Decision decision = upgrade.next(desired, seen, Planner.next(desired, seen));
        if (!(decision instanceof Decision.Act act)) {
            return new PassResult.Decided(decision);
        }
        if (changedMeanwhile || input == null) {
            // A template or a Secret was not written, so the step could use outdated content.
            return new PassResult.Decided(new Decision.Await(act.reason(), act.message() + NOT_YET));
        }
        return new PassResult.Decided(act(desired, upgrade, act, input, begun));
    }

    /**
     * The image that the members keep. It is empty until the cluster is created, so that a user can correct a
     * default image that does not start. If the record is missing, the image in the status is kept if the
     * status shows that the cluster has existed, because another image would restart all members.
     */
    private Optional<String> recordedImage(ObservedObjects objects) {
        Optional<BootstrapRecord> record = objects.record();
        return record.isEmpty()
                ? Optional.of(desiredObjects.image())
                : record.filter(it -> it.latch().initialised()).map(BootstrapRecord::image);
    }

    /**
     * Uses the bootstrap record or, if it is missing, the status. Less memory would stop members with a large
     * state.
     */
    private OptionalLong provisionedBytes(ObservedObjects objects) {
        Optional<BootstrapRecord> record = objects.record();
        return record.isPresent()
                ? OptionalLong.of(record.get().provisionedBytes())
                : DesiredReader.provisionedBytes(cluster.getStatus());
    }

    private Decision act(Desired desired, Upgrade upgrade, Decision.Act act, StepInput input,
            long begun) {
        try {
            return take(act, input, begun);
        } catch (KubernetesClientException e) {
            if (!(act.action() instanceof Action.ResizeClaim) || !ExpectedFailures.isRefusal(e)) {
                throw e;
            }
            Decision rest =
                    upgrade.withoutGrowth(desired, input.observed(), act, ExpectedFailures.message(e));
            return rest instanceof Decision.Act other ? take(other, input, begun) : rest;
        }
    }

    /** Null if the spec or an annotation is invalid. The problem is then noted as the failure of the pass. */
    private @Nullable Desired desired(ObservedObjects objects) {
        // A field that cannot be read has its default here, so other rules would report misleading problems.
        List<String> unreadable = TolerantReading.problems(cluster);
        List<String> problems = unreadable.isEmpty()
                ? SpecCheck.problems(cluster, desiredObjects.image(), objects.record())
                : unreadable;
        if (!problems.isEmpty()) {
            failure = new Obstacle("InvalidSpec",
                    String.join("; ", problems) + ". Nothing is changed until this is corrected");
            return null;
        }
        try {
            return DesiredReader.of(cluster, desiredObjects);
        } catch (IllegalArgumentException e) {
            failure = e;
            return null;
        }
    }

    private SecretKeeper.@Nullable Keys keys(ObservedObjects objects, boolean mayChange) {
        keepsCertificates = mayChange || mustLast(objects);
        try {
            return keepsCertificates
                    ? tools.secrets().keep(desiredObjects, mayChange ? DesiredReader.renewal(cluster) : "",
                            (shown, trusted) -> unproven(objects, shown, trusted))
                    : tools.secrets().read(names);
        } catch (RuntimeException e) {
            note(e);
            return readAllTheSame();
        }
    }

    /**
     * Certificates also expire while the cluster is paused or its spec is invalid. So the operator still
     * renews those of an existing cluster, if it is certain that it manages them.
     */
    private boolean mustLast(ObservedObjects objects) {
        return objects.record().isPresent() && TolerantReading.isRead(cluster, "spec.tls")
                && desiredObjects.spec().tls().provider() != Tls.Provider.Secret;
    }

    private SecretKeeper.@Nullable Keys readAllTheSame() {
        try {
            return tools.secrets().read(names);
        } catch (RuntimeException e) {
            note(e);
            return null;
        }
    }

    private List<String> unproven(ObservedObjects objects, KeyMaterial shown, String trusted) {
        MemberAdmin.Target target = target(objects, new SecretKeeper.Keys(shown, trusted));
        Set<Slot> proven = tools.members().answering(target);
        return target.hosts().keySet().stream().filter(slot -> !proven.contains(slot)).map(names::pod)
                .toList();
    }

    private void attempt(Runnable part) {
        try {
            part.run();
        } catch (RuntimeException e) {
            note(e);
        }
    }

    /** Keeps the first failure. After a conflict, the next pass observes the cluster again. */
    private void note(RuntimeException e) {
        if (ExpectedFailures.isConflict(e)) {
            changedMeanwhile = true;
        } else if (failure == null) {
            failure = e;
        }
    }

    private @Nullable StepInput observe(ObservedObjects objects, SecretKeeper.@Nullable Keys keys) {
        if (keys == null) {
            observed = Optional.of(objects.observed(names, new TreeMap<>(), null));
            return null; // paused before it was created, so there are no members
        }
        MemberAdmin.Target target = target(objects, keys);
        MemberAdmin.ObservedMembers observation = tools.members().look(target);
        if (observation.confirmed() == null && wasAvailable()) {
            // On a busy machine, members may respond too late. So the operator asks twice before it reports a
            // lost quorum.
            observation = tools.members().look(target);
        }
        MemberAdmin.ObservedMembers seenNow = observation;
        silent = observation.silent();
        Authorities authorities = keepsCertificates ? tools.secrets().authorities(names) : null;
        if (authorities != null) {
            issuing = desiredObjects.spec().tls().provider() == Tls.Provider.Auto
                    ? () -> tools.issuer().keep(authorities, target, seenNow)
                    : () -> tools.requests().keep(desiredObjects, authorities, target, seenNow);
        }
        Observed seen = objects.observed(names, observation.members(), observation.confirmed(), silent);
        observed = Optional.of(seen);
        return new StepInput(desiredObjects, objects, seen, target);
    }

    private boolean wasAvailable() {
        return cluster.getStatus() != null && cluster.getStatus().conditions().stream()
                .anyMatch(condition -> condition.isTrue("Available"));
    }

    private MemberAdmin.Target target(ObservedObjects objects, SecretKeeper.Keys keys) {
        var ports = desiredObjects.spec().sidecar().ports();
        return new MemberAdmin.Target(names,
                objects.record().map(record -> record.latch().cluster()).orElse(null), ports.admin(),
                ports.peers(), keys.operator(), keys.trusted(), objects.hosts(names));
    }

    /** Takes the step, or returns why it has to wait. */
    private Decision take(Decision.Act act, StepInput input, long begun) {
        Duration age = Duration.ofNanos(System.nanoTime() - begun);
        if (age.compareTo(OBSERVATION_AGE_MAX) > 0) {
            return new Decision.Await(act.reason(), "%s (delayed, because it was decided %d s ago)"
                    .formatted(act.message(), age.toSeconds()));
        }
        try {
            String changed = tools.recheck().changed(act.action(), cluster, input);
            if (changed.isEmpty() && !tools.leads().getAsBoolean()) {
                changed = "this operator has not renewed its Lease in time";
            }
            if (!changed.isEmpty()) {
                return new Decision.Await(act.reason(),
                        act.message() + " (delayed, because " + changed + ")");
            }
            tools.steps().take(act.action(), input);
            LOG.info("{}/{}: {} ({}): {}", names.namespace(), names.cluster(),
                    act.action().getClass().getSimpleName(), act.reason(), act.message());
            return act;
        } catch (MemberException e) {
            LOG.warn("{}/{}: {} ({}): {}: this step failed: {}", names.namespace(), names.cluster(),
                    act.action().getClass().getSimpleName(), act.reason(), act.message(), e.getMessage());
            return new Decision.Await(act.reason(), act.message() + " (delayed: " + e.getMessage() + ")");
        } catch (RuntimeException e) {
            if (!ExpectedFailures.isConflict(e)) {
                throw e;
            }
            return new Decision.Await(act.reason(), act.message() + NOT_YET);
        }
    }
}
