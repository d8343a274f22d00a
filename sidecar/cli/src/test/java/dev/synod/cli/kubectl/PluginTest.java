package dev.synod.cli.kubectl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.synod.cli.Run;
import dev.synod.coordination.v1.Claimant;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobState;
import dev.synod.coordination.v1.ShardState;
import dev.synod.coordination.v1.StuckWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The decisions of {@code kubectl synod}, with a script as kubectl. Scenarios on pods use the real one. */
@Timeout(120)
final class PluginTest {
    /** Runs the file that is named after its first two words. An annotation activates the files "*.next". */
    private static final String KUBECTL =
            """
                    #!/bin/sh
                    cd "${0%/*}"
                    echo "$*" >>calls
                    while [ "${1#--}" != "$1" ]; do shift; done
                    case $* in
                        annotate*) for f in *.next; do
                            [ ! -f "$f" ] || sed "s/ID/${4#*=}/" "$f" >"${f%.next}"
                        done ;;
                        "get coordinationbindings"*) . ./bindings ;;
                        "get coord"*--namespace=billing) echo '{}' ;;
                        "get coord"*" orders "*) cat cluster ;;
                        "get coord"*--all-namespaces) . ./everywhere ;;
                        "get coord"*) . ./here ;;
                        *) if [ -f "$1-$2" ]; then . "./$1-$2"; elif [ "$1" = get ]; then echo '{}'; fi ;;
                    esac
                    """;
    private static final String ONE = "echo \"{items: [$(cat cluster)]}\"";
    private static final String FORBIDDEN = "echo 'Error from server (Forbidden): no' >&2; exit 1";
    private static final String CLUSTER = """
            {kind: 'CoordinationCluster', metadata: {name: 'orders', namespace: 'shop', generation: 1},
             spec: {backup: {}},
             status: {observedGeneration: 1, voters: '3/3', leader: 'orders-0', image: 'synod:1',
              conditions: [{type: 'Ready', status: 'True', message: 'fine'},
                           {type: 'Available', status: 'True', message: 'fine'},
                           {type: 'Degraded', status: 'False', reason: 'Slow', message: 'a \\u001b[2J disk'}],
              members: [{name: 'orders-0', id: 'a', role: 'Voter', health: 'Healthy'},
                        {name: 'orders-1', id: 'b', role: 'Voter', health: 'Behind'},
                        {name: 'orders-2', id: 'c', role: 'Voter', health: 'Healthy'}]}}""";

    @TempDir Path folder;

    @BeforeEach
    void install() throws IOException {
        Files.setPosixFilePermissions(write("kubectl", KUBECTL),
                PosixFilePermissions.fromString("rwx------"));
        write("cluster", CLUSTER);
        write("here", ONE);
        write("bindings", "echo '{}'");
    }

    private Path write(String name, String content) throws IOException {
        return Files.writeString(folder.resolve(name), content);
    }

    private void printing(String name, String output) throws IOException {
        write(name, "cat <<'END'\n" + output + "\nEND\n");
    }

    private Run run(Object... arguments) {
        List<Object> all = new ArrayList<>(List.of(arguments));
        all.add("--kubectl=" + folder.resolve("kubectl"));
        return Run.ofPlugin(all.toArray());
    }

    private List<String> calls(String word) throws IOException {
        return Files.readAllLines(folder.resolve("calls")).stream().filter(it -> it.contains(word)).toList();
    }

    private void feed(String pod, boolean confirmed) throws IOException {
        feed(pod, confirmed, false);
    }

