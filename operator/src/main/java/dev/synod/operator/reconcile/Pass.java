package dev.synod.operator.reconcile;

import dev.synod.crd.BackupStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.Tls;
import dev.synod.operator.act.CertificateProblems;
import dev.synod.operator.act.MemberIssuer;
import dev.synod.operator.act.MemberRequests;
import dev.synod.operator.act.NotYet;
import dev.synod.operator.act.ObjectKeeper;
import dev.synod.operator.act.Obstacle;
import dev.synod.operator.act.SecretKeeper;
import dev.synod.operator.act.StepInput;
import dev.synod.operator.act.Steps;
import dev.synod.operator.api.ApiFailures;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.members.MemberException;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.model.PodNames;
import dev.synod.operator.model.Teams;
import dev.synod.operator.observe.DesiredReader;
import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.observe.ObservedBackups;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.Action;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.Planner;
import dev.synod.operator.plan.Reason;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.reconcile.DependentResources.Kept;
import dev.synod.operator.reconcile.Reading.Goal;
import dev.synod.operator.status.HibernationReport;
import dev.synod.operator.status.PassResult;
import dev.synod.operator.tls.Authorities;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over one cluster. Each part returns a value for the next ones. If one fails, the operator still
 * observes the rest, so that the status is as complete as possible.
 */
final class Pass {
    /**
     * A step is only taken this soon after the observation on which it was decided. An operator that was
     * suspended for longer may no longer be the active one, because its Lease expires 15 s after the last
     * renewal.
     */
    static final Duration OBSERVATION_AGE_MAX = Duration.ofSeconds(8);

    /** The admission plugins of the API server read the list of kinds every 30 s. */
    private static final Duration NEW_KIND_MAX = Duration.ofSeconds(35);
    private static final String NOT_YET = " (delayed, because an object has changed meanwhile)";
    private static final Logger LOG = LoggerFactory.getLogger(Pass.class);

    private final Tools tools;
    private final CoordinationCluster cluster;
    private final Names names;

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
     * @param nanos the monotonic clock
     */
    record Tools(
            ApiReader reader, Recheck recheck, SecretKeeper secrets, CertificateProblems problems,
            MemberIssuer issuer, MemberRequests requests, ObjectKeeper objects, Steps steps,
            MemberAdmin members, OperatorSettings settings, BooleanSupplier leads, LongSupplier nanos) {}

    /**
     * The result of a pass.
     *
     * @param desiredObjects the desired objects for the status
     * @param objects null if they could not be read, or do not belong to the cluster
     * @param observed empty if the cluster could not be observed
     * @param outcome the decision, or the failure
     * @param silent why members did not respond
     * @param agentNamespace the Synod namespace for agents; null if this pass did not get that far
     * @param backups null if the cluster has no objects for backups, and needs none
     * @param teams those that the members accept; null if this pass did not get that far
     */
    record Result(
            DesiredObjects desiredObjects, @Nullable ObservedObjects objects, Optional<Observed> observed,
            PassResult outcome, SortedMap<Slot, String> silent, @Nullable String agentNamespace,
            @Nullable ObservedBackups backups, @Nullable Teams teams) {}

    /**
     * The state of the objects and the members.
     *
     * @param observed empty if the cluster could not be observed
     * @param asked the responses of the members; null if the operator has no certificate to ask them with
     * @param failure why the observation failed; null if it did not
     */
    private record Observation(
            Optional<Observed> observed, @Nullable Asked asked, @Nullable RuntimeException failure) {
        SortedMap<Slot, String> silent() {
            return asked == null ? new TreeMap<>() : asked.members().silent();
        }
    }

    /** The responses of the members, and the input of a step that is decided on them. */
    private record Asked(MemberAdmin.ObservedMembers members, StepInput input) {}

    Pass(Tools tools, CoordinationCluster cluster) {
        this.tools = tools;
        this.cluster = cluster;
        this.names = Names.of(cluster);
    }

    Result run() {
        long begun = tools.nanos().getAsLong();
        Reading read = Reading.of(cluster, tools.reader(), tools.settings());
        Kept kept = DependentResources.keep(tools, cluster, read);
        Observation seen = observe(read, kept);
        PassResult decided = decide(read, kept, seen);
        PassResult outcome = act(decided, read, kept, seen, begun);
        issueCertificates(kept, seen); // last, so that a member that does not respond does not delay the step
        return new Result(read.desiredObjects(), read.usable() ? read.objects() : null, seen.observed(),
                withProblems(outcome), seen.silent(), kept.agentNamespace(),
                keepBackups(read, seen, decided), kept.teams());
    }

