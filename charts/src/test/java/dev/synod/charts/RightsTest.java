package dev.synod.charts;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The operator may do what it has to, where it has to, and nothing else. */
@WithHelm
final class RightsTest {
    private static final String AGGREGATE = "rbac.authorization.k8s.io/aggregate-to-view";

    private static final String CERT_MANAGER = "certManager.enabled=true";

    private static Rendered listed() {
        return Chart.rendered("--set", "watch.namespaces={shop,stock}");
    }

    /** Renders the chart with all optional permissions. */
    private static Rendered listedWithAll() {
        return Chart.rendered("--set", "watch.namespaces={shop,stock}", "--set", CERT_MANAGER);
    }

    private static List<PolicyRule> rules(Rendered rendered) {
        return Stream.concat(rendered.all(ClusterRole.class).stream().map(ClusterRole::getRules),
                rendered.all(Role.class).stream().map(Role::getRules)).flatMap(List::stream).toList();
    }

    private static List<ClusterRole> ofTheOperator(Rendered rendered) {
        return rendered.all(ClusterRole.class).stream()
                .filter(role -> !role.getMetadata().getName().contains("coordinationclusters")).toList();
    }

    private static String namespace(HasMetadata object) {
        return object.getMetadata().getNamespace();
    }

    /** Every right of both forms, so that a wider one is seen in a diff. */
    @Test
    void theRightsAreThoseThatWereReviewed() {
        Chart.assertGenerated("charts/src/test/golden/rights.txt", "watch.namespaces is empty\n"
                + table(Chart.rendered()) + "\nwatch.namespaces={shop,stock}\n" + table(listed())
                + "\n" + CERT_MANAGER + " adds, where watch.namespaces is empty\n"
                + added(Chart.rendered(), Chart.rendered("--set", CERT_MANAGER))
                + "\n" + CERT_MANAGER + " adds, with watch.namespaces={shop,stock}\n"
                + added(listed(), listedWithAll()));
    }

    private static String added(Rendered without, Rendered with) {
        List<String> before = table(without).lines().toList();
        List<String> after = table(with).lines().toList();
        assertThat(after).containsAll(before);
        return after.stream().filter(line -> !before.contains(line)).map(line -> line + "\n")
                .collect(Collectors.joining());
    }

    private static String table(Rendered rendered) {
        StringBuilder text = new StringBuilder();
        ofTheOperator(rendered).forEach(role -> text.append(lines("all namespaces", role.getRules())));
        rendered.all(Role.class).forEach(role -> text.append(lines(namespace(role), role.getRules())));
        return text.toString();
    }

    private static String lines(String where, List<PolicyRule> rules) {
        StringBuilder text = new StringBuilder();
        for (PolicyRule rule : rules) {
            text.append("  ").append(where).append(": ").append(String.join(", ", rule.getResources()))
                    .append(rule.getResourceNames().isEmpty() ? "" : " " + rule.getResourceNames())
                    .append(": ").append(String.join(", ", rule.getVerbs())).append('\n');
        }
        return text.toString();
    }

    /** Where a reader meets the default. */
    @Test
    void theDocsWarnAboutSecretsAndShowHowToLimitNamespaces() {
        for (String page : List.of("charts/synod/templates/NOTES.txt", "docs/operate/install.md",
                "docs/operate/rbac.md")) {
            assertThat(Chart.text(page)).as(page).contains("may read and change every Secret",
                    "--set 'watch.namespaces={shop,stock}'", "--set priorityClass.create=true");
        }
    }

    @Test
    void aListOfNamespacesGetsARoleInEachAndNothingClusterWide() {
        Rendered rendered = listed();
        assertThat(rendered.all(ClusterRoleBinding.class)).isEmpty();
        assertThat(ofTheOperator(rendered)).isEmpty();
        assertThat(rendered.all(Role.class)).extracting(RightsTest::namespace)
                .containsExactlyInAnyOrder("shop", "stock", "synod-system");
        assertThat(rendered.all(RoleBinding.class)).extracting(RightsTest::namespace)
                .containsExactlyInAnyOrder("shop", "stock", "synod-system");
    }

    @Test
    void aListOfNamespacesGivesNothingButTheLeaseAndTheTokenInTheOperatorsOwn() {
        List<Role> here = listed().all(Role.class).stream()
                .filter(role -> namespace(role).equals("synod-system")).toList();
        assertThat(here).singleElement().satisfies(role -> assertThat(role.getRules())
                .filteredOn(rule -> !rule.getResources().equals(List.of("leases")))
                .map(rule -> rule.getResources() + " " + rule.getResourceNames())
                .containsExactly("[secrets] [synod-operator-metrics]",
                        "[podmonitors] [synod-operator-metrics]"));
    }

    @Test
    void allNamespacesGetTheSameRightsByOneClusterRole() {
        Rendered everywhere = Chart.rendered("--set", "webhook.enabled=false,rbac.readNodes=false");
        assertThat(ofTheOperator(everywhere)).singleElement().satisfies(role -> assertThat(role.getRules())
                .isEqualTo(listed().all(Role.class).stream().filter(each -> namespace(each).equals("shop"))
                        .findFirst().orElseThrow().getRules()));
        assertThat(everywhere.all(Role.class)).extracting(RightsTest::namespace)
                .containsExactly("synod-system");
    }