    private void feed(String pod, boolean confirmed, boolean isStuck) throws IOException {
        var overview = GetOverviewResponse.newBuilder().setConfirmed(confirmed);
        Claimant hostile = Claimant.newBuilder().setSessionId(7).setIdentity("a\033[2J\u009B\nb").build();
        overview.addLocksBuilder().setName("team/job").setHolderCount(1).setQueueLength(5).addQueue(hostile)
                .addQueue(Claimant.newBuilder().setIdentity("web").putLabels("synod.dev/namespace", "sales"))
                .addHoldersBuilder().setClaimant(hostile).setFencingToken(42).getAgeBuilder()
                .setAtLeast(true).getDurationBuilder().setSeconds(180);
        var job = overview.addJobsBuilder().setState(JobState.JOB_STATE_LOST);
        job.getSpecBuilder().setName("team/billing/report").setSchedule("@hourly").setZone("UTC");
        job.getNextBuilder().setSeconds(7_200);
        job.addRunsBuilder().setOutcome(JobOutcome.JOB_OUTCOME_LOST).setIdentity(hostile.getIdentity())
                .getPlannedBuilder().setSeconds(3_600);
        job.addRunsBuilder().setOutcomeValue(99).setIdentity("web-1").getDurationBuilder().setSeconds(4);
        var group = overview.addGroupsBuilder().setName("team/orders").setShards(8);
        group.addReplicasBuilder().setIdentity(hostile.getIdentity()).setShardCount(8).addShards(0)
                .addShards(1);
        group.addExceptionsBuilder().setState(ShardState.SHARD_STATE_UNCLAIMED).addShards(7);
        if (isStuck) {
            overview.addStuckWorkBuilder().setNamespace("team").setKind(StuckWork.Kind.KIND_LOCK)
                    .setName("job")
                    .setLock("job").setClaimant(hostile).setFencingToken(42).getSinceBuilder().setSeconds(60);
        }
        write("exec---stdin", "[ $3 = %s ] || { echo gone >&2; exit 1; }; while read -r _; do echo %s; done"
                .formatted(pod, Base64.getEncoder().encodeToString(overview.build().toByteArray())));
    }

    @Test
    void statusShowsOnlyTheConditionsThatNeedAttention() throws IOException {
        Run ready = run("status");
        write("cluster", CLUSTER.replace("'Ready', status: 'True'", "'Ready', status: 'False'")
                .replace("'Degraded', status: 'False'", "'Degraded', status: 'True'"));
        Run degraded = run("status");

        assertThat(ready.status()).isZero();
        assertThat(ready.out()).contains("shop/orders", "ready, a quorum responds", "backup   none yet")
                .containsPattern("orders-0 +leader +Healthy").doesNotContain("Degraded");
        assertThat(degraded.status()).isEqualTo(1);
        assertThat(degraded.out()).contains("Degraded=True (Slow): a ?[2J disk");
    }

    @Test
    void statusNamesTheGroupsAndJobsThatNeedAttentionAndStillSucceeds() throws IOException {
        feed("orders-2", true);

        Run run = run("status");

        assertThat(run.status()).isZero();
        assertThat(run.out()).doesNotContain("\033")
                .containsPattern("\ngroup team/orders: shard 7 unclaimed: .* a\\?\\[2J.* Next step: .*log")
                .containsPattern(
                        "\njob team/billing/report: a run was interrupted on a.* Next step: .*trigger");
    }

    @Test
    void stuckWorkIsShownWithACommandThatRunsInAMember() throws IOException {
        feed("orders-2", true, true);
        String command = """
                kubectl exec -n shop orders-2 -c synod -- synodctl lock break job --token=42 --reason=stuck \
                --namespace=team""";

        assertThat(List.of(run("status").out(), run("locks").err())).allSatisfy(text -> assertThat(text)
                .contains("lock team/job is stuck since 1970-01-01T00:01:00Z", command)
                .doesNotContain("\033"));
        assertThat(run("elections").err()).doesNotContain("stuck");
    }

    @Test
    void statusSaysSoIfItMayNotReadGroupsAndJobs() throws IOException {
        write("exec---stdin", FORBIDDEN);

        Run run = run("status");

        assertThat(run.status()).isZero();
        assertThat(run.out()).contains("a quorum responds", "groups and jobs were not checked: ");
    }

    @Test
    void aHibernatedClusterAndARestoredOneDoNotLookBroken() throws IOException {
        write("cluster", CLUSTER.replace("status: 'True'", "status: 'False'").replace("'Degraded'",
                "'Hibernated', status: 'True', reason: 'Hibernated'}, {type: 'Degraded'"));
        Run hibernated = run("status");
        write("cluster", CLUSTER.replace("backup: {}", "backup: {}, bootstrap: {restore: {}}"));

        assertThat(hibernated.status()).isEqualTo(1);
        assertThat(hibernated.out()).contains("state    hibernated; set spec.hibernate to false")
                .doesNotContain("no quorum", "HEALTH");
        assertThat(run("status").out()).contains("the store may have earlier ones");
    }