    /** A failure is only reported, because a cluster must keep working without backups. */
    private @Nullable ObservedBackups keepBackups(Reading read, Observation seen, PassResult decided) {
        BackupStatus reported = reportedBackups();
        String request = DesiredReader.backupRequest(cluster);
        try {
            if (cluster.getSpec().backup() != null) {
                Latch created = seen.observed().map(Observed::latch)
                        .filter(latch -> read.mayChange() && latch.initialised()).orElse(null);
                return tools.objects().backups().keep(read.desiredObjects(), request, reported, created,
                        HibernationReport.areStopped(cluster.getSpec().hibernate(), seen.observed(),
                                Optional.ofNullable(cluster.getStatus())),
                        decided instanceof PassResult.Decided(Decision it)
                                && (it.reason() == Reason.AwaitingBackup
                                        || it.reason() == Reason.Hibernating));
            }
            if (reported != null && !read.mayChange()) {
                return ObservedBackups.unknown(request, "");
            }
            if (reported != null) {
                tools.objects().backups().remove(read.desiredObjects());
            }
            return null;
        } catch (RuntimeException e) {
            return ObservedBackups.unknown(request, ExpectedFailures.of(e).orElseThrow(() -> e).message());
        }
    }

    private @Nullable BackupStatus reportedBackups() {
        return cluster.getStatus() == null ? null : cluster.getStatus().backup();
    }

    private boolean delaysHibernation(Reading read) {
        try {
            return cluster.getSpec().hibernate() && cluster.getSpec().backup() != null
                    && tools.objects().backups().isBusy(read.desiredObjects(),
                            DesiredReader.backupRequest(cluster), reportedBackups());
        } catch (Obstacle nameTaken) {
            return false; // no backup can start, which keepBackups reports
        } catch (KubernetesClientException unknown) {
            return true; // keepBackups reports this too, and it must not stop repairs
        }
    }

    private Observation observe(Reading read, Kept kept) {
        ObservedObjects objects = read.objects();
        SecretKeeper.Keys keys = kept.keys();
        if (objects == null || !read.usable()) {
            return new Observation(Optional.empty(), null, null);
        }
        try {
            if (keys == null) { // paused before it was created, so there are no members
                return new Observation(Optional.of(objects.observed(names, new TreeMap<>(), null)), null,
                        null);
            }
            MemberAdmin.Target target = read.target(keys);
            MemberAdmin.ObservedMembers members = ask(target);
            if (members.confirmed() != null) {
                tools.reader().lostNodes().quorumConfirmed(names);
            }
            Observed observed = objects.observed(names, members.members(), members.confirmed(),
                    members.silent(), members.unlinked())
                    .withBackup(members.confirmed() != null && delaysHibernation(read));
            return new Observation(Optional.of(observed),
                    new Asked(members, new StepInput(read.desiredObjects(), objects, observed, target)),
                    null);
        } catch (RuntimeException e) {
            return new Observation(Optional.empty(), null, e);
        }
    }

    /** On a busy machine, members may respond too late. So a lost quorum is reported only after two tries. */
    private MemberAdmin.ObservedMembers ask(MemberAdmin.Target target) {
        MemberAdmin.ObservedMembers first = tools.members().look(target);
        boolean wasAvailable = cluster.getStatus() != null && cluster.getStatus().conditions().stream()
                .anyMatch(condition -> condition.isTrue("Available"));
        return first.confirmed() == null && wasAvailable ? tools.members().look(target) : first;
    }

    private PassResult decide(Reading read, Kept kept, Observation seen) {
        Optional<RuntimeException> failure =
                Stream.of(seen.failure(), read.failure(), kept.failure()).filter(Objects::nonNull)
                        .findFirst();
        if (failure.isPresent()) {
            return failed(failure.get(), read);
        }
        Goal goal = Objects.requireNonNull(read.goal());
        Decision decision =
                Planner.next(goal.desired().resumed(), goal.upgrade(), seen.observed().orElseThrow());
        return goal.desired().paused() ? new PassResult.Paused(decision) : new PassResult.Decided(decision);
    }

