package dev.synod.spec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.spec.AccessPolicy.PathRule;
import dev.synod.spec.AccessPolicy.ZooKeeper;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AccessPolicyTest {
    private static final List<AccessRule> NAMES = List.of(new AccessRule(
            List.of("agent:b", "agent:default"), List.of("read"), "default", List.of()));
    private static final List<PathRule> PATHS = List.of(
            new PathRule(List.of("agent:b", "agent:a"), List.of("read", "write"), List.of("/orders")));

    @Test
    void rulesForNamesGiveTheAdministratorAllRightsInLinesThatEveryReleaseReads() {
        var policy = new AccessPolicy(NAMES, false, null);

        assertThat(policy.file()).isEqualTo("""
                # Written from spec.access
                application * *
                agent:b read default/
                agent:default read default/
                """);
    }

    @Test
    void rulesForPathsAloneLeaveNamesToTheAdministrator() {
        assertThat(new AccessPolicy(List.of(), false, new ZooKeeper(PATHS, false)).file()).isEqualTo("""
                # Written from spec.access
                application * *
                mode paths enforce
                application * path:/
                agent:b read,write path:/orders
                agent:a read,write path:/orders
                """);
    }

    @Test
    void anAuditNeedsRules() {
        assertThat(new AccessPolicy(NAMES, true, new ZooKeeper(List.of(), true)).file())
                .contains("\nmode names audit\nmode paths audit\n");
        assertThat(new AccessPolicy(List.of(), false, new ZooKeeper(PATHS, true)).file())
                .contains("\nmode names audit\nmode paths audit\n");
        assertThat(new AccessPolicy(List.of(), true, null).exists()).isFalse();
    }

    @Test
    void agentsWithNamesOfTheirOwnAreListedOnce() {
        assertThat(new AccessPolicy(NAMES, false, new ZooKeeper(PATHS, false)).agents())
                .containsExactly("a", "b");
    }
}
