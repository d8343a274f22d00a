package dev.synod.operator.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The decisions about a group. Its pods are a, b and c, and a star marks those with the label. */
final class LeaderRuleTest {
    private static final Candidate.Group GROUP = new Candidate.Group("billing", "shared", "", "web");

    private static Map<Candidate, Answer> group(String text) {
        Map<Candidate, Answer> answers = new LinkedHashMap<>();
        for (String word : text.split(" ", -1)) {
            String name = Character.toString('a' + answers.size());
            answers.put(new Candidate(GROUP, name, name, "1", "pod", 7_403, word.endsWith("*"), true, false),
                    Answer.valueOf(word.replace("*", "")));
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
            """)
    void labelsFollowTheAnswersAndSilenceAloneChangesNothing(String text, String changes, String asked) {
        Map<Candidate, Answer> group = group(text);
        LeaderRule rule = new LeaderRule(group);
        assertThat(rule.changes().stream().map(pod -> (pod.labelled() ? "-" : "+") + pod.name())
                .collect(Collectors.joining(" "))).isEqualTo(changes);
        assertThat(group.keySet().stream().filter(rule::asks).map(Candidate::name)
                .collect(Collectors.joining(" "))).isEqualTo(asked);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            SILENT STANDBY,   does not answer on port 7403
            STRANGER,         another pod answers
            STANDBY STANDBY,  no other application uses this election
            UNHEALTHY,        fails the check
            UNAVAILABLE,      cannot campaign
            """)
    void withoutALeaderEachPodHasItsOwnExplanation(String text, String note) {
        Map<Candidate, Answer> group = group(text);
        assertThat(new LeaderRule(group).problem(group.keySet().iterator().next()))
                .hasValueSatisfying(problem -> assertThat(problem.note()).contains(note));
    }

    @Test
    void whileAReadyPodLeadsNoPodHasAProblem() {
        Map<Candidate, Answer> group = group("SILENT LEADING* UNHEALTHY");
        assertThat(group.keySet())
                .allSatisfy(pod -> assertThat(new LeaderRule(group).problem(pod)).isEmpty());
    }
}