    @Test
    void aListOfNamespacesGetsTheRightToReadNodesOnRequest() {
        Rendered rendered = Chart.rendered("--set", "watch.namespaces={shop},rbac.readNodes=true");
        assertThat(table(rendered).lines().filter(line -> line.contains("all namespaces")))
                .containsExactly("  all namespaces: nodes: get, list",
                        "  all namespaces: persistentvolumes: get");
    }

    @Test
    void everyBindingNamesOnlyTheOperatorsAccount() {
        for (Rendered rendered : List.of(Chart.rendered(), listed())) {
            var subjects = Stream.concat(
                    rendered.all(RoleBinding.class).stream().map(RoleBinding::getSubjects),
                    rendered.all(ClusterRoleBinding.class).stream().map(ClusterRoleBinding::getSubjects));
            assertThat(subjects.flatMap(List::stream)).isNotEmpty().allSatisfy(subject -> {
                assertThat(subject.getKind()).isEqualTo("ServiceAccount");
                assertThat(subject.getName()).isEqualTo(rendered.pod().getServiceAccountName());
                assertThat(subject.getNamespace()).isEqualTo("synod-system");
            });
        }
    }

    @Test
    void noRuleHasAWildcardOrARightToGiveRights() {
        for (Rendered rendered : List.of(Chart.rendered(), listed(), listedWithAll())) {
            assertThat(rules(rendered)).isNotEmpty().allSatisfy(rule -> {
                assertThat(rule.getVerbs()).doesNotContain("*", "escalate", "bind", "impersonate");
                assertThat(rule.getResources()).doesNotContain("*", "roles", "rolebindings", "clusterroles",
                        "clusterrolebindings", "serviceaccounts/token", "pods/exec", "nodes/proxy");
                assertThat(rule.getApiGroups()).doesNotContain("*");
            });
        }
    }

    /** The cluster's own object is the user's: the operator neither makes, changes nor deletes it. */
    @Test
    void theOperatorCannotCreateChangeOrDeleteClusters() {
        assertThat(ofTheOperator(Chart.rendered()).getFirst().getRules())
                .filteredOn(rule -> rule.getResources().contains("coordinationclusters"))
                .singleElement().satisfies(rule -> assertThat(rule.getVerbs())
                        .doesNotContain("create", "update", "patch", "delete", "deletecollection"));
    }

    @Test
    void theRoleAllowsOnlyTheConfiguredLeaseAndSecret() {
        Rendered rendered = Chart.rendered();
        List<String> names = rendered.all(Role.class).getFirst().getRules().stream()
                .flatMap(rule -> rule.getResourceNames().stream()).distinct().toList();
        assertThat(names).containsExactly(rendered.setting("SYNOD_OPERATOR_LEASE"),
                rendered.setting("SYNOD_METRICS_SECRET"));
    }

    @Test
    void rolesForUsersCoverOnlyCoordinationClusters() {
        List<ClusterRole> people = Chart.rendered().all(ClusterRole.class).stream()
                .filter(role -> role.getMetadata().getName().contains("coordinationclusters")).toList();
        assertThat(people).hasSize(2).allSatisfy(role -> assertThat(role.getRules()).allSatisfy(
                rule -> assertThat(rule.getApiGroups()).containsExactly("synod.dev")));
        assertThat(people).filteredOn(role -> role.getMetadata().getLabels().containsKey(AGGREGATE))
                .flatExtracting(ClusterRole::getRules).flatExtracting(PolicyRule::getVerbs)
                .isSubsetOf("get", "list", "watch");
    }

    @Test
    void noRolesAreCreatedIfTheyAreDisabled() {
        Rendered rendered = Chart.rendered("--set", "rbac.create=false,rbac.aggregate=false");
        assertThat(rendered.objects()).extracting(HasMetadata::getKind)
                .doesNotContain("Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding");
    }

    @Test
    void thePageOnRightsHasEachRule() {
        Rendered rendered = listedWithAll();
        List<PolicyRule> granted = Stream.concat(
                rendered.all(Role.class).stream().flatMap(role -> role.getRules().stream()),
                ofTheOperator(Chart.rendered()).stream().flatMap(role -> role.getRules().stream())).distinct()
                .toList();
        Stream<String> rows = granted.stream()
                .map(rule -> "| `" + String.join("`, `", rule.getResources()) + "` | "
                        + String.join(", ", rule.getVerbs()) + " |");
        String page = Chart.text("docs/operate/rbac.md");
        assertThat(rows).isNotEmpty().allSatisfy(row -> assertThat(page).contains("\n" + row));
        assertThat(page.lines().filter(line -> line.startsWith("| `")).count())
                .as("rows of rights in docs/operate/rbac.md that the chart does not grant")
                .isEqualTo(granted.size());
    }
}