    @Test
    void aStatusThatNoOperatorMaintainsIsNotTrusted() throws IOException {
        write("cluster", CLUSTER.replace("voters:", "checkedAt: '2020-01-01T00:00:00Z', voters:"));

        Run run = run("status");

        assertThat(run.status()).isEqualTo(1);
        assertThat(run.out()).contains("the operator does not maintain this status");
    }

    @Test
    void everyCallHasTheOptionsOfTheUser() throws IOException {
        feed("orders-2", true);
        assertThat(run("-n", "shop", "--context", "test", "--as", "ann", "status", "--kubeconfig", "a b",
                "--as-group=a,b", "--as-group", "c").status()).isZero();

        assertThat(calls("")).hasSize(4).allSatisfy(
                call -> assertThat(call).contains("--kubeconfig=a b", "--context=test", "--namespace=shop",
                        "--as=ann --as-group=a,b --as-group=c"));
    }

    @Test
    void theOnlyClusterIsFoundInAnotherNamespaceUnlessOneIsGiven() throws IOException {
        write("here", "echo '{}'");
        write("everywhere", ONE);
        assertThat(run("status").status()).isZero();
        assertThat(run("status", "-n", "other").err()).contains("was found in the namespace other");

        write("everywhere", FORBIDDEN);
        assertThat(run("status").err()).contains("no CoordinationCluster was found");

        write("here", "echo \"{items: [$(cat cluster), $(sed s/orders/stock/ cluster)]}\"");
        assertThat(run("restart").err()).contains("there are 2 clusters", "shop/orders, shop/stock");
        assertThat(run("status", "--cluster", "stock").out()).contains("shop/stock");
        assertThat(calls("annotate")).isEmpty();
    }

    @Test
    void aBindingIsFollowedForReadingAndOnlyNamedForAChange() throws IOException {
        String binding = """
                {metadata: {name: '%s', namespace: 'billing'},
                 spec: {cluster: {namespace: 'shop', name: 'orders'}}}""";
        String named = "the binding billing/first uses the cluster shop/orders";
        printing("bindings",
                "{items: [%s, %s]}".formatted(binding.formatted("first"), binding.formatted("b")));
        feed("orders-2", true);

        assertThat(run("locks", "-n", "billing").out()).contains("sales/web");
        assertThat(calls(" exec ")).singleElement().asString().startsWith("--namespace=shop ");
        assertThat(run("status", "-n", "billing", "--cluster", "b").out()).contains("shop/orders");
        assertThat(run("restart", "-n", "billing").err()).contains(named,
                "--namespace shop --cluster orders");
        assertThat(calls("annotate")).isEmpty();

        write("here", FORBIDDEN);
        assertThat(run("locks", "-n", "billing").err()).contains(named + ", which you can reach only");
        write("here", "echo '{}'");
        assertThat(run("locks", "-n", "billing").err()).contains(named + ", which does not exist");
        write("bindings", FORBIDDEN);
        assertThat(run("locks", "-n", "billing").err()).contains("was found in the namespace billing");
    }

    @Test
    void aJobIsControlledInTheNewestPodOfTheTeamOrElseInAMember() throws IOException {
        String pod = """
                {metadata: {name: '%s', creationTimestamp: '%s', labels: {'synod.dev/agent-of': 'shared'}%s},
                 status: {initContainerStatuses: [{name: 'synod', started: true}]}}""";
        printing("get-pods", "{items: [%s, %s, %s]}".formatted(pod.formatted("web-a", "2030", ""),
                pod.formatted("web-b", "2031", ""),
                pod.formatted("web-c", "2032", ", deletionTimestamp: '1'")));
        printing("auth-whoami", "{status: {userInfo: {username: 'ann'}}}");
        write("exec-web-b", "printf 'failed \\033[2J\\n'; exit 1");

        Run team = run("job", "trigger", "billing/report", "-n", "billing");
        printing("get-pods", "{}");
        Run platform = run("job", "pause", "billing/report", "--synod-namespace", "own");

        assertThat(team.status()).isEqualTo(1);
        assertThat(team.out()).isEqualTo("failed ?[2J\n");
        assertThat(platform.status()).as(platform.err()).isZero();
        assertThat(calls("synodctl job")).containsExactly("""
                --namespace=billing exec web-b --container=synod -- synodctl job trigger --output=table \
                --by=ann -- billing/report""", """
                --namespace=shop exec orders-2 --container=synod -- synodctl job pause --output=table \
                --by=ann --namespace=own -- billing/report""");
    }