    /** The result for an expected failure. Any other one is a bug, and is thrown. */
    private PassResult failed(RuntimeException failure, Reading read) {
        if (failure instanceof KubernetesClientException refusal && mayBeTooEarly(refusal, read)) {
            return new PassResult.Decided(new Decision.Await(Reason.Bootstrapping,
                    "the API server does not accept the objects yet: " + ApiFailures.message(refusal)));
        }
        return failure instanceof NotYet
                ? new PassResult.Decided(
                        new Decision.Await(Reason.Bootstrapping, String.valueOf(failure.getMessage())))
                : RefusedFields.of(failure, cluster.getSpec()).or(() -> ExpectedFailures.of(failure))
                        .orElseThrow(() -> failure);
    }

    /** An API server that checks owners refuses the objects of a cluster until it has found a new CRD. */
    private boolean mayBeTooEarly(KubernetesClientException refusal, Reading read) {
        ObservedObjects objects = read.objects();
        return refusal.getCode() == HttpURLConnection.HTTP_FORBIDDEN && objects != null
                && objects.bootstrap() == null && !ExpectedFailures.isMissingRight(refusal)
                && ObjectReader.time(cluster.getMetadata().getCreationTimestamp())
                        .filter(created -> objects.at().isBefore(created.plus(NEW_KIND_MAX))).isPresent();
    }

    /** Takes the step, if one was decided. */
    private PassResult act(PassResult decided, Reading read, Kept kept, Observation seen, long begun) {
        if (!(decided instanceof PassResult.Decided(Decision.Act act))) {
            return decided;
        }
        Asked asked = seen.asked();
        if (kept.changedMeanwhile() || asked == null) {
            // A template or a Secret was not written, so the step could use outdated content.
            return new PassResult.Decided(new Decision.Await(act.reason(), act.message() + NOT_YET));
        }
        try {
            return new PassResult.Decided(
                    takeUnlessRefused(act, Objects.requireNonNull(read.goal()), asked.input(), begun));
        } catch (RuntimeException e) {
            return failed(e, read);
        }
    }

    /** If the API server refuses a larger volume, takes the step that would follow it. */
    private Decision takeUnlessRefused(Decision.Act act, Goal goal, StepInput input, long begun) {
        try {
            return take(act, input, begun);
        } catch (KubernetesClientException e) {
            if (!(act.action() instanceof Action.ResizeClaim) || !ExpectedFailures.isRefusal(e)) {
                throw e;
            }
            Decision rest = Planner.withoutGrowth(goal.desired(), goal.upgrade(), input.observed(), act,
                    ApiFailures.message(e));
            return rest instanceof Decision.Act other ? take(other, input, begun) : rest;
        }
    }

    /** Takes the step, or returns why it has to wait. */
    private Decision take(Decision.Act act, StepInput input, long begun) {
        Duration age = Duration.ofNanos(tools.nanos().getAsLong() - begun);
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
                    act.action().getClass().getSimpleName(), act.reason(), PodNames.in(act.message(), names));
            return act;
        } catch (MemberException e) {
            LOG.warn("{}/{}: {} ({}): {}: this step failed: {}", names.namespace(), names.cluster(),
                    act.action().getClass().getSimpleName(), act.reason(), PodNames.in(act.message(), names),
                    e.getMessage());
            return new Decision.Await(act.reason(), act.message() + " (delayed: " + e.getMessage() + ")");
        } catch (RuntimeException e) {
            if (!ExpectedFailures.isConflict(e)) {
                throw e;
            }
            return new Decision.Await(act.reason(), act.message() + NOT_YET);
        }
    }

    /** Signs, or requests from the issuer, the certificates that members asked for. */
    private void issueCertificates(Kept kept, Observation seen) {
        Authorities authorities = kept.authorities();
        Asked asked = seen.asked();
        if (authorities == null || asked == null) {
            return;
        }
        StepInput input = asked.input();
        if (input.desired().spec().tls().provider() == Tls.Provider.Auto) {
            tools.issuer().keep(authorities, input.target(), asked.members());
        } else {
            tools.requests().keep(input.desired(), authorities, input.target(), asked.members());
        }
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
}
