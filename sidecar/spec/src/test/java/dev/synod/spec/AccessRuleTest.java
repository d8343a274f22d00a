package dev.synod.spec;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

final class AccessRuleTest {
    private static AccessRule rule(String client, String verb, String namespace, String... prefixes) {
        return new AccessRule(List.of(client), List.of(verb), namespace, List.of(prefixes));
    }

    @Test
    void eachClientAndPrefixHasALineOfItsOwn() {
        assertThat(
                new AccessRule(List.of("container:app", "agent:billing"), List.of("read", "write"), "default",
                        List.of("config/", "jobs/")).lines())
                .containsExactly(
                        "container:app read,write default/config/", "container:app read,write default/jobs/",
                        "agent:billing read,write default/config/", "agent:billing read,write default/jobs/");
        assertThat(rule("application", "*", "shop").lines()).containsExactly("application * shop/");
        assertThat(rule("*", "read", "*").lines()).containsExactly("* read *");
    }

    @Test
    void rulesThatMembersWouldRejectAreReported() {
        assertThat(rule("pod:app", "read", "default").problem().orElseThrow().field()).isEqualTo("clients");
        assertThat(rule("*", "reed", "default").problem().orElseThrow().value()).isEqualTo("reed");
        assertThat(rule("*", "read", "a b").problem().orElseThrow().field()).isEqualTo("namespace");
        assertThat(rule("*", "read", "default", "a\nb").problem().orElseThrow().field())
                .isEqualTo("prefixes");
        assertThat(rule("*", "read", "*", "a").problem()).isPresent();
        assertThat(rule("agent:" + "a".repeat(41), "read", "default").problem()).isPresent();
        assertThat(rule("agent:" + "a".repeat(40), "read", "default", "a/b").problem()).isEmpty();
    }
}