    @Test
    void aWaitContinuesInAnotherPodAndUsesNoAgentWithLittleMemory() throws IOException {
        String pod = """
                {metadata: {name: '%s', creationTimestamp: '%1$s', labels: {'synod.dev/agent-of': 'shared'}},
                 spec: {initContainers: [{name: 'synod', resources: {limits: {memory: '%s'}}}]},
                 status: {initContainerStatuses: [{name: 'synod', started: true}]}}""";
        String small = pod.formatted("small", "64Mi");
        printing("get-pods", "{items: [%s, %s]}".formatted(small, pod.formatted("old", "256Mi")));
        printing("later", "{items: [%s, %s]}".formatted(small, pod.formatted("new", "256Mi")));
        write("exec-old",
                "case $* in *--wait-for*) mv later get-pods; exit 137 ;; *) echo '{triggerId: 7}' ;; esac");
        write("exec-new", "echo succeeded");

        assertThat(run("job", "trigger", "report", "--wait", "--for", "2027-01-04T04:00+01:00").out())
                .isEqualTo("succeeded\n");
        assertThat(run("job", "show", "report", "--pod", "small").err()).contains("below 128Mi");

        assertThat(calls("--by=")).singleElement().asString().contains("--for=2027-01-04T03:00:00Z");
        assertThat(calls("exec new")).singleElement().asString().contains("--wait-for=7");
        assertThat(calls("exec small")).isEmpty();
    }

    @Test
    void theCommandsOfJobShowAreThoseOfThePluginWhichPassesADateOn() throws IOException {
        printing("get-pods", "{}");
        write("exec-orders-2",
                "echo '  synodctl job trigger a --for 2027-01-04T03:00:00+01:00 -n own --wait'");

        assertThat(run("job", "show", "a", "-n", "shop", "--synod-namespace", "own").out())
                .startsWith("  kubectl synod job trigger a --for 2027-01-04T03:00:00+01:00 ")
                .contains(" -n shop", " --synod-namespace=own").endsWith(" --wait\n");
        run("job", "trigger", "a", "--for", "2027-01-04");
        assertThat(calls("--by=")).singleElement().asString().contains("--for=2027-01-04 ");
    }

    @Test
    void aGroupIsSteeredInAPodAndShowsTheCommandsOfThePlugin() throws IOException {
        printing("get-pods", "{}");
        write("exec-orders-2", """
                echo '  synodctl group pause a --shard 17 -n own'; echo '  synodctl group retry a -n own'""");

        assertThat(run("group", "show", "a", "-n", "shop").out()).matches("""
                  kubectl synod group pause a --shard 17 .*-n shop.*
                  kubectl synod group retry a (?!--shard).*-n shop.*
                """);
        assertThat(run("group", "pause", "a", "--shard", "17").status()).isZero();
        assertThat(run("group", "stop", "a").status()).isEqualTo(64);

        assertThat(calls("synodctl group pause")).singleElement().asString().endsWith(" --shard=17 -- a");
    }

    @Test
    void aReportHidesTheHeadersOfJobs() {
        assertThat(Redaction.text("a header=\"A: it's 17\" header='B: 18' port=80 header=C:19"))
                .contains("A:", "B:", "port=80").doesNotContain("17", "18", "19");
    }

    @Test
    void aReportKeepsTheSettingsOfAgentsButNoCopiesOfOtherFields() {
        String metadata = """
                {"annotations": {"synod.dev/agent-cpu-limit": "30m", "synod.dev/start-after": "proxy",
                 "synod.dev/pod-metadata": "password"}}""";

        assertThat(Redaction.of(JsonParser.parseString(metadata)).toString())
                .contains("30m", "proxy").doesNotContain("password");
    }

    @Test
    void anEmptyListSaysSoExceptInJson() throws IOException {
        write("exec---stdin", "while read -r _; do echo %s; done".formatted(Base64.getEncoder()
                .encodeToString(GetOverviewResponse.newBuilder().setConfirmed(true).build().toByteArray())));

        Run table = run("locks");
        Run json = run("locks", "-o", "json");

        assertThat(table.status()).isZero();
        assertThat(table.out()).isEmpty();
        assertThat(table.err()).contains("no lock is held");
        assertThat(run("elections", "orders/").err()).contains("a prefix begins with the Synod namespace");
        assertThat(run("groups").err()).contains("there is no group");
        assertThat(json.out()).contains("\"locks\": []");
        assertThat(json.err()).isEmpty();
    }

