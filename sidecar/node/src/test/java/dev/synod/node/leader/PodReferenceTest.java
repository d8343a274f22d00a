package dev.synod.node.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.synod.job.HttpJob;
import dev.synod.job.InvalidJobException;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.repository.Repository;
import dev.synod.spec.inject.Agent;
import dev.synod.spec.inject.AgentPod;
import dev.synod.spec.inject.InjectionException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The reference of the labels and annotations of pods has the names and the defaults of the code. */
final class PodReferenceTest {
    private static final Path PAGE = Repository.path("docs/operate/labels-and-annotations.md");
    private static final String PREFIX = "synod.dev/";
    private static final String NAME = "synod\\.dev/([a-z-]*[a-z])";
    private static final String CODE = "`([^`]+)`";
    private static final String JOB = "report schedule=@daily port=8080 path=/run";
    private static final List<String> SOURCES = List.of("sidecar/spec/src/main/java",
            "operator/src/main/java", "crds/src/main/java/dev/synod/crd/Labels.java");
    /** These names belong to other objects, or are only the beginning of a name. */
    private static final Set<String> NOT_OF_PODS = Set.of("agent-namespace-unset", "applied", "binding",
            "in-spec", "issuer", "job", "member", "operator", "recovery-cluster", "renewed-certificates",
            "restore-generation", "rotation-hurried", "rotation-stage", "unreadable", "written");
    private static final Agent AGENT = new Agent(new Agent.Binding("shared"), "sidecar:1",
            Agent.Ports.DEFAULT, "", Agent.Resources.NONE, List.of());

    @Test
    void thePageHasExactlyTheNamesOfTheCode() throws Exception {
        // The code puts these names together, so only its refusal has them whole.
        Exception refusal = assertThrows(InjectionException.class, () -> injected(Map.of("agent-x", "1")));
        Set<String> names = new TreeSet<>(find(NAME, allowed(refusal)));
        for (String source : SOURCES) {
            try (Stream<Path> files = Files.walk(Repository.path(source))) {
                for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
                    names.addAll(find("\"" + NAME + "\"", Files.readString(file)));
                }
            }
        }
        names.removeAll(NOT_OF_PODS);

        assertThat(find(NAME, Files.readString(PAGE))).as("add a new name to %s or to NOT_OF_PODS", PAGE)
                .hasSameElementsAs(names);
    }

    @Test
    void anAnnotationWithItsDefaultDoesNotChangeTheAgent() throws Exception {
        assertDefault("wait", 0, Map.of());
        assertDefault("wait", 1, Map.of("jobs", JOB));
        assertDefault("agent-cpu-request", 0, Map.of());
        assertDefault("agent-cpu-request", 1, Map.of("election", "web", "leader-port", "8080"));
        assertDefault("agent-memory-request", 0, Map.of());
        assertDefault("agent-memory-limit", 0, Map.of());
        assertDefault("agent-memory-limit", 1, Map.of("election", "web", "leader-port", "8080"));
        assertDefault("agent-seccomp", 0, Map.of());
    }

    @Test
    void theDefaultsOfTheGateAreThoseOfTheSettings() throws Exception {
        for (Setting setting : List.of(Setting.LEADER_ROUTE, Setting.LEADER_PROTOCOL, Setting.LEADER_TTL)) {
            assertThat(defaults(PREFIX + setting.key())).containsExactly(String.valueOf(setting.fallback()));
        }
        String connections = String.valueOf(Setting.GATE_CONNECTIONS.fallback());
        assertThat(defaults("synod.dev/leader-connections")).containsExactly(connections);
        long plain = LeaderSettings.drain(Settings.defaults()).toSeconds();
        Settings withRoute = Settings.defaults().with(Setting.LEADER_ROUTE, "true");
        long routed = LeaderSettings.drain(withRoute).toSeconds();
        assertThat(defaults("synod.dev/leader-drain")).containsExactly(plain + "s", routed + "s");
    }

    @Test
    void thePageHasExactlyTheSettingsOfAJob() throws Exception {
        Exception refusal = assertThrows(InvalidJobException.class, () -> job("x=1"));
        String firstCells = String.join(" ", find("(?m)^\\| (`[a-z-]+`[^|]*)", Files.readString(PAGE)));

        assertThat(find(CODE, firstCells)).hasSameElementsAs(find("([a-z-]+)", allowed(refusal)));
    }

    @Test
    void aSettingWithItsDefaultDoesNotChangeAJob() throws Exception {
        HttpJob plain = job("");
        HttpJob explicit = job("signal=" + defaults("signal").getFirst());
        assertThat(explicit.settings().hasSignal()).isEqualTo(plain.settings().hasSignal());
        assertThat(defaults("method")).containsExactly(plain.method());
        assertThat(defaults("replica")).containsExactly(plain.needsLeader() ? "leader" : "any");
    }

    private static void assertDefault(String name, int position, Map<String, String> rest) throws Exception {
        Map<String, String> annotations = new HashMap<>(rest);
        annotations.put(name, defaults(PREFIX + name).get(position));
        assertThat(injected(annotations)).as(name).isEqualTo(injected(rest));
    }

    /** The values in the column "Default" of the row with this name. */
    private static List<String> defaults(String name) throws IOException {
        List<String> cells = find("(?m)^\\| `" + name + "` \\|([^|]*)", Files.readString(PAGE));
        assertThat(cells).as("rows for %s", name).hasSize(1);
        return find(CODE, cells.getFirst());
    }

    /** The spec of a pod with these annotations, after it got its agent. */
    private static Map<String, Object> injected(Map<String, String> values) throws InjectionException {
        Map<String, Object> annotations = new HashMap<>();
        values.forEach((name, value) -> annotations.put(PREFIX + name, value));
        Map<String, Object> secret = object("name", "SYNOD_JOB_SECRET"); // otherwise it would be random
        secret.put("value", "own");
        Map<String, Object> app = object("name", "app");
        app.put("env", new ArrayList<>(List.of(secret)));
        Map<String, Object> spec = object("containers", new ArrayList<>(List.of(app)));
        Map<String, Object> pod = object("kind", "Pod");
        pod.put("metadata", object("annotations", annotations));
        pod.put("spec", spec);
        AgentPod.in(pod).orElseThrow().inject(AGENT);
        return spec;
    }

    private static Map<String, Object> object(String name, Object value) {
        return new HashMap<>(Map.of(name, value));
    }

    private static HttpJob job(String setting) throws InvalidJobException {
        return HttpJob.parseAll(JOB + " " + setting, Map.of()).getFirst();
    }

    private static String allowed(Exception refusal) {
        return find("allowed: (.*)", String.valueOf(refusal.getMessage())).getFirst();
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern).matcher(text).results().map(found -> found.group(1)).toList();
    }
}
