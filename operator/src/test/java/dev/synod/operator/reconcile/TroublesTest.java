package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.synod.admin.v1.Trouble;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.TeamTrouble;
import dev.synod.operator.api.Key;
import dev.synod.operator.members.ReportedTroubles;
import dev.synod.operator.model.Names;
import dev.synod.operator.sources.StoredBinding;
import dev.synod.operator.status.TroubleReport;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the teams of the cluster platform/shared learn. Each outdated binding gets its status at once. */
final class TroublesTest {
    private static final Names CLUSTER = new Names("shared", "platform");

    private final Map<Key, StoredBinding> bindings = new HashMap<>();
    private final Set<Key> pods = new HashSet<>(Set.of(new Key("billing", "web-1"),
            new Key("billing", "web-2"), new Key("shipping", "ship-1"), new Key("platform", "tool-1")));
    private Instant now = Instant.parse("2030-01-01T00:00:00Z");
    private Troubles troubles = new Troubles(CLUSTER, now);

    @BeforeEach
    void bind() {
        List.of("billing", "shipping").forEach(this::bind);
    }

    private void bind(String team) {
        bindings.put(new Key(team, "shared"), StoredBinding.of(Serialization.unmarshal("""
                metadata: {name: shared, namespace: %s, uid: u, generation: 1}
                spec: {cluster: {namespace: platform, name: shared}}
                status:
                  observedGeneration: 1
                  agent: {name: a, image: i, members: m, synodNamespace: %1$s,
                    ports: {api: 1, http: 2, probes: 3}}""".formatted(team), CoordinationBinding.class)));
    }

    private static Trouble failing(String team, String name, String pod) {
        return Trouble.newBuilder().setKubernetesNamespace(team).setKind(Trouble.Kind.KIND_JOB)
                .setSynodNamespace(team.isEmpty() ? "default" : team).setName(name)
                .setReason(Trouble.Reason.REASON_FAILING).setPod(pod).build();
    }

    private Troubles.Changes update(Trouble... reported) {
        return update(new ReportedTroubles(List.of(reported), true, true));
    }

    private Troubles.Changes update(ReportedTroubles reported) {
        now = now.plusSeconds(20);
        Troubles.Changes changes = troubles.update(reported,
                new Troubles.Users(new CoordinationCluster(), "default", bindings, key -> pods.contains(key)
                        ? new PodBuilder().withNewMetadata().withNamespace(key.namespace())
                                .withName(key.name()).endMetadata().build()
                        : null),
                now);
        for (Key key : changes.outdated()) {
            CoordinationBinding binding = Objects.requireNonNull(bindings.get(key)).binding();
            binding.setStatus(TroubleReport.addTo(binding.getStatus(), troubles.of(key.namespace()),
                    binding.getStatus(), now));
            bindings.put(key, StoredBinding.of(binding));
        }
        return changes;
    }

    private CoordinationBindingStatus status(String team) {
        return Objects.requireNonNull(bindings.get(new Key(team, "shared"))).binding().getStatus();
    }

    private List<String> conditions(String team) {
        return status(team).conditions().stream()
                .map((Condition it) -> it.type() + " " + it.status() + " " + it.reason()).toList();
    }

    @Test
    void aTroubleShowsInTheBindingAndOnThePodOfItsTeamUntilItEnds() {
        Troubles.Changes changes = update(failing("billing", "report", "web-1"));

        assertThat(status("billing").troubles()).containsExactly(new TeamTrouble("Job", "report", "Failing",
                "web-1", now.toString(), "for the error, run kubectl synod job show report -n billing"));
        assertThat(conditions("billing")).containsExactly("WorkHealthy False JobFailing");
        assertThat(conditions("shipping")).containsExactly("WorkHealthy True Healthy");
        assertThat(changes.warnings())
                .extracting(it -> Key.of(it.object()).toString(), Troubles.Warning::reason,
                        Troubles.Warning::note)
                .containsExactly(tuple("billing/web-1", "JobFailing", """
                        the job report is failing. Next step: for the error, run kubectl synod job show \
                        report -n billing"""));

        assertThat(update().outdated()).containsExactly(new Key("billing", "shared"));
        assertThat(status("billing").troubles()).isEmpty();
        assertThat(conditions("billing")).containsExactly("WorkHealthy True Healthy");
    }

    @Test
    void aLastingTroubleCausesNoWriteAlsoInOtherPodsAndUnderANewOperator() {
        update(failing("billing", "report", "web-2"));

        assertThat(update(failing("billing", "report", "web-1"), failing("billing", "report", "")))
                .isEqualTo(new Troubles.Changes(List.of(), List.of()));
        troubles = new Troubles(CLUSTER, now);
        assertThat(TroubleReport.addTo(status("billing"), troubles.of("billing"), status("billing"), now))
                .isEqualTo(status("billing"));
        assertThat(update(failing("billing", "report", "web-1")).outdated()).isEmpty();

        pods.remove(new Key("billing", "web-2"));
        assertThat(update(failing("billing", "report", "web-1")).warnings()).hasSize(1);
        assertThat(status("billing").troubles()).extracting(TeamTrouble::pod).containsExactly("web-1");
    }

