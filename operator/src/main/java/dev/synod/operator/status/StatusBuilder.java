package dev.synod.operator.status;

import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Health;
import dev.synod.crd.CoordinationClusterStatus.Role;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.PodNames;
import dev.synod.operator.model.Teams;
import dev.synod.operator.observe.Location;
import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.observe.ObservedBackups;
import dev.synod.operator.observe.PodReadiness;
import dev.synod.operator.plan.Confirmed;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.MemberReport;
import dev.synod.operator.plan.MemberReport.Seat;
import dev.synod.operator.plan.MemberReport.State;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Reason;
import dev.synod.operator.plan.Slot;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the complete status in each pass, with all conditions, even if members do not respond: a status that
 * stays True while everything is down is worse than none (etcd-operator#367).
 *
 * <p>{@code Available} means that a quorum confirmed something in this pass, and does not depend on pods. The
 * time of a condition changes only with its status. So two passes with the same observations build the same
 * status, and nothing has to be written.
 */
public final class StatusBuilder {
    private static final int MESSAGE_MAX = 4_096;
    /** A member that restarts, or an application that waited for the first leader, recovers sooner. */
    private static final Duration STALLS_AFTER = Duration.ofMinutes(5);
    /** Failures that only a person can end. Others may pass, such as a refusal by a starting API server. */
    private static final Set<String> MISTAKES =
            Set.of("InvalidSpec", "Unreadable", "InvalidRequest", "NameTaken");

    private final DesiredObjects desired;
    private final @Nullable Long generation;
    private final Optional<CoordinationClusterStatus> before;
    private final Optional<Boolean> paused;
    private final Instant now;
    private Map<String, Location> locations = Map.of();
    private @Nullable BackupReport backups;
    private @Nullable Teams teams;
    private Duration waited = Duration.ZERO;

    /**
     * Creates a builder for one pass.
     *
     * @param generation the generation of the object that the pass read; null if the object was never stored
     * @param before the current status of the object
     * @param paused whether the cluster is paused; empty if the annotation has an invalid value
     */
    public StatusBuilder(DesiredObjects desired, @Nullable Long generation,
            Optional<CoordinationClusterStatus> before, Optional<Boolean> paused, Instant now) {
        this.desired = desired;
        this.generation = generation;
        this.before = before;
        this.paused = paused;
        this.now = now;
    }

    /** Adds the backups, unless they are null. */
    public StatusBuilder with(@Nullable ObservedBackups observed) {
        backups = observed == null
                ? null
                : new BackupReport(observed, before.map(CoordinationClusterStatus::backup).orElse(null));
        return this;
    }

    /** Adds the teams that the members accept. With null, the status keeps the previous ones. */
    public StatusBuilder accepting(@Nullable Teams accepted) {
        teams = accepted;
        return this;
    }

    /** Adds how long the operator has only waited, as {@link Waiting} measures it. */
    public StatusBuilder waited(Duration time) {
        waited = time;
        return this;
    }

    /** Adds where the pods run, by their names. */
    public StatusBuilder located(Map<String, Location> ofPods) {
        locations = ofPods;
        return this;
    }

    /**
     * Builds the complete status.
     *
     * @param observed empty if the cluster could not be observed
     * @param pods null if the pods could not be read
     * @param agentNamespace the Synod namespace for agents; null to keep the reported one
     */
    public CoordinationClusterStatus build(Optional<Observed> observed, @Nullable PodReadiness pods,
            PassResult outcome, @Nullable String agentNamespace) {
        List<MemberReport> reports = observed.map(MemberReport::of).orElse(List.of());
        Confirmed confirmed = observed.map(Observed::confirmed).orElse(null);
        Latch latch = observed.map(Observed::latch).orElse(null);
        int wanted = desired.spec().voters().replicas();
        long healthy = reports.stream()
                .filter(report -> report.seat() == Seat.VOTER && report.state() == State.HEALTHY).count();
        SortedMap<Slot, String> problems = observed.map(Observed::problems).orElse(new TreeMap<>());
        Fact hibernated = HibernationReport.of(desired.spec().hibernate(), observed, before, now);
        Fact available = HibernationReport.expectsNoQuorum(hibernated.reason())
                ? hibernated.as(Truth.False)
                : available(observed, reports, confirmed);
        Fact ofMembers = degraded(reports, confirmed, outcome, available, problems.keySet());
        Fact ready = unlessTrue(ready(available, ofMembers, outcome, confirmed),
                fact -> explained(fact, outcome, problems));
        Fact progressing = explained(progressing(outcome, hibernated), outcome, problems);
        Fact application = hibernated.isTrue() && desired.spec().template() != null
                ? available
                : unlessTrue(PodConditions.application(desired, pods), fact -> explained(fact, problems));
        boolean applicationFails = available.isTrue() && application.reason().equals(PodConditions.FAILING);
        Fact degraded = ofMembers.isTrue()
                ? explained(ofMembers, outcome, problems)
                : applicationFails ? application.as(Truth.True) : ofMembers;
        Optional<Fact> overdue = observed.filter(it -> !applicationFails || ofMembers.isTrue())
                .flatMap(it -> overdue(outcome, it));
        Fact stalled = overdue.orElse(stalled(outcome, degraded, progressing.isTrue() && !applicationFails));
        List<CoordinationClusterStatus.Member> members = observed.isEmpty()
                ? before.map(CoordinationClusterStatus::members).orElse(List.of())
                : members(reports, observed.get());
        boolean isApplied = ready.isTrue() && outcome instanceof PassResult.Decided || wasEnforced();
        List<Condition> conditions = new ArrayList<>(List.of(
                condition("Ready", ready),
                condition("Available", available),
                condition("Progressing", progressing),
                condition("Degraded", degraded.isTrue() ? degraded : overdue.orElse(degraded)),
                condition("ReconciliationPaused", paused()),
                condition("ApplicationReady", application),
                condition("DisruptionAllowed", PodConditions.disruption(desired, pods)),
                condition("Reconciling", reconciling(ready.isTrue() ? application : ready, stalled)),
                condition("Stalled", stalled),
                condition(AccessReport.TYPE, AccessReport.of(desired, isApplied)),
                condition(FaultTolerance.TYPE, hibernated.isTrue()
                        ? hibernated.as(Truth.Unknown)
                        : observed.isEmpty() ? Fact.NOT_OBSERVED : faultTolerance(members, confirmed)),
                condition(HibernationReport.TYPE, hibernated)));
        if (backups != null) {
            conditions.add(condition(BackupReport.TYPE, backups.fresh(desired.spec(),
                    before.map(CoordinationClusterStatus::conditions).orElse(List.of()), now)));
        }
        TeamReport.sharing(desired.spec(), teams, before)
                .ifPresent(it -> conditions.add(condition(TeamReport.TYPE, it)));
        return new CoordinationClusterStatus(
                generation,
                latch == null
                        ? before.map(CoordinationClusterStatus::clusterId).orElse(null)
                        : latch.cluster().toString(),
                desired.image(),
                healthy + "/" + wanted,
                leader(confirmed),
                epoch(confirmed),
                observed.map(o -> (int) o.pods().keySet().stream()
                        .filter(slot -> slot.set() == PodSet.OBSERVERS).count())
                        .orElse(before.map(CoordinationClusterStatus::observerReplicas).orElse(0)),
                selector(desired.selector(PodSet.OBSERVERS)),
                StateSizeReport.of(observed, before.map(CoordinationClusterStatus::state).orElse(null)),
                UpgradeReport.of(observed, before.map(CoordinationClusterStatus::upgrade).orElse(null),
                        desired.spec(), conditions),
                conditions,
                members,
                agentNamespace == null
                        ? before.map(CoordinationClusterStatus::agentNamespace).orElse(null)
                        : agentNamespace,
                before.map(CoordinationClusterStatus::checkedAt).orElse(null),
                backups == null ? null : backups.status(),
                restoreResult(latch, observed.map(Observed::recoveryJob).orElse(null)),
                TeamReport.teams(teams, before));
    }

    /** The result outlasts its Job, but not the cluster that a recovery replaces. */
    private @Nullable String restoreResult(@Nullable Latch latch, Observed.@Nullable RecoveryJob job) {
        if (latch != null && latch.restore() == Latch.Restore.RUNNING) {
            return job != null && job.state() == Observed.JobState.SUCCEEDED ? job.message() : null;
        }
        return before.filter(it -> latch == null || latch.cluster().toString().equals(it.clusterId()))
                .map(CoordinationClusterStatus::restoreResult).orElse(null);
    }

    /** Without a quorum, the voters are assumed to be those of the spec. */
    private Fact faultTolerance(List<CoordinationClusterStatus.Member> members,
            @Nullable Confirmed confirmed) {
        List<String> pods = confirmed == null
                ? IntStream.range(0, desired.spec().voters().replicas()).mapToObj(Slot::voter)
                        .map(desired.names()::pod).toList()
                : confirmed.members().stream().filter(Confirmed.Configured::voter)
                        .map(it -> it.slot() == null ? "" : desired.names().pod(it.slot())).toList();
        return FaultTolerance.of(members.stream().filter(it -> pods.contains(it.name())).toList(),
                pods.size(),
                locations);
    }

    private static Fact unlessTrue(Fact fact, UnaryOperator<Fact> change) {
        return fact.isTrue() ? fact : change.apply(fact);
    }

    /**
     * Flux fails a deployment at once if this is True, so a problem that may pass counts only if it lasts.
     *
     * @param mayImprove whether a change is in progress that may end the problem
     */
    private Fact stalled(PassResult outcome, Fact degraded, boolean mayImprove) {
        boolean needsPerson = outcome instanceof PassResult.Decided(Decision.Blocked blocked)
                || outcome instanceof PassResult.Failed failed && MISTAKES.contains(failed.reason());
        // A new spec may be the correction, so it gets the whole time again.
        boolean wasStalled = before.stream().flatMap(status -> status.conditions().stream())
                .anyMatch(it -> it.isTrue("Stalled") && Objects.equals(it.observedGeneration(), generation));
        boolean lasts = degraded.isTrue() && !mayImprove && isTrueForLong("Degraded")
                && (wasStalled || isTrueForLong("Reconciling"));
        return needsPerson || lasts
                ? degraded
                : new Fact(Truth.False, "NotStalled", "nothing waits for a person");
    }

    /** What the operator has waited for too long, and what to do; empty if waiting may still help. */
    private Optional<Fact> overdue(PassResult outcome, Observed observed) {
        boolean isExplained = !observed.problems().isEmpty()
                || observed.attempts().stream().anyMatch(it -> !it.trouble().isEmpty());
        boolean isDown = observed.confirmed() == null && !observed.isNew() && observed.recoveryJob() == null;
        if (!(outcome instanceof PassResult.Decided(Decision.Await wait)) || waited
                .compareTo(isExplained || isDown || !moves(wait) ? STALLS_AFTER : Waiting.UNEXPLAINED_MAX)
                < 0) {
            return Optional.empty();
        }
        String advice = isExplained
                ? ""
                : ". Check the logs of the pods, and look up this reason in docs/operate/troubleshooting.md";
        return Optional.of(explained(new Fact(Truth.True, wait.reason().name(), wait.message() + advice),
                observed.problems()));
    }

    private static boolean moves(Decision decision) {
        return decision instanceof Decision.Act || decision instanceof Decision.Await
                && decision.reason() != Reason.MemberDown && decision.reason() != Reason.QuorumLost
                && decision.reason() != Reason.MembersUnreachable;
    }

    private boolean isTrueForLong(String type) {
        return ObjectReader.time(since(type, Truth.True))
                .filter(since -> !now.isBefore(since.plus(STALLS_AFTER))).isPresent();
    }

    /**
     * Flux waits while this is True. It must not be True together with Stalled.
     *
     * @param done whether the members and the application are ready, or else why not
     */
    private static Fact reconciling(Fact done, Fact stalled) {
        if (stalled.isTrue()) {
            return stalled.as(Truth.False);
        }
        if (done.reason().equals(Reason.Hibernated.name())) {
            return done;
        }
        return done.isTrue()
                ? new Fact(Truth.False, Reason.AsDesired.name(), "the cluster is as the spec describes")
                : done.as(done.reason().equals(Reason.Paused.name()) ? Truth.False : Truth.True);
    }

    private Fact available(Optional<Observed> observed, List<MemberReport> reports,
            @Nullable Confirmed confirmed) {
        if (observed.isEmpty()) {
            return Fact.NOT_OBSERVED;
        }
        if (confirmed != null) {
            return new Fact(Truth.True, "QuorumConfirmed", "a quorum of the voters responds");
        }
        // These words invite deleting the volumes. The status has an epoch once a quorum has confirmed one.
        if (observed.get().isNew() && epoch(null) == null) {
            return new Fact(Truth.False, Reason.Bootstrapping.name(), "the cluster is not created yet");
        }
        if (reports.stream().anyMatch(report -> report.state() != State.UNREACHABLE)) {
            return new Fact(Truth.False, Reason.QuorumLost.name(),
                    "members respond, but no quorum of the voters");
        }
        boolean anyRuns = observed.get().pods().values().stream().anyMatch(Observed.Pod::running);
        return anyRuns
                ? new Fact(Truth.Unknown, Reason.MembersUnreachable.name(),
                        "no member responds to the operator; the cluster may still work for applications")
                : new Fact(Truth.False, "NoMemberRuns", "no container of a member runs");
    }

    private static Fact degraded(List<MemberReport> reports, @Nullable Confirmed confirmed,
            PassResult outcome, Fact available, Set<Slot> troubled) {
        if (outcome instanceof PassResult.Failed failed) {
            return new Fact(Truth.True, failed.reason(), failed.message());
        }
        if (outcome instanceof PassResult.Decided(Decision.Blocked blocked)) {
            return new Fact(Truth.True, blocked.reason().name(), blocked.message());
        }
        if (HibernationReport.expectsNoQuorum(available.reason())) {
            return available;
        }
        if (confirmed == null) {
            boolean begins = available.reason().equals(Reason.Bootstrapping.name());
            return new Fact(begins ? Truth.False : Truth.True, available.reason(), available.message());
        }
        if (reports.stream().anyMatch(MemberReport::full)) {
            return new Fact(Truth.True, Reason.DiskFull.name(), "the volume of " + String.join(", ",
                    reports.stream().filter(MemberReport::full).map(it -> it.slot().toString()).toList())
                    + " is full: raise spec.storage.size");
        }
        boolean rolls =
                outcome instanceof PassResult.Decided(Decision it) && it.reason() == Reason.RollingPods;
        List<String> sick = Stream.concat(reports.stream()
                .filter(report -> report.seat() != Seat.NONE && report.state() != State.HEALTHY)
                .map(report -> rolls && report.state() == State.UNREACHABLE
                        && !troubled.contains(report.slot())
                                ? report.slot() + " is restarting"
                                : report.slot() + " is " + report.state().name().toLowerCase(Locale.ROOT)
                                        + (report.slowness().isEmpty()
                                                ? ""
                                                : " (" + report.slowness() + ")")),
                confirmed.members().stream().filter(member -> member.voter() && member.slot() == null)
                        .map(voter -> "voter " + voter.id() + " has no pod in this cluster"))
                .toList();
        return sick.isEmpty()
                ? new Fact(Truth.False, Reason.AsDesired.name(), "all members are healthy")
                : new Fact(Truth.True, Reason.MemberDown.name(), String.join(", ", sick));
    }

    private static Fact progressing(PassResult outcome, Fact hibernated) {
        return switch (outcome) {
            case PassResult.Decided(Decision.Await it) when HibernationReport
                    .expectsNoQuorum(hibernated.reason()) -> hibernated.as(Truth.True);
            case PassResult.Failed failed -> new Fact(Truth.False, failed.reason(), failed.message());
            case PassResult.Paused it -> new Fact(Truth.False, Reason.Paused.name(), whilePaused(it));
            case PassResult.Decided(Decision it) ->
                    new Fact(moves(it) ? Truth.True : Truth.False, it.reason().name(), it.message());
        };
    }

    /** Adds the reasons why pods do not work, unless no decision waits for them. */
    private static Fact explained(Fact fact, PassResult outcome, SortedMap<Slot, String> problems) {
        return outcome instanceof PassResult.Decided(Decision it) && !(it instanceof Decision.Settled)
                ? explained(fact, problems)
                : fact;
    }

    private static Fact explained(Fact fact, SortedMap<Slot, String> problems) {
        Map<String, List<String>> places = new LinkedHashMap<>();
        problems.forEach((slot, problem) -> places.computeIfAbsent(problem, it -> new ArrayList<>())
                .add(slot.toString()));
        return new Fact(fact.truth(), fact.reason(), fact.message() + places.entrySet().stream()
                .map(entry -> "; " + String.join(", ", entry.getValue()) + ": " + entry.getKey())
                .collect(Collectors.joining()));
    }

    private static String whilePaused(PassResult.Paused paused) {
        return "no pod is changed while the annotation synod.dev/paused is true; remove it to continue: "
                + paused.otherwise().message();
    }

    /** Uses the annotation and not the result of the pass, which may have failed. */
    private Fact paused() {
        if (paused.isEmpty()) {
            return new Fact(Truth.Unknown, "InvalidRequest", """
                    the annotation synod.dev/paused is neither true nor false; no pod is changed until it \
                    is corrected""");
        }
        return paused.get()
                ? new Fact(Truth.True, Reason.Paused.name(),
                        "no pod is changed while synod.dev/paused is true")
                : new Fact(Truth.False, "NotPaused", "the operator applies changes");
    }

    private Fact ready(Fact available, Fact degraded, PassResult outcome, @Nullable Confirmed confirmed) {
        if (outcome instanceof PassResult.Failed failed) {
            return new Fact(Truth.False, failed.reason(), failed.message());
        }
        if (available.truth() != Truth.True || confirmed == null) {
            return new Fact(available.truth(), available.reason(), available.message());
        }
        if (degraded.truth() == Truth.True) {
            return new Fact(Truth.False, degraded.reason(), degraded.message());
        }
        return switch (outcome) {
            case PassResult.Decided(Decision.Settled settled) ->
                    new Fact(Truth.True, Reason.AsDesired.name(), "all members are healthy");
            case PassResult.Paused(Decision.Settled settled) ->
                    new Fact(Truth.True, Reason.AsDesired.name(), "all members are healthy");
            case PassResult.Paused it -> new Fact(Truth.False, Reason.Paused.name(), whilePaused(it));
            // A cluster that was Ready remains Ready, because no member restarts for this.
            case PassResult.Decided(Decision it) when wasReady()
                    && (it.reason() == Reason.RaisingLevel || it.reason() == Reason.RecordingLevel) ->
                    new Fact(Truth.True, Reason.AsDesired.name(), "all members are healthy");
            case PassResult.Decided(Decision it) -> new Fact(Truth.False, it.reason().name(), it.message());
            case PassResult.Failed it -> new Fact(Truth.False, it.reason(), it.message());
        };
    }

    /** Rules that all pods had stay in force while members fail. */
    private boolean wasEnforced() {
        return before.stream().flatMap(status -> status.conditions().stream()).anyMatch(
                it -> it.isTrue(AccessReport.TYPE) && Objects.equals(it.observedGeneration(), generation));
    }

    private boolean wasReady() {
        return before.stream().flatMap(status -> status.conditions().stream())
                .anyMatch(condition -> condition.isTrue("Ready"));
    }

    private Condition condition(String type, Fact fact) {
        String whole = PodNames.in(fact.message(), desired.names());
        String message = whole.length() <= MESSAGE_MAX ? whole : whole.substring(0, MESSAGE_MAX - 1) + "…";
        return new Condition(type, fact.truth(), fact.reason(), message, since(type, fact.truth()),
                generation);
    }

    /** Since when a condition has had the status that it has now. */
    private String since(String type, Truth truth) {
        return before.stream().flatMap(status -> status.conditions().stream())
                .filter(condition -> condition.type().equals(type) && condition.status() == truth)
                .map(Condition::lastTransitionTime).findAny()
                .orElse(now.truncatedTo(ChronoUnit.SECONDS).toString());
    }

    private @Nullable Integer epoch(@Nullable Confirmed confirmed) {
        if (confirmed != null) {
            return confirmed.epoch();
        }
        return before.map(CoordinationClusterStatus::epoch).orElse(null);
    }

    /** The pod of the leader; null unless a quorum confirms the leader. */
    private @Nullable String leader(@Nullable Confirmed confirmed) {
        if (confirmed == null || confirmed.leader() == null) {
            return null;
        }
        Slot slot = confirmed.members().stream().filter(member -> member.id().equals(confirmed.leader()))
                .map(Confirmed.Configured::slot).filter(Objects::nonNull).findAny().orElse(null);
        return slot == null ? null : desired.names().pod(slot);
    }

    /**
     * One entry for each place, because the list is a map by name. It describes the current member, and
     * mentions a missing voter to which the place belonged.
     */
    private List<CoordinationClusterStatus.Member> members(List<MemberReport> reports, Observed observed) {
        Map<Slot, MemberReport> there = new TreeMap<>();
        Map<Slot, List<String>> words = new TreeMap<>();
        for (MemberReport report : reports) {
            MemberReport occupant = there.putIfAbsent(report.slot(), report);
            String word = occupant == null
                    ? report.fault().isEmpty() ? report.slowness() : report.fault()
                    : "voter " + report.id() + " of this pod: " + report.fault();
            if (!word.isEmpty()) {
                words.computeIfAbsent(report.slot(), slot -> new ArrayList<>()).add(word);
            }
        }
        observed.problems().forEach(
                (slot, problem) -> words.computeIfAbsent(slot, it -> new ArrayList<>()).add(problem));
        return there.values().stream().map(report -> {
            String name = desired.names().pod(report.slot());
            List<String> said = words.get(report.slot());
            Location at = locations.get(name);
            return new CoordinationClusterStatus.Member(name,
                    report.id() == null ? null : report.id().toString(), role(report.seat(), name),
                    health(report.state()), report.version().isEmpty() ? null : report.version(),
                    said == null ? null : PodNames.in(String.join("; ", said), desired.names()),
                    at == null ? null : at.node(), at == null ? null : at.zone(),
                    observed.lostNode(report.slot()).map(Observed.LostNode::name).orElse(null));
        }).toList();
    }

    /** The role of a member; without a quorum, the role that was confirmed last. */
    private Role role(Seat seat, String name) {
        return switch (seat) {
            case VOTER -> Role.Voter;
            case OBSERVER -> Role.Observer;
            case NONE -> Role.None;
            case UNKNOWN -> before.flatMap(status -> status.members().stream()
                    .filter(member -> member.name().equals(name)).findAny())
                    .map(CoordinationClusterStatus.Member::role).orElse(Role.None);
        };
    }

    private static Health health(State state) {
        return switch (state) {
            case HEALTHY -> Health.Healthy;
            case BEHIND -> Health.Behind;
            case EMPTY -> Health.Empty;
            case FAULTY -> Health.Faulty;
            case UNREACHABLE -> Health.Unreachable;
        };
    }

    private static String selector(Map<String, String> labels) {
        return String.join(",", labels.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue()).toList());
    }
}
