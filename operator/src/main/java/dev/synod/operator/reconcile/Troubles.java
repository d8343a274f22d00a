package dev.synod.operator.reconcile;

import dev.synod.admin.v1.Trouble;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.TeamTrouble;
import dev.synod.operator.api.Key;
import dev.synod.operator.members.ReportedTroubles;
import dev.synod.operator.model.Names;
import dev.synod.operator.sources.StoredBinding;
import dev.synod.operator.status.TroubleReport;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The troubles of the teams of one cluster, and the events that were sent for them. Members can report only
 * to the namespace of their cluster, and to those with a ready binding for it. One thread at a time may
 * update it, and any thread may read its reports.
 */
final class Troubles {
    /** Without a leader, the reports stay as they are for this time, so that an election changes nothing. */
    static final Duration UNKNOWN_AFTER = Duration.ofMinutes(5);
    /**
     * In this time, a team gets at most {@link #EVENTS_MAX} events for new troubles, and as many repetitions.
     * A repetition takes up to three requests.
     */
    static final Duration EVENTS_PERIOD = Duration.ofMinutes(15);
    static final int EVENTS_MAX = 5;
    /** If all teams fail at once, their events are spread over several updates. */
    static final int EVENTS_OF_UPDATE_MAX = 50;

    private final Names cluster;
    private final Map<String, Sent> sent = new HashMap<>();
    /** When each trouble that has had an event was last listed. */
    private final Map<String, Instant> announced = new HashMap<>();
    /** Null before the first answer. */
    private volatile @Nullable Reports reports;
    private Instant surveyed;
    private boolean wasComplete = true;

    /** @param others the report of the teams without an entry */
    private record Reports(Map<String, TroubleReport> ofTeams, TroubleReport others) {}

    /** Repetitions have their own limit, so that they hide no new trouble. */
    private record Sent(Instant began, Set<String> firsts, Set<String> repetitions) {}

    /**
     * What the operator knows about the users of the cluster.
     *
     * @param object refers to the cluster
     * @param synodNamespace that of the applications in the namespace of the cluster
     * @param bindings those that are ready
     * @param pods returns a pod that uses the cluster, or null
     */
    record Users(HasMetadata object, String synodNamespace, Map<Key, StoredBinding> bindings,
            Function<Key, @Nullable Pod> pods) {}

    /** An event that is due. */
    record Warning(HasMetadata object, String reason, String note) {}

    /**
     * What an update requires.
     *
     * @param outdated the bindings whose status must change
     */
    record Changes(List<Key> outdated, List<Warning> warnings) {}

    Troubles(Names cluster, Instant now) {
        this.cluster = cluster;
        this.surveyed = now;
    }

    /** The report of a team; null if the members have not answered yet. */
    @Nullable
    TroubleReport of(String namespace) {
        return of(reports, namespace);
    }

    private static @Nullable TroubleReport of(@Nullable Reports all, String namespace) {
        return all == null ? null : all.ofTeams.getOrDefault(namespace, all.others);
    }

    Changes update(ReportedTroubles reported, Users users, Instant now) {
        // A member that is late once still has its refusals. If it stays silent, its agents move.
        boolean isUsable = reported.isSurveyed() && (reported.isComplete() || !wasComplete);
        wasComplete = reported.isComplete();
        surveyed = reported.isSurveyed() ? now : surveyed;
        if (!isUsable && now.isBefore(surveyed.plus(UNKNOWN_AFTER))) {
            return new Changes(List.of(), List.of());
        }
        Map<String, StoredBinding> firstBindings = firstBindings(users);
        Reports before = reports;
        Reports after = isUsable
                ? new Reports(reports(reported, users, firstBindings, now), TroubleReport.HEALTHY)
                : new Reports(Map.of(), TroubleReport.UNKNOWN);
        reports = after;
        List<Key> outdated = new ArrayList<>();
        users.bindings.forEach((key, binding) -> {
            TroubleReport report = of(after, key.namespace());
            if (!Objects.equals(report, of(before, key.namespace())) && !shows(binding, report, now)) {
                outdated.add(key);
            }
        });
        return new Changes(outdated, warnings(after, users, firstBindings, now));
    }