    @Test
    void aMissingKubectlAndAMissingPermissionHaveTheirOwnErrors() throws IOException {
        write("exec---stdin", FORBIDDEN);

        assertThat(run("locks").status()).isEqualTo(77);
        assertThat(calls("exec")).hasSize(1);
        assertThat(Run.ofPlugin("status", "--kubectl", folder.resolve("none")).err()).contains("install it");
    }

    @Test
    void locksComeFromAHealthyFollowerAndCannotControlTheTerminal() throws IOException {
        feed("orders-2", true);

        assertThat(run("locks").out()).isEqualTo("""
                SYNOD-NAMESPACE  LOCK  HOLDER    SESSION  AGE     TOKEN  QUEUE
                team             job   a?[2J??b  7        >3 min  42     5: a?[2J??b, sales/web, ...
                """);
        assertThat(calls("exec")).hasSize(1);
        assertThat(run("locks", "-o", "json").out()).contains("\"pod\": \"a\\u001b[2J\\u009b\\nb\"",
                "\"pod\": \"web\"", "\"kubernetesNamespace\": \"sales\"");
        assertThat(run("locks", "-o", "yaml").out()).doesNotContain("\033", "\u009B");
    }

    @Test
    void jobsAreListedWithTheirLastRuns() throws IOException {
        feed("orders-2", true);

        assertThat(run("jobs").out()).hasLineCount(2).containsIgnoringWhitespaces("""
                SYNOD-NAMESPACE JOB SCHEDULE STATE NEXT LAST OUTCOME POD DURATION
                team billing/report @hourly lost 1970-01-01T02:00:00Z 1970-01-01T01:00:00Z lost a?[2J??b -
                """);
        assertThat(run("jobs", "--runs", "10").out()).hasLineCount(3)
                .containsPattern("unknown +web-1 +4.0 s");
        assertThat(run("jobs", "-o", "json").out()).contains("\"name\": \"team/billing/report\"",
                "\"durationMillis\": 4000");
        assertThat(run("jobs").err()).contains("job team/billing/report: a run was interrupted");
        assertThat(run("jobs", "--runs", "0").status()).isEqualTo(64);
    }

    @Test
    void groupsAreListedAndShownWithoutValues() throws IOException {
        feed("orders-2", true);

        assertThat(run("groups").out()).isEqualToIgnoringWhitespace("""
                SYNOD-NAMESPACE GROUP REPLICAS SHARDS PER-REPLICA STATE
                team orders 1 8 2 1 unclaimed
                """);
        assertThat(run("groups").err()).contains("group team/orders: shard 7 unclaimed", "Next step: ");
        assertThat(run("groups", "--details").out()).containsPattern("a\\?\\[2J\\?\\?b .* 0-1\n")
                .containsPattern("unclaimed +7 +no owner").doesNotContain("VALUE");
        assertThat(run("groups", "-o", "json").out()).contains("\"name\": \"team/orders\"")
                .doesNotContain("\"value\"");
    }

    @Test
    void anotherPodIsTriedAndAListWithoutAQuorumFails() throws IOException {
        feed("orders-1", false);

        Run run = run("locks");

        assertThat(run.out()).contains("team");
        assertThat(run.err()).contains("may be outdated");
        assertThat(run.status()).isEqualTo(69);
    }

    @Test
    void theNoticeOfAJvmAboutItsOptionsIsNotPartOfAnError() throws IOException {
        write("exec---stdin", "echo 'Picked up _JAVA_OPTIONS: -Xmx388m' >&2; echo gone >&2; exit 1");

        assertThat(run("elections").err()).contains("gone").doesNotContain("Picked up");
    }

    @Test
    void oneExecServesManyReadsAndIsReplacedWhenItEnds() throws IOException {
        feed("orders-2", true);
        Path script = folder.resolve("exec---stdin");
        Files.writeString(script, Files.readString(script).replace("while read -r _; do",
                "for _ in 1 2 3; do read -r _;").replace("[ $3 = orders-2 ]", "true"));
        Cluster cluster = CommandLine
                .populateCommand(new ClusterOptions(), "--kubectl=" + folder.resolve("kubectl")).find();

        try (PodSource source = new PodSource(cluster, "")) {
            for (int i = 0; i < 6; i++) {
                assertThat(source.read().getLocksCount()).isEqualTo(1);
            }
        }

        assertThat(calls("exec")).hasSize(2);
    }

