package dev.synod.operator.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.observe.PodReadiness;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.plan.Observed;
import dev.synod.operator.plan.Reason;
import dev.synod.operator.plan.Slot;
import dev.synod.repository.Repository;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the status tells Flux and Argo CD, and people, about members, the application and node drains. */
final class GitOpsTest {
    private static final Instant NOON = Instant.parse("2026-11-23T12:00:00Z");
    private static final String DEDICATED = "voters: {}";
    private static final String COMPACT = "template: {spec: {containers: [{name: app}]}}";
    private static final List<Slot> ALL = List.of(Slot.voter(0), Slot.voter(1), Slot.voter(2));
    private static final PodReadiness READY = new PodReadiness(3, List.of(), List.of(), List.of());
    private static final PodReadiness STARTING = new PodReadiness(3, ALL, ALL, List.of());
    private static final PodReadiness FAILING = new PodReadiness(3, ALL, ALL, ALL);
    private static final Decision DONE = new Decision.Settled(Reason.AsDesired, "done");
    private static final Decision ROLLS = new Decision.Await(Reason.RollingPods, "voter 2 is outdated");
    private static final Decision WAITS = new Decision.Await(Reason.MemberDown, "not healthy: voter 2");

    /**
     * A status and its meaning.
     *
     * @param flux the one of Reconciling and Stalled that is True; empty for neither
     * @param argo the result of the script
     */
    record Case(String what, CoordinationClusterStatus status, String flux, String argo) {
        @Override
        public String toString() {
            return what;
        }
    }

    static Stream<Case> cases() {
        Observed healthy = new StatusBuilderTest().observed();
        Observed oneDown = new StatusBuilderTest().observed();
        oneDown.members().remove(Slot.voter(2));
        PassResult done = new PassResult.Decided(DONE);
        PassResult rolls = new PassResult.Decided(ROLLS);
        PassResult waits = new PassResult.Decided(WAITS);
        PassResult refused = new PassResult.Failed("Forbidden", "no permission");
        return Stream.of(
                new Case("settled", after(0, DEDICATED, healthy, READY, done), "", "Healthy"),
                new Case("the application runs", after(0, COMPACT, healthy, READY, done), "", "Healthy"),
                new Case("the application starts slowly", after(9, COMPACT, healthy, STARTING, done),
                        "Reconciling", "Progressing"),
                new Case("the application has just failed", after(4, COMPACT, healthy, FAILING, done),
                        "Reconciling", "Progressing"),
                new Case("the application keeps failing", after(5, COMPACT, healthy, FAILING, done),
                        "Stalled", "Degraded"),
                new Case("a change waits for a failing application",
                        after(5, COMPACT, healthy, FAILING, rolls), "Stalled", "Degraded"),
                new Case("a long change", after(9, DEDICATED, oneDown, READY, rolls), "Reconciling",
                        "Progressing"),
                new Case("a change without progress", after(30, DEDICATED, oneDown, READY, rolls), "Stalled",
                        "Degraded"),
                new Case("a member restarts", after(1, DEDICATED, oneDown, READY, waits), "Reconciling",
                        "Progressing"),
                new Case("a member stays down", after(5, DEDICATED, oneDown, READY, waits), "Stalled",
                        "Degraded"),
                new Case("one refusal", after(0, DEDICATED, healthy, READY, refused), "Reconciling",
                        "Progressing"),
                new Case("lasting refusals", after(5, DEDICATED, healthy, READY, refused), "Stalled",
                        "Degraded"),
                new Case("an invalid spec", after(0, DEDICATED, healthy, READY,
                        new PassResult.Failed("InvalidSpec", "correct it")), "Stalled", "Degraded"),
                new Case("a person has to act", after(0, DEDICATED, healthy, READY, new PassResult.Decided(
                        new Decision.Blocked(Reason.ImageTooOld, "set spec.image"))), "Stalled", "Degraded"),
                new Case("it hibernates", after(9, COMPACT + "\nhibernate: true",
                        HibernationReportTest.withoutPods(0), STARTING, HibernationReportTest.ASLEEP), "",
                        "Suspended"),
                new Case("a change waits for the end of a pause",
                        after(9, DEDICATED, healthy, READY, new PassResult.Paused(ROLLS)), "", "Suspended"));
    }