    private static boolean shows(StoredBinding binding, @Nullable TroubleReport report, Instant now) {
        CoordinationBindingStatus status = binding.binding().getStatus();
        return TroubleReport.addTo(status, report, status, now).equals(status);
    }

    /** For each namespace, the binding with the first name. */
    private static Map<String, StoredBinding> firstBindings(Users users) {
        Map<String, Key> keys = new HashMap<>();
        users.bindings.keySet().forEach(
                key -> keys.merge(key.namespace(), key, (a, b) -> a.name().compareTo(b.name()) < 0 ? a : b));
        Map<String, StoredBinding> first = new HashMap<>();
        keys.forEach((namespace, key) -> first.put(namespace, users.bindings.get(key)));
        return first;
    }

    private Map<String, TroubleReport> reports(ReportedTroubles reported, Users users,
            Map<String, StoredBinding> firstBindings, Instant now) {
        Map<String, List<Trouble>> byTeam = new HashMap<>();
        for (Trouble trouble : reported.troubles()) {
            String named = trouble.getKubernetesNamespace();
            String namespace = named.isEmpty() ? cluster.namespace() : named;
            if (namespace.equals(cluster.namespace()) || firstBindings.containsKey(namespace)) {
                byTeam.computeIfAbsent(namespace, _ -> new ArrayList<>()).add(trouble);
            }
        }
        SortedMap<String, TroubleReport> all = new TreeMap<>();
        byTeam.forEach((namespace, troubles) -> {
            StoredBinding binding = firstBindings.get(namespace);
            CoordinationBindingStatus status = binding == null ? null : binding.binding().getStatus();
            var agent = status == null ? null : status.agent();
            var team = new TroubleReport.Team(namespace,
                    agent == null ? users.synodNamespace : agent.synodNamespace(),
                    pod -> users.pods.apply(new Key(namespace, pod)) != null);
            TroubleReport previous = of(namespace);
            // A new operator continues with what the binding shows.
            List<TeamTrouble> before =
                    previous != null ? previous.troubles() : status == null ? List.of() : status.troubles();
            all.put(namespace, TroubleReport.of(team, troubles, before, now));
        });
        return all;
    }

    private List<Warning> warnings(Reports all, Users users, Map<String, StoredBinding> firstBindings,
            Instant now) {
        sent.values().removeIf(it -> !now.isBefore(it.began.plus(EVENTS_PERIOD)));
        announced.values().removeIf(listed -> !now.isBefore(listed.plus(EVENTS_PERIOD)));
        List<Warning> warnings = new ArrayList<>();
        // The first trouble of each team, then the second, and so on.
        for (int turn = 0; turn < TeamTrouble.LISTED_MAX; turn++) {
            for (Map.Entry<String, TroubleReport> team : all.ofTeams.entrySet()) {
                List<TeamTrouble> troubles = team.getValue().troubles();
                if (turn < troubles.size() && warnings.size() < EVENTS_OF_UPDATE_MAX
                        && isDue(team.getKey(), troubles.get(turn), now)) {
                    warnings.add(warning(team.getKey(), troubles.get(turn), users, firstBindings));
                }
            }
        }
        return warnings;
    }

    private boolean isDue(String namespace, TeamTrouble trouble, Instant now) {
        Sent period = sent.computeIfAbsent(namespace, _ -> new Sent(now, new HashSet<>(), new HashSet<>()));
        String name = "%s %s %s".formatted(namespace, TroubleReport.eventReason(trouble), trouble.name());
        String event = name + " " + trouble.pod();
        boolean isRepeated = announced.containsKey(name);
        Set<String> events = isRepeated ? period.repetitions : period.firsts;
        boolean isDue = !period.firsts.contains(event) && events.size() < EVENTS_MAX && events.add(event);
        if (isDue || isRepeated) {
            announced.put(name, now);
        }
        return isDue;
    }

    private static Warning warning(String namespace, TeamTrouble trouble, Users users,
            Map<String, StoredBinding> firstBindings) {
        String pod = trouble.pod();
        HasMetadata object = pod == null ? null : users.pods.apply(new Key(namespace, pod));
        if (object == null) {
            StoredBinding binding = firstBindings.get(namespace);
            object = binding == null ? users.object : binding.binding();
        }
        return new Warning(object, TroubleReport.eventReason(trouble), TroubleReport.note(trouble));
    }
}
