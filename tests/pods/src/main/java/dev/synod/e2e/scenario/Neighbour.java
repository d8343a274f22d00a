package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.synod.e2e.kubernetes.Terminal;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * An application that has no regard for other teams. It is the curl of this machine, in the network of a pod
 * with an agent.
 *
 * @param process a process of that pod
 */
record Neighbour(Terminal terminal, long process) {
    private static final String AGENT = "http://127.0.0.1:7404/v1/";
    private static final int FORBIDDEN = 403;
    /** The unary methods that need a right, each with its fields besides the namespace. */
    private static final String CALLS = """
            ValueService/GetValue "key":NAME
            ValueService/ListValues "range":{"prefix":NAME}
            ValueService/PutValue "key":NAME,"value":"eA=="
            ValueService/DeleteValue "key":NAME
            ValueService/DeleteRange "range":{"prefix":NAME}
            ValueService/Commit "success":[{"put":{"key":NAME,"value":"eA=="}}]
            ValueService/CompactHistory "keepFromRevision":TOKEN
            LockService/AcquireLock SESSION,"name":NAME,"ownerId":"a","noWait":{}
            LockService/GetLock "name":NAME
            LockService/ListLocks "prefix":NAME
            LockService/BreakLock "name":NAME,"fencingToken":TOKEN,"reason":"a"
            LockService/CheckFencingToken "fence":{"kind":"CLAIM_KIND_LOCK","name":NAME,"fencingToken":TOKEN}
            ElectionService/Proclaim SESSION,"name":NAME,"candidateId":"a","fencingToken":TOKEN
            ElectionService/Resign "name":NAME,"candidateId":"a","force":true
            ElectionService/GetLeader "name":NAME
            ElectionService/ListCandidates "name":NAME
            ElectionService/ListElections "prefix":NAME
            ElectionService/TransferLeadership "name":NAME,"fencingToken":TOKEN,"targetCandidateId":"a"
            JobService/ListJobs "prefix":NAME
            JobService/ControlJob "name":NAME,"action":"JOB_ACTION_PAUSE"
            JobService/DeleteJob "name":NAME
            JobService/PruneJobs "prefix":NAME,"idle":"86400s"
            GroupService/GetGroup "name":NAME
            GroupService/ListGroups "prefix":NAME
            GroupService/ControlGroup "name":NAME,"action":"GROUP_ACTION_PAUSE"
            SessionService/ListSessions "pageSize":10
            OverviewService/ListStuckWork "prefix":NAME
            """;

    private String curl(String arguments) {
        return "nsenter --net --target %d curl --silent --noproxy '*' --max-time 60 %s".formatted(process,
                arguments);
    }

    /** The status of the answer to curl with these arguments; 0 if there is none. */
    int status(String arguments) {
        return Integer.parseInt(terminal.run(curl("-o /dev/null -w '%{http_code}' " + arguments)).out());
    }

    /** Stores ever smaller values, until the cluster refuses even the smallest ones. */
    void fillItsShare() {
        for (int bytes : List.of(500_000, 20_000, 1_000)) {
            assertThat(terminal.type("head -c %d /dev/zero | ".formatted(bytes)
                    + curl("-X PUT --data-binary @- '%svalues/%d-[1-40]'".formatted(AGENT, bytes))))
                    .contains("STATE_QUOTA");
        }
    }

    /** Sends more calls at once than its agent accepts, and counts the answers by their status. */
    Map<String, Long> flood() {
        String many = curl("--parallel --parallel-immediate --parallel-max 150 --no-progress-meter")
                + " -o /dev/null -w '%{http_code}\\n' ";
        String urls = "'" + AGENT + "values/%s-[1-5000]'";
        String answers = terminal.run(many + "-X PUT -d x " + urls.formatted("flood") + " & " + many
                + urls.formatted("none") + "; wait").out();
        return answers.lines()
                .collect(Collectors.groupingBy(line -> line, TreeMap::new, Collectors.counting()));
    }

    /** Each call for a name in the Synod namespace of another team must be denied. */
    void tryEveryCall(String namespace, String name, long token) {
        String created = terminal.type(
                curl(AGENT + "SessionService/CreateSession -d '{\"ttl\":\"60s\",\"identity\":\"a\"}'"));
        String session = "\"sessionId\":" + Serialization.unmarshal(created, JsonNode.class).get("sessionId");
        assertThat(CALLS.lines()).allSatisfy(line -> {
            String[] call = line.split(" ", 2);
            String fields = call[1].replace("NAME", '"' + name + '"').replace("SESSION", session)
                    .replace("TOKEN", Long.toString(token));
            assertThat(terminal.type(
                    curl("%s%s -d '{\"namespace\":\"%s\",%s}'".formatted(AGENT, call[0], namespace, fields))))
                    .contains("PERMISSION_DENIED");
        });
        // A release needs no right, because it acts only for its own session.
        assertThat(terminal.type(curl(AGENT + """
                LockService/ReleaseLock -d '{"namespace":"%s",%s,"name":"%s","ownerId":"a",\
                "fencingToken":%d}'""".formatted(namespace, session, name, token))))
                .contains("LOCK_NOT_HELD");
        assertThat(List.of("values", "locks", "watch", "observe", "observe-group")).allSatisfy(
                route -> assertThat(status(AGENT + route + "/@" + namespace + "/" + name))
                        .isEqualTo(FORBIDDEN));
        // Its own job has the same name as those of the others, so look for their Synod namespace.
        assertThat(terminal.type(curl(AGENT + "OverviewService/GetOverview -d {}"))).contains("\"jobs\"")
                .doesNotContain('"' + namespace);
    }

    /** Only the port for probes may answer, without names, and it must change nothing. */
    void tryEveryPort(Pod pod) {
        String host = pod.getStatus().getPodIP();
        for (int port : List.of(7_400, 7_401, 7_402, 7_404)) {
            assertThat(List.of("http", "https")).as("port %d", port).allMatch(
                    scheme -> status("--insecure %s://%s:%d/v1/status".formatted(scheme, host, port)) == 0);
        }
        assertThat(terminal.type(curl("http://" + host + ":7403/metrics"))).contains("synod_")
                .doesNotContain("\"report\"", "kept/", "shipping", "billing");
        assertThat(status("-X POST http://" + host + ":7403/v1/resign")).isBetween(400, 499);
    }
}