    @Test
    void aReportReachesNoPodOfAnotherTeamAndNoNamespaceWithoutABinding() {
        Troubles.Changes changes = update(failing("billing", "a", "ship-1"), failing("stranger", "b", ""),
                failing("", "c", "tool-1"), failing("", "d", ""), failing("shipping", "no name", "ship-1"));

        assertThat(changes.warnings()).extracting(it -> it.object().getKind())
                .containsExactly("CoordinationBinding", "Pod", "CoordinationCluster");
        assertThat(status("billing").troubles()).extracting(TeamTrouble::pod).containsOnlyNulls();
        assertThat(status("shipping").troubles()).isEmpty();
    }

    @Test
    void aRefusedSharedNameComesFirstAndHasItsNamespace() {
        update(failing("billing", "a", ""), failing("billing", "stock", "").toBuilder()
                .setSynodNamespace("common").setReason(Trouble.Reason.REASON_MISSING_RIGHT).build());

        assertThat(status("billing").troubles()).extracting(TeamTrouble::name, TeamTrouble::reason)
                .containsExactly(tuple("@common/stock", "MissingRight"), tuple("a", "Failing"));
    }

    @Test
    void aTeamWithEverNewTroublesGetsAShortListAndFewEvents() {
        List<Troubles.Warning> warnings = new ArrayList<>();
        for (int round = 0; round < 10; round++) {
            warnings.addAll(update(IntStream.range(100 * round, 100 * round + 100)
                    .mapToObj(i -> failing("billing", "job-" + i, "web-1")).toArray(Trouble[]::new))
                    .warnings());
        }

        assertThat(warnings).hasSize(Troubles.EVENTS_MAX);
        assertThat(status("billing").troubles()).hasSize(TeamTrouble.LISTED_MAX);
        assertThat(status("billing").conditions().getFirst().message()).contains("the first cases");
        now = now.plus(Troubles.EVENTS_PERIOD);
        assertThat(update(failing("billing", "report", "web-1")).warnings()).hasSize(1);
    }

    private static Trouble[] failingJobs(int count) {
        return IntStream.range(0, count).mapToObj(i -> failing("billing", "job-" + i, "web-1"))
                .toArray(Trouble[]::new);
    }

    @Test
    void eventsThatAreRepeatedOnTheBindingHideNoNewTrouble() {
        assertThat(update(failingJobs(3)).warnings()).hasSize(3);
        pods.remove(new Key("billing", "web-1"));
        assertThat(update(failingJobs(3)).warnings()).hasSize(3);

        assertThat(update(failingJobs(4)).warnings()).singleElement()
                .matches(it -> it.note().startsWith("the job job-3 "));
    }

    @Test
    void eventsThatAreRepeatedInTheNextPeriodHideNoNewTrouble() {
        Instant end = now.plus(Troubles.EVENTS_PERIOD).plusSeconds(60);
        List<Troubles.Warning> warnings = new ArrayList<>();
        while (now.isBefore(end)) {
            warnings.addAll(update(failingJobs(Troubles.EVENTS_MAX)).warnings());
        }

        assertThat(warnings).hasSize(2 * Troubles.EVENTS_MAX);
        assertThat(update(failingJobs(Troubles.EVENTS_MAX + 1)).warnings()).hasSize(1);
    }

    @Test
    void aTeamWithoutAPodIsFirstAdvisedToStartOne() {
        Trouble overdue =
                failing("billing", "a", "web-1").toBuilder().setReason(Trouble.Reason.REASON_OVERDUE).build();
        update(overdue);
        assertThat(status("billing").troubles()).extracting(TeamTrouble::nextStep)
                .containsExactly("for the cause, run kubectl synod job show a -n billing");

        pods.clear();
        update(overdue);
        assertThat(status("billing").troubles()).extracting(TeamTrouble::nextStep).containsExactly("""
                start its pods if kubectl get pods -n billing shows none that runs; otherwise run kubectl \
                synod job show a -n billing""");
    }

    @Test
    void ifAllTeamsFailEachGetsAnEventBeforeOneGetsTwo() {
        List<Trouble> all = new ArrayList<>();
        for (int i = 0; i < 2 * Troubles.EVENTS_OF_UPDATE_MAX; i++) {
            bind("team-" + i);
            all.addAll(List.of(failing("team-" + i, "a", ""), failing("team-" + i, "b", "")));
        }
        var reported = new ReportedTroubles(all, true, true);

        for (int round = 0; round < 2; round++) {
            assertThat(update(reported).warnings()).hasSize(Troubles.EVENTS_OF_UPDATE_MAX)
                    .allMatch(it -> it.note().startsWith("the job a "));
        }
    }

    @Test
    void aLateMemberAndAnElectionChangeNothingButALongOutageDoes() {
        update(failing("billing", "report", "web-1"));
        var withoutLeader = new ReportedTroubles(List.of(), false, false);

        assertThat(update(new ReportedTroubles(List.of(), true, false)).outdated()).isEmpty();
        assertThat(update(withoutLeader).outdated()).isEmpty();
        now = now.plus(Troubles.UNKNOWN_AFTER);
        update(withoutLeader);

        assertThat(conditions("billing")).containsExactly("WorkHealthy Unknown Unknown");
        assertThat(status("billing").troubles()).isEmpty();
        update(new ReportedTroubles(List.of(), true, false));
        assertThat(conditions("billing")).containsExactly("WorkHealthy True Healthy");
    }

    @Test
    void aClusterThatNeverHasALeaderMakesTheConditionUnknown() {
        now = now.plus(Troubles.UNKNOWN_AFTER);

        update(new ReportedTroubles(List.of(), false, true));

        assertThat(conditions("billing")).containsExactly("WorkHealthy Unknown Unknown");
    }
}