    @Test
    void statusNamesEachMemberThatHasTheSameProblem() throws IOException {
        write("cluster",
                CLUSTER.replace("health: 'Healthy'", "health: 'Healthy', message: 'the disk is slow'"));
        printing("get-pods", "{items: []}");
        assertThat(run("status").out())
                .contains("\n\norders-0: the disk is slow\norders-2: the disk is slow\n\n");
    }

    @Test
    void backupReportsOnlyTheResultOfItsOwnRequest() throws IOException {
        String reported = CLUSTER.replace("voters:", "backup: {request: {id: 'ID', state: '%s'}}, voters:")
                .replace("state: '%s'", "state: '%s', message: 'of the store'")
                .replace("generation: 1}", "generation: 1, annotations: {'synod.dev/backup-now': 'ID'}}");
        write("cluster.next", reported.formatted("Succeeded"));
        assertThat(run("backup").out()).endsWith("of the store\n");

        write("cluster.next", reported.formatted("Failed"));
        assertThat(run("backup").err()).contains("the backup failed: of the store");

        write("cluster.next", reported.formatted("Succeeded").replace("id: 'ID'", "id: 'earlier'"));
        assertThat(run("backup", "--timeout", "0s").status()).isEqualTo(75);

        write("cluster", CLUSTER.replace("backup: {}", ""));
        assertThat(run("backup").err()).contains("set spec.backup first");
    }

