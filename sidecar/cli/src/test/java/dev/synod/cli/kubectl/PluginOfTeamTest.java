package dev.synod.cli.kubectl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.cli.Run;
import dev.synod.cli.overview.FeedCommand;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.OverviewSelection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code kubectl synod} for the administrator of the namespace billing, with a script as kubectl. */
@Timeout(120)
final class PluginOfTeamTest {
    private static final String KUBECTL = """
            #!/bin/sh
            cd "${0%/*}"
            echo "$*" >>calls
            case $* in
                *--namespace=platform*) . ./platform ;;
                "get coordinationbindings"*) cat bindings ;;
                "get coordinationclusters"*) echo '{}' ;;
                *"get pods"*) cat pods ;;
                *"exec --stdin full"*) read -r _; echo '!close to its memory limit' ;;
                *"exec --stdin"*) while read -r line; do echo "[$line]" >>lines; cat overview; done ;;
            esac
            """;
    private static final String BINDING = """
            {items: [{metadata: {name: 'shared', namespace: 'billing'},
              spec: {cluster: {namespace: 'platform', name: 'main'}},
              status: {agent: {synodNamespace: 'bills'},
                conditions: [{type: 'Ready', status: 'True', message: 'fine'},
                  {type: 'WorkHealthy', status: 'False', reason: 'JobFailing', message: 'it is failing'}],
                troubles: [{kind: 'Job', name: 'report', reason: 'Failing', pod: 'web-1', since: 'noon',
                  nextStep: 'look \\u001b[2J'}]}}]}""";
    private static final String VIEWER = """
            case $* in
                *can-i*) exit 1 ;;
                *) echo "{items: [{metadata: {name: 'main', namespace: 'platform'},
                    status: {members: [{name: 'main-0'}]}}]}" ;;
            esac""";

    @TempDir Path folder;

    @BeforeEach
    void install() throws IOException {
        Files.setPosixFilePermissions(write("kubectl", KUBECTL),
                PosixFilePermissions.fromString("rwx------"));
        write("platform", "echo 'Error from server (Forbidden): no' >&2; exit 1");
        write("bindings", BINDING);
        var overview = GetOverviewResponse.newBuilder().setConfirmed(true);
        overview.addLocksBuilder().setName("bills/export").setHolderCount(1).addHoldersBuilder();
        write("overview", Base64.getEncoder().encodeToString(overview.build().toByteArray()) + "\n");
        pods(pod("web-1", "shared", "256Mi"));
    }

    private Path write(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content);
    }

    /** The pod with the last name is the newest. */
    private static String pod(String name, String binding, String limit) {
        return """
                {metadata: {name: '%s', creationTimestamp: '%1$s', labels: {'synod.dev/agent-of': '%s'}},
                 spec: {initContainers: [{name: 'synod', resources: {limits: {memory: '%s'}}}]},
                 status: {initContainerStatuses: [{name: 'synod', started: true}]}}"""
                .formatted(name, binding, limit);
    }

    private void pods(String... pods) throws IOException {
        write("pods", "{items: [%s]}".formatted(String.join(",", pods)));
    }

    private Run run(String... arguments) {
        return Run.ofPlugin(Stream.concat(Stream.of(arguments),
                Stream.of("-n", "billing", "--kubectl=" + folder.resolve("kubectl"))).toArray());
    }

    private List<String> execs() throws IOException {
        return Files.readAllLines(folder.resolve("calls")).stream().filter(it -> it.contains(" exec "))
                .toList();
    }

    @Test
    void statusShowsTheBindingAndItsTroublesWithoutAnExec() throws IOException {
        Run run = run("status");

        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).isEqualTo("""
                binding  billing/shared
                uses     platform/main
                state    ready
                names    in the Synod namespace bills
                work     in trouble

                WorkHealthy=False (JobFailing): it is failing

                Job report: Failing since noon in the pod web-1. Next step: look ?[2J
                """);
        assertThat(execs()).isEmpty();

        write("bindings", BINDING.replace("'True'", "'False'"));
        assertThat(run("status").status()).isEqualTo(1);
    }

    @Test
    void theListsComeFromAnAgentOfTheBinding() throws IOException {
        pods(pod("web-1", "shared", "256Mi"), pod("web-2", "other", "256Mi"));

        assertThat(run("locks").out()).contains("export");
        assertThat(List.of("elections", "jobs", "groups")).allMatch(command -> run(command).status() == 0);
        assertThat(execs()).hasSize(4)
                .allMatch(it -> it.startsWith("--namespace=billing exec --stdin web-1 "));
    }

    @Test
    void aPodGetsTheFilterWithEachRequest() throws IOException {
        var filter = OverviewSelection.newBuilder().setFilter("export").build();
        Sidecars agents = CommandLine.populateCommand(new ClusterOptions(), "--namespace=billing",
                "--kubectl=" + folder.resolve("kubectl")).select().sidecars();

        try (PodSource source = new PodSource(agents, "")) {
            source.read(filter);
            source.read(filter);
        }

        String sent = "[" + FeedCommand.encoded(filter) + "]";
        assertThat(Files.readAllLines(folder.resolve("lines"))).containsExactly(sent, sent);
    }

    @Test
    void noAgentWithLittleMemoryIsUsed() throws IOException {
        pods(pod("a", "shared", "256Mi"), pod("full", "shared", "256Mi"), pod("small", "shared", "128Mi"));
        assertThat(run("locks").out()).contains("export");
        assertThat(execs()).map(it -> it.split(" ", -1)[3]).containsExactly("full", "a");

        pods(pod("small", "shared", "128Mi"));
        assertThat(run("locks").err()).contains("below 192Mi");
        pods();
        assertThat(run("locks").err()).contains("start a pod with the label synod.dev/inject=shared");
        assertThat(run("job", "show", "report").err()).contains("none is running");
        assertThat(execs()).hasSize(2);
    }

    @Test
    void aUserWhoMayOnlyReadTheClusterAlsoUsesAnAgent() throws IOException {
        write("platform", VIEWER);

        assertThat(run("locks").out()).contains("export");
        assertThat(execs()).singleElement().asString().startsWith("--namespace=billing ");
        assertThat(run("status").out()).contains("Job report: Failing", "cluster  platform/main");
    }

    @Test
    void aJobOfATeamWithoutAgentsIsShownByAMemberInTheSynodNamespaceOfTheTeam() throws IOException {
        write("platform", VIEWER.replace("exit 1", "exit 0"));
        pods();

        assertThat(run("job", "show", "report").status()).isZero();
        assertThat(execs()).singleElement().asString().startsWith("--namespace=platform exec main-0 ")
                .endsWith(" --namespace=bills -- report");
    }
}