    /** The status after the situation has lasted for some minutes. */
    private static CoordinationClusterStatus after(int minutes, String spec, Observed observed,
            PodReadiness pods, PassResult outcome) {
        Optional<CoordinationClusterStatus> status = Optional.empty();
        Waiting waiting = new Waiting(status, NOON);
        for (Instant now : List.of(NOON, NOON.plusSeconds(60L * minutes))) {
            status = Optional.of(new StatusBuilder(Clusters.desired(spec), 3L, status,
                    Optional.of(outcome instanceof PassResult.Paused), now)
                    .waited(waiting.after(outcome, 3L, now))
                    .build(Optional.of(observed), pods, outcome, null));
        }
        return status.orElseThrow();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void atMostOneOfTheConditionsThatFluxReadsIsTrue(Case one) {
        assertThat(one.status().conditions().stream()
                .filter(it -> it.isTrue("Reconciling") || it.isTrue("Stalled")).map(Condition::type)
                .collect(Collectors.joining())).isEqualTo(one.flux());
    }

    @Test
    void aWaitOutlastsTheOperatorButNotAStepOrANewSpec() {
        Observed observed = new StatusBuilderTest().observed();
        observed.problems().put(Slot.voter(2), "add nodes");
        PassResult rolls = new PassResult.Decided(ROLLS);
        assertThat(text(after(4, DEDICATED, observed, READY, rolls), "Stalled")).startsWith("False");
        Optional<CoordinationClusterStatus> stalled =
                Optional.of(after(5, DEDICATED, observed, READY, rolls));
        assertThat(text(stalled.get(), "Stalled")).startsWith("True RollingPods").endsWith("add nodes");

        assertThat(new Waiting(stalled, NOON).after(rolls, 3L, NOON)).isEqualTo(Waiting.UNEXPLAINED_MAX);
        assertThat(new Waiting(stalled, NOON).after(rolls, 4L, NOON)).isZero();
        assertThat(new Waiting(stalled, NOON).after(new PassResult.Decided(DONE), 3L, NOON)).isZero();
    }

    @Test
    void aPodThatTheOperatorRestartsIsUnreachableOnlyIfItHasAProblem() {
        Observed observed = new StatusBuilderTest().observed();
        observed.members().remove(Slot.voter(2));
        PassResult rolls = new PassResult.Decided(ROLLS);
        assertThat(text(after(0, DEDICATED, observed, READY, rolls), "Ready")).endsWith("is restarting");
        observed.problems().put(Slot.voter(2), "add nodes");
        assertThat(text(after(0, DEDICATED, observed, READY, rolls), "Ready")).contains("is unreachable");
    }

    @Test
    void aStalledClusterStaysStalledUntilItsSpecChanges() {
        Observed observed = new StatusBuilderTest().observed();
        PassResult rolls = new PassResult.Decided(ROLLS);
        Optional<CoordinationClusterStatus> stalled =
                Optional.of(after(5, COMPACT, observed, FAILING, rolls));
        Map.of(3L, "True", 4L, "False").forEach((generation, truth) -> assertThat(text(
                new StatusBuilder(Clusters.desired(COMPACT), generation, stalled, Optional.of(false),
                        NOON.plusSeconds(400)).build(Optional.of(observed), FAILING, rolls, null),
                "Stalled")).startsWith(truth));
    }

    @Test
    void aFailingApplicationAndBlockedDrainsAreReportedWhileTheMembersAreReady() {
        Observed observed = new StatusBuilderTest().observed();
        observed.problems().put(Slot.voter(0), "app ended with status 1");
        CoordinationClusterStatus status = after(0, COMPACT, observed, FAILING, new PassResult.Decided(DONE));
        String fails = "the application fails in orders-0, orders-1, orders-2; orders-0: app ended";
        assertThat(text(status, "Ready")).startsWith("True AsDesired");
        assertThat(text(status, "ApplicationReady")).startsWith("False ApplicationFailing: " + fails);
        assertThat(text(status, "Degraded")).startsWith("True ApplicationFailing: " + fails);
        assertThat(text(status, "DisruptionAllowed")).startsWith("False PodsNotReady")
                .contains("no voter may be evicted");
    }

    @Test
    void drainsWaitForOnePodThatIsNotReadyUnlessItIsTheOnlyVoter() {
        List<Slot> first = List.of(Slot.voter(0));
        assertThat(PodConditions.disruption(Clusters.desired(DEDICATED), READY).isTrue()).isTrue();
        assertThat(PodConditions.disruption(Clusters.desired(DEDICATED),
                new PodReadiness(3, first, List.of(), List.of())).message()).contains("no other voter");
        assertThat(PodConditions.disruption(Clusters.desired("voters: {replicas: 1}"),
                new PodReadiness(1, first, first, first)).truth()).isEqualTo(Truth.True);
    }

    private static String text(CoordinationClusterStatus status, String type) {
        return status.conditions().stream().filter(it -> it.type().equals(type))
                .map(it -> it.status() + " " + it.reason() + ": " + it.message()).findAny().orElseThrow();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theScriptForArgoCdReportsTheHealthWithAMessage(Case one) throws Exception {
        assertThat(health(3, one.status())).matches(one.argo() + ": .+");
    }

    @Test
    void argoCdWaitsUntilTheOperatorHasSeenTheSpec() throws Exception {
        assertThat(health(1, Map.of("observedGeneration", -1))).startsWith("Progressing");
        assertThat(health(1, Map.of("observedGeneration", 1))).startsWith("Progressing");
        assertThat(health(4, cases().findFirst().orElseThrow().status())).startsWith("Progressing");
    }

    /** Runs the script without the library for strings, which Argo CD does not provide. */
    private static String health(int generation, Object status) throws Exception {
        assumeTrue(Stream.of(Objects.requireNonNull(System.getenv("PATH")).split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, "lua5.1"))), "lua5.1 is missing");
        JsonNode object = Serialization.unmarshal(Serialization.asJson(
                Map.of("metadata", Map.of("generation", generation), "status", status)), JsonNode.class);
        Process lua = new ProcessBuilder("lua5.1", "-e", """
                local script = assert(loadfile('deploy/examples/argocd-health.lua'))
                local health = setfenv(script, {obj = %s, ipairs = ipairs})()
                io.write(health.status, ': ', health.message)""".formatted(table(object)))
                .directory(Repository.root().toFile())
                .redirectErrorStream(true).start();
        String output = new String(lua.getInputStream().readAllBytes(), UTF_8);
        assertThat(lua.waitFor()).as(output).isZero();
        return output;
    }

    private static String table(JsonNode value) {
        if (!value.isContainerNode()) {
            return value.toString();
        }
        Stream<String> entries = value.isArray()
                ? value.valueStream().map(GitOpsTest::table)
                : value.propertyStream().map(field -> field.getKey() + " = " + table(field.getValue()));
        return entries.collect(Collectors.joining(", ", "{", "}"));
    }
}
