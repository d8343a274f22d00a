package dev.synod.testkit;

import static dev.synod.coordination.v1.ErrorReason.ERROR_REASON_ARGUMENT_INVALID;
import static dev.synod.coordination.v1.ErrorReason.ERROR_REASON_DUPLICATE_KEY;
import static dev.synod.coordination.v1.ErrorReason.ERROR_REASON_FENCING_TOKEN_STALE;
import static dev.synod.coordination.v1.ErrorReason.ERROR_REASON_PERMISSION_DENIED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.client.Cache;
import dev.synod.client.Candidacy;
import dev.synod.client.Commit;
import dev.synod.client.CommitResult;
import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.KeyRange;
import dev.synod.client.KeyValue;
import dev.synod.client.LockHandle;
import dev.synod.client.LockSet;
import dev.synod.client.Operation;
import dev.synod.client.Replica;
import dev.synod.client.Run;
import dev.synod.client.Shard;
import dev.synod.client.Value;
import dev.synod.client.Values;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.node.AgentNode;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Names of the form {@code @NAMESPACE/NAME}, through an agent with access rules. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Timeout(300)
final class SharedNamesTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Value ONE = Value.of("1");

    private final TestCluster cluster = TestCluster.start(1, List.of(
            "agent:default  read,write,hold,break  billing/",
            "agent:default  read,write,hold,break  common/",
            "agent:default  read,write,hold,break  default/",
            "agent:default  read                   catalog/public/",
            "agent:default  read,write             inbox/",
            "agent:default  read,write             test-"));
    private final List<Coordination> clients = new ArrayList<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private AgentNode agent;
    private Coordination billing;
    private Coordination common;

    @BeforeEach
    void start(@TempDir Path folder) throws StartException {
        agent = AgentNode.start(LoopbackMember.settings(folder, "agent", "127.0.0.1")
                .with(Setting.FORM, "agent").with(Setting.CLUSTER_NAME, "test")
                .with(Setting.MEMBERS, cluster.member(0).process().address(Setting.LISTEN_PEERS)),
                (code, message, cause) -> problems.add(message));
        billing = connect("billing");
        common = connect("common");
    }

    @AfterEach
    void stop() {
        clients.forEach(Coordination::forceClose);
        http.close();
        agent.close();
        cluster.check();
        cluster.close();
        assertThat(problems).isEmpty();
    }

    @Test
    void listsAndCachesShowKeysInTheFormOfTheirRequest() {
        Values values = billing.values();
        values.put("a", ONE);
        values.put("@common/a", ONE);
        try (Cache scoped = values.cache("@common/"); Cache plain = common.values().cache("")) {
            common.values().put("b", ONE);

            until(() -> scoped.values().size() == 2 && plain.values().size() == 2);
            assertThat(scoped.values()).containsOnlyKeys("@common/a", "@common/b");
            assertThat(plain.values()).containsOnlyKeys("a", "b");
            assertThatThrownBy(() -> plain.get("@common/a")).isInstanceOf(IllegalArgumentException.class);
        }
        assertThat(values.pages(KeyRange.prefix("@common/"), 1).flatMap(page -> page.values().stream()))
                .extracting(KeyValue::key).containsExactly("@common/a", "@common/b");
        assertThat(keys(KeyRange.between("@common/b", "@common/~"))).containsExactly("@common/b");
        assertThat(keys(KeyRange.between("@common/a", "@common/"))).isEmpty();
        assertThat(keys(KeyRange.between("@", "b"))).containsExactly("a");
        assertThat(values.deleteAll(KeyRange.prefix("@common/"))).isEqualTo(2);
        assertThat(keys(KeyRange.prefix(""))).containsExactly("a");
    }

    @Test
    void aTransactionMixesNamespacesAndEachLockFencesTheKeysOfBoth() throws Exception {
        try (LockHandle shared = billing.lock("@common/stock").acquire();
                LockHandle own = billing.lock("stock").acquire()) {
            CommitResult result = billing.values().commit().whileHeld(shared).whileHeld(own)
                    .then(Operation.put("n", ONE), Operation.put("@common/n", ONE),
                            Operation.read(KeyRange.prefix("@common/")), Operation.read(KeyRange.key("n")))
                    .run();
            assertThat(result.results().stream().flatMap(each -> each.values().stream()))
                    .extracting(KeyValue::key).containsExactly("@common/n", "n");
            assertThat(common.lock("stock").tryAcquire()).isEmpty();
            assertThat(billing.lock("@common/stock").view().name()).isEqualTo("@common/stock");

            common.lock("stock").breakLock("a test");

            until(() -> !shared.isHeld());
            assertThat(own.isHeld()).isTrue();
            var stale = new Commit.NamedLockToken("@common/stock", shared.fencingToken());
            assertRefused(ERROR_REASON_FENCING_TOKEN_STALE, " @common/stock",
                    () -> billing.values().whileValid(stale).put("n", ONE));
        }
        assertRefused(ERROR_REASON_DUPLICATE_KEY, "\"@common/n\"", () -> billing.values().commit()
                .then(Operation.put("@common/n", ONE), Operation.put("@common/n", ONE)).run());
    }

    @Test
    void theHoldsOfAClientFenceTheWritesOfAClientOfAnotherNamespace() throws Exception {
        Values fenced;
        try (LockHandle lock = common.lock("stock").acquire();
                LockSet set = common.lockAll(List.of("a", "@default/b")).acquire();
                Candidacy boss = common.election("boss").candidate("first").start()) {
            assertThat(boss.await(PATIENCE)).isPresent();
            fenced = billing.values().whileHeld(lock);

            assertThat(fenced.whileHeld(set).whileHeld(boss).put("n", ONE)).isPositive();
        }
        assertRefused(ERROR_REASON_FENCING_TOKEN_STALE, " @common/stock", () -> fenced.put("n", ONE));
    }

    @Test
    void bothFormsOfAnOwnLockAreOneLock() throws Exception {
        try (LockHandle plain = common.lock("stock").owner("o").acquire()) {
            common.lock("@common/stock").owner("o").acquire().close();
            assertThat(billing.lock("@common/stock").tryAcquire()).isEmpty();

            try (LockHandle scoped = common.lock("@common/stock").owner("o").acquire()) {
                billing.lock("@common/stock").breakLock("a test");
                until(() -> !plain.isHeld() && !scoped.isHeld());
            }
        }
    }

    @Test
    void aTransactionOrASetWithBothFormsOfANameIsRefused() {
        assertRefused(ERROR_REASON_ARGUMENT_INVALID, "one form", () -> common.values().transact(tx -> {
            tx.put("stock", ONE);
            return tx.get("@common/stock");
        }));
        assertThat(common.values().get("stock")).isEmpty();
        assertRefused(ERROR_REASON_ARGUMENT_INVALID, "the same lock",
                () -> common.lockAll(List.of("stock", "@common/stock")));
    }

    @Test
    void clientsOfAllNamespacesAcquireASetInTheSameOrder() throws Exception {
        try (LockSet set = billing.lockAll(List.of("@common/a", "z")).acquire()) {
            assertThat(set.names()).containsExactly("z", "@common/a");
        }
        try (LockSet set = common.lockAll(List.of("a", "@billing/z")).acquire()) {
            assertThat(set.names()).containsExactly("@billing/z", "a");
        }
    }

    @Test
    void anElectionIsShared() throws Exception {
        try (Candidacy first = billing.election("@common/boss").candidate("first").start()) {
            assertThat(first.await(PATIENCE)).isPresent();
            assertThat(common.election("boss").current()).isPresent();
            assertThat(billing.election("boss").current()).isEmpty();
            assertThat(post("ElectionService/ListElections", "'prefix':'@common/'"))
                    .contains("\"@common/boss\"");
        }
        assertThatThrownBy(() -> billing.election("boss").candidate("@common/first"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aJobHasItsRecordAndItsReportsInTheSharedNamespace() throws Exception {
        Run run = billing.job("@common/report", "@every 2s").awaitRun();
        billing.values().whileHeld(run).put("done", ONE);
        assertThat(common.values().get("_synod-job/report")).isPresent();
        assertThat(post("JobService/ListJobs", "'prefix':'@common/'")).contains("\"@common/report\"");
        assertThat(post("JobService/ListJobs", "")).doesNotContain("report");

        long token = billing.lock("@common/stuck").acquire().fencingToken().value();
        assertThat(post("SessionService/ReportStuckWork", """
                'sessionId':'%s',\
                'fences':[{'kind':'CLAIM_KIND_LOCK','name':'@common/stuck','fencingToken':'%s'}]"""
                .formatted(billing.session().id(), token))).startsWith("200");
        assertThat(post("OverviewService/ListStuckWork", "'prefix':'@common/s'"))
                .contains("\"@common/stuck\"");

        assertThat(run.end(Run.Outcome.SUCCEEDED)).isTrue();
        assertThat(post("JobService/ControlJob", "'name':'@common/report','action':'JOB_ACTION_PAUSE'"))
                .startsWith("200");
        assertThat(post("JobService/DeleteJob", "'name':'@common/report'")).contains("true");
    }

    @Test
    void replicasOfTwoNamespacesShareAGroup() throws Exception {
        try (Replica _ = billing.group("@common/orders").shards(1).start(Shard::awaitSignal)) {
            Shard shard = billing.group("@common/orders").locateLocal("key", PATIENCE);
            assertThat(shard.lock()).isEqualTo("@common/_synod-group/orders/shard-1-0");
            billing.values().whileHeld(shard).put("offset", ONE);
            try (Replica _ = common.group("orders").shards(1).start(Shard::awaitSignal)) {
                until(() -> billing.group("@common/orders").replicas().size() == 2);
                assertThat(post("GroupService/ListGroups", "'prefix':'@common/'"))
                        .contains("\"@common/orders\"");
                assertThat(post("GroupService/ControlGroup",
                        "'name':'@common/orders','action':'GROUP_ACTION_RETRY'")).startsWith("200");

                billing.lock(shard.lock()).breakLock("a test");
                until(() -> !shard.isHeld());
            }
        }
    }

    @Test
    void theRulesOfTheNamedNamespaceApply() throws Exception {
        Values values = billing.values();
        values.put("@test-7/a", ONE);
        assertThat(connect("secret").values().get("@catalog/public/a")).isEmpty();
        assertThat(keys(KeyRange.between("@catalog/public/", "@catalog/public0"))).isEmpty();
        var token = billing.lock("own").acquire().fencingToken();
        Value jobRecord = Value.of("synod-job 1\n@daily\tUTC\t3600\t1\tweb\t1\t2\t0\t0\t0\t\t0\t0\t0\t");

        List<ThrowingCallable> denied = List.of(
                () -> values.get("@secret/a"),
                () -> values.get("@test/a"),
                () -> values.get("@billing2/a"),
                () -> values.put("@catalog/public/a", ONE),
                () -> values.putIf("@secret/_synod-job/a", jobRecord, 0),
                () -> values.list(KeyRange.prefix("@catalog/")),
                () -> values.list(KeyRange.between("@catalog/public/", "@catalog/~")),
                () -> values.deleteAll(KeyRange.prefix("@inbox/")),
                () -> values.commit().then(Operation.put("a", ONE))
                        .otherwise(Operation.read(KeyRange.key("@secret/a"))).run(),
                () -> values.whileValid(new Commit.NamedLockToken("@secret/a", token)).put("a", ONE),
                () -> billing.lock("@inbox/a").acquire(),
                () -> billing.job("@secret/a", "@every 2s").awaitRun());
        denied.forEach(call -> assertRefused(ERROR_REASON_PERMISSION_DENIED, "may not", call));
        assertThat(post("AccessService/CheckAccess", "'verb':'VERB_READ','name':'@secret/a'"))
                .contains("may not read secret/a");
    }

    @Test
    void malformedNamesAndBoundsAreRefused() throws Exception {
        for (String key : List.of("@", "@/x", "@common", "@common/", "@common/@secret/a", "a/@secret/a",
                "_synod-job/@secret/a", "@common/" + "x".repeat(250))) {
            assertThat(post("ValueService/GetValue", "'key':'%s'".formatted(key))).as(key)
                    .contains("NAME_INVALID");
        }
        for (String namespace : List.of("@secret", "@secret/", "common/x")) {
            assertThat(send("GET", "values/@common/a?namespace=" + namespace, "")).as(namespace)
                    .contains("NAME_INVALID");
        }
        for (KeyRange range : List.of(KeyRange.between("@common/a", "@secret/z"),
                KeyRange.between("@common/a", ""), KeyRange.between("@common/a", "z"),
                KeyRange.between("", "@secret/z"))) {
            assertRefused(ERROR_REASON_ARGUMENT_INVALID, "@NAMESPACE/", () -> keys(range));
        }
    }

    @Test
    void pathsOfHttpMayNameANamespace() throws Exception {
        assertThat(send("PUT", "values/@common/a/b", "1")).startsWith("200");
        assertThat(common.values().get("a/b")).isPresent();
        assertThat(send("GET", "values/%40common%2Fa%2Fb", "")).contains("\"@common/a/b\"");
        assertThat(send("GET", "locks/@common/stock", "")).contains("\"@common/stock\"");
        assertThat(send("GET", "values/@secret/a", "")).startsWith("403");
    }

    private Coordination connect(String namespace) {
        clients.add(Coordination.builder().endpoint("127.0.0.1:" + agent.ports().ofNative())
                .namespace(namespace).connect());
        return clients.getLast();
    }

    private List<String> keys(KeyRange range) {
        return billing.values().list(range).values().stream().map(KeyValue::key).toList();
    }

    /** Calls a method in the namespace billing. The fields have single quotes for double ones. */
    private String post(String method, String fields) throws IOException, InterruptedException {
        String body = "{'namespace':'billing'%s%s}".formatted(fields.isEmpty() ? "" : ",", fields);
        return send("POST", method, body.replace('\'', '"'));
    }

    /** Returns the status and the body. */
    private String send(String method, String path, String body) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:%s/v1/%s".formatted(agent.ports().ofHttp(), path));
        var response = http.send(HttpRequest.newBuilder(uri).version(HttpClient.Version.HTTP_1_1)
                .method(method, BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static void assertRefused(ErrorReason reason, String text, ThrowingCallable call) {
        assertThatThrownBy(call).hasMessageContaining(text).isInstanceOfSatisfying(
                CoordinationException.class, refusal -> assertThat(refusal.reason()).isEqualTo(reason));
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(PATIENCE).until(condition);
    }
}