    @Test
    void restartWaitsUntilEveryPodIsNew() throws IOException {
        String pod =
                "{metadata: {uid: '%s'}, status: {initContainerStatuses: [{name: 'synod', ready: true}]}}";
        String pods = "{items: [" + String.join(",", pod, pod, pod) + "]}";
        printing("get-pods", pods.formatted(1, 2, 3));
        printing("get-pods.next", pods.formatted(4, 5, 3));
        assertThat(run("restart", "--timeout", "0s").status()).isEqualTo(75);

        printing("get-pods.next", pods.formatted(6, 7, 8));
        assertThat(run("restart").out()).contains("all 3 pods were restarted");
        assertThat(calls("synod.dev/restart=")).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void restartCountsPodsAndReportsAMissingMemberOnlyIfTheClusterIsStuck() throws IOException {
        String pod = "{metadata: {uid: '%s'}, status: {containerStatuses: [{name: 'synod', ready: true}]}}";
        String pods = "{items: [" + String.join(",", pod, pod, pod) + "]}";
        printing("get-pods", pods.formatted(1, 2, 3));
        printing("get-pods.next", pods.formatted(1, 2, 4));
        String rolling = CLUSTER.replace("'Ready', status: 'True', message: 'fine'",
                "'Ready', status: 'False', reason: 'MemberDown', message: 'voter-1 is unreachable'");
        write("cluster", rolling);
        assertThat(run("restart", "--timeout", "0s").err()).contains("1 of 3 pods are restarted")
                .doesNotContain("unreachable");

        write("cluster", rolling.replace("'Available'", "'Stalled'"));
        assertThat(run("restart", "--timeout", "0s").err()).contains("restarted; voter-1 is unreachable");
    }

    @Test
    void replaceNamesTheMemberOfThePodAndWaitsForANewOne() throws IOException {
        assertThat(run("replace", "orders-1", "--timeout", "0s").status()).isEqualTo(75);

        write("cluster.next", CLUSTER.replace("id: 'b'", "id: 'new'"));
        assertThat(run("replace", "orders-1").out()).contains("orders-1 has the new member new");
        assertThat(calls("synod.dev/replace-member=b --overwrite")).hasSize(2);
    }

    @Test
    void aMemberWhoseNodeWasDeletedIsReplacedAndASharedNodeIsReported() throws IOException {
        write("cluster", CLUSTER.replace("'Behind'", "'Unreachable', lostNode: 'n2'"));
        write("cluster.next", CLUSTER.replace("id: 'b'", "id: 'new'").replaceAll(",\\s*node: '[^']*'", "")
                .replace("'Voter'", "'Voter', node: 'n1'"));
        assertThat(run("replace", "orders-1").out()).contains("the new member new", "shares the node n1");
    }

    @Test
    void aRequestThatCannotWorkIsNotMade() throws IOException {
        String annotated = CLUSTER.replace("generation: 1}", "generation: 1, annotations: {%s}}");
        assertThat(run("replace", "orders-7").err()).contains("are in: orders-0, orders-1, orders-2");
        write("cluster", annotated.formatted("'synod.dev/replace-member': 'c'"));
        assertThat(run("replace", "orders-1").err()).contains("the member in orders-2 is being replaced");
        write("cluster", CLUSTER.replace("Behind", "Unreachable"));
        assertThat(run("replace", "orders-1").err()).contains("does not respond");
        write("cluster", CLUSTER.replace("'Voter', health: 'Healthy'", "'Observer', health: 'Healthy'"));
        assertThat(run("replace", "orders-1").err()).contains("is the only voter");
        write("cluster", annotated.formatted("'synod.dev/paused': 'true'"));
        assertThat(run("restart").err()).contains("is paused");
        write("cluster", CLUSTER.replace("backup: {}", "hibernate: true"));
        assertThat(run("restart").err()).contains("hibernates");

        assertThat(calls("annotate")).isEmpty();
    }

    @Test
    void aReportHasNoSecretsAndNamesWhatIsMissing() throws IOException {
        write("cluster", CLUSTER.replace("backup: {}",
                """
                        backup: {s3: {endpoint: 'https://user:a@SECRET@store.test'}},
                        template: {spec: {containers: [
                          {name: 'app', env: [{name: 'PASSWORD', value: 'SECRET'}]}]}}""")
                .replace("'fine'", "'app ended with status 1; last message: SECRET'"));
        printing("get-pods",
                """
                        {items: [{kind: 'Pod',
                          metadata: {name: 'orders-0', namespace: 'shop', labels: {'synod.dev/set': 'voter'},
                            managedFields: [{f: 'SECRET'}],
                            annotations: {'synod.dev/restart': 'noon', last: 'SECRET',
                              'synod.dev/pod-metadata': 'SECRET'}},
                          spec: {volumes: [{csi: {volumeAttributes: {key: 'SECRET'}}}],
                            initContainers: [{name: 'synod', args: ['--form=member'],
                              env: [{value: 'SECRET'}]}],
                            containers: [{name: 'app', command: ['SECRET'], args: ['SECRET'],
                              livenessProbe: {exec: {command: ['SECRET']},
                                httpGet: {httpHeaders: [{value: 'SECRET'}]}}}]},
                          status: {initContainerStatuses: [{name: 'synod', state: {running: {}},
                              lastState: {terminated: {exitCode: 1, message: 'SECRET'}}}]}}]}""");
        printing("get-events", """
                {items: [{involvedObject: {kind: 'Pod', name: 'orders-0'}, message: 'scheduled'},
                  {involvedObject: {kind: 'Pod', name: 'other'}, message: 'SECRET'},
                  {involvedObject: {kind: 'Pod', name: 'orders-0', fieldPath: 'spec.containers{app}'},
                   message: 'SECRET'}]}""");
        printing("logs-orders-0", "Picked up JAVA_TOOL_OPTIONS: -Dkey=SECRET\nmember begins");
        write("get-jobs", FORBIDDEN);
        printing("get-jobs,pods", "{items: [{kind: 'Pod', metadata: {name: 'orders-backup-1'}}]}");
        printing("logs-orders-backup-1", "the store is full");
        Path file = folder.resolve("report.zip");

        assertThat(run("report", "-f", file).status()).isZero();

        StringBuilder content = new StringBuilder();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                content.append(entry.getName()).append('\n').append(new String(zip.readAllBytes(), UTF_8));
            }
        }
        assertThat(content).doesNotContain("SECRET").contains("PASSWORD", "store.test", "--form=member",
                "noon", "scheduled", "member begins", "logs/orders-0.previous.log", "members.json",
                "the store is full",
                "jobs.json: kubectl get failed: Error from server (Forbidden)");
        assertThat(calls("")).noneMatch(call -> call.matches("(?i).*(secret|configmap|container=app).*"));
        assertThat(run("report", "-f", file).err()).contains("exists; choose another --file");
    }
}
