package dev.synod.operator.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.leader.CandidatePod.Feature;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The decisions about a group. Its pods are a, b and c, and marks follow their answers. */
final class LeaderRuleTest {
    private static final CandidatePod.Group GROUP = new CandidatePod.Group("billing", "shared", "", "web");

    /** A star marks the label, > a route, - a deleted pod, ? an unready one, and ! one that has left. */
    private static Map<CandidatePod, Answer> group(String text) {
        Map<CandidatePod, Answer> answers = new LinkedHashMap<>();
        for (String word : text.split(" ", -1)) {
            String name = Character.toString('a' + answers.size());
            boolean labelled = word.contains("*");
            Set<Feature> features = word.contains(">")
                    ? EnumSet.of(Feature.GATE, Feature.ROUTE, Feature.HANDOVER)
                    : EnumSet.noneOf(Feature.class);
            if (word.contains("!")) {
                features.add(Feature.LEFT_WORKLOAD);
            }
            answers.put(new CandidatePod(GROUP, name, name, "1", "pod", 7_403, labelled,
                    labelled ? CandidatePod.COST_OF_LEADER : "", !word.contains("?"), word.contains("-"),
                    features),
                    Answer.valueOf(word.replaceAll("\\W", "")));
        }
        return answers;
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            NONE NONE,                  '',    a b
            STANDBY LEADING,            +b,    b
            LEADING* STANDBY,           '',    a
            STANDBY* STANDBY,           -a,    a b
            UNHEALTHY* NONE,            -a,    a b
            UNAVAILABLE* UNAVAILABLE,   -a,    a b
            SILENT* STANDBY,            '',    a b
            STRANGER* STANDBY,          '',    a b
            LEADING SILENT*,            -b +a, a
            NONE* LEADING* STANDBY,     -a,    b
            LEADING* LEADING,           '',    a b
            LEADING* LEADING*,          -a,    a b
            UNHEALTHY*> STANDBY>,       '',    a b
            STANDBY*> LEADING>,         +b -a, b
            LEADING*? STANDBY,          '',    a b
            STANDBY>- LEADING*>,        '',    a b
            """)
    void labelsFollowTheAnswersAndSilenceAloneChangesNothing(String text, String changes, String asked) {
        Map<CandidatePod, Answer> group = group(text);
        LeaderRule rule = new LeaderRule(group);
        assertThat(rule.changes().stream().map(it -> (it.leads() ? "+" : "-") + it.pod().name())
                .collect(Collectors.joining(" "))).isEqualTo(changes);
        assertThat(group.keySet().stream().filter(rule::asks).map(CandidatePod::name)
                .collect(Collectors.joining(" "))).isEqualTo(asked);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            SILENT STANDBY,   does not answer on port 7403
            STRANGER,         another pod answers
            STANDBY STANDBY,  no other application uses this election
            STANDBY>,         remove synod.dev/leader-port
            UNHEALTHY,        fails the check
            UNAVAILABLE,      cannot campaign
            """)
    void withoutALeaderEachPodHasItsOwnExplanation(String text, String note) {
        Map<CandidatePod, Answer> group = group(text);
        assertThat(new LeaderRule(group).problem(group.keySet().iterator().next()))
                .hasValueSatisfying(problem -> assertThat(problem.note()).contains(note));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            LEADING*>? STANDBY>,   true
            LEADING*> STANDBY>,    false
            LEADING*>? STANDBY>?,  false
            LEADING*>? UNHEALTHY>, false
            LEADING*? STANDBY,     false
            """)
    void aLeaderThatIsNotReadyHandsOverToAReadyStandby(String text, boolean handsOver) {
        Map<CandidatePod, Answer> group = group(text);
        assertThat(new LeaderRule(group).shouldHandOver(group.keySet().iterator().next()))
                .isEqualTo(handsOver);
    }

    @Test
    void aPodThatHasLeftItsWorkloadHasAProblemOnlyWhileItLeads() {
        Map<CandidatePod, Answer> leading = group("LEADING*?! STANDBY");
        Map<CandidatePod, Answer> outside = group("UNAVAILABLE?! UNHEALTHY");

        assertThat(new LeaderRule(leading).problem(leading.keySet().iterator().next()))
                .hasValueSatisfying(problem -> assertThat(problem.reason()).isEqualTo("LeaderLeftWorkload"));
        assertThat(new LeaderRule(outside).problem(outside.keySet().iterator().next())).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(Answer.class)
    void aPodWithoutTheLabelOfItsAgentLosesThatOfTheLeaderWhateverItAnswers(Answer answer) {
        var pod = new CandidatePod(new CandidatePod.Group("billing", "", "", "web"), "a", "a", "1", "pod",
                7_403, true, CandidatePod.COST_OF_LEADER, true, false,
                EnumSet.of(Feature.GATE, Feature.ROUTE));

        assertThat(new LeaderRule(Map.of(pod, answer)).changes())
                .containsExactly(new LeaderRule.Change(pod, false));
    }

    @Test
    void whileAReadyPodLeadsNoPodHasAProblem() {
        Map<CandidatePod, Answer> group = group("SILENT LEADING* UNHEALTHY");
        assertThat(group.keySet())
                .allSatisfy(pod -> assertThat(new LeaderRule(group).problem(pod)).isEmpty());
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            STANDBY>- LEADING*>,  true
            STANDBY*>- LEADING>,  false
            STANDBY*>- STANDBY>-, true
            LEADING>- STANDBY*>,  false
            STANDBY> LEADING*>,   false
            STANDBY- LEADING*,    false
            """)
    void theRouteOfADeletedPodMayCloseWithoutTheLabelOrWithoutOtherPods(String text, boolean mayClose) {
        Map<CandidatePod, Answer> group = group(text);
        assertThat(new LeaderRule(group).isUnlisted(group.keySet().iterator().next())).isEqualTo(mayClose);
    }
}
