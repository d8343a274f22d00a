package dev.synod.node.front.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.coordination.v1.AccessServiceGrpc;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.CheckAccessRequest;
import dev.synod.coordination.v1.CheckAccessResponse;
import dev.synod.coordination.v1.CheckValuesRequest;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.Compare;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.ListSessionsRequest;
import dev.synod.coordination.v1.ListValuesRequest;
import dev.synod.coordination.v1.NameProof;
import dev.synod.coordination.v1.Operation;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ReportStuckWorkRequest;
import dev.synod.coordination.v1.Right;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc.ValueServiceBlockingStub;
import dev.synod.coordination.v1.Verb;
import dev.synod.coordination.v1.WhoAmIRequest;
import dev.synod.coordination.v1.WhoAmIResponse;
import dev.synod.node.Form;
import dev.synod.node.access.Access;
import dev.synod.node.rpc.ApiSettings;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Access rules with a real server: the container {@code app} has few rights, and {@code admin} has all.
 * Behind an agent, every container has the rights of the agent, which are those of {@code app} here.
 */
@ParameterizedClass
@EnumSource(Form.class)
final class AccessTest {
    private final Form form;
    private final String name;
    private ServedCoordinator served;

    AccessTest(Form form) {
        this.form = form;
        this.name = form == Form.MEMBER ? "container:app" : "agent:default";
    }

    @BeforeEach
    void serve(@TempDir Path folder) throws Exception {
        Path clients = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(clients.resolve("app"), "of-app");
        Files.writeString(clients.resolve("admin"), "of-admin");
        Path rules = Files.writeString(folder.resolve("rules"), """
                container:app    read,write  default/config/
                container:app    hold        default/jobs/
                agent:default    read,write  default/config/
                agent:default    hold        default/jobs/
                container:admin  *           *
                """);
        served = new ServedCoordinator(form,
                ApiSettings.withAccess("orders", "orders-0", Access.of(null, clients, rules)));
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private static <S extends AbstractStub<S>> S as(String client, S stub) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Bearer of-" + client);
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private ValueServiceBlockingStub values(String client) {
        return as(client, served.values());
    }

    private static PutValueRequest put(String key) {
        return PutValueRequest.newBuilder().setKey(key).build();
    }

    private static void assertDenied(Runnable call, String... texts) {
        Shown shown = Shown.of(call);
        assertThat(shown.code()).isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(shown.reason()).isEqualTo("PERMISSION_DENIED");
        assertThat(shown.text()).contains(texts);
    }

    @Test
    void aDenialOfVeryLongNamesStillReachesTheClient() {
        String text = "語".repeat(300);
        var bounds = KeyRange.Bounds.newBuilder().setFrom(text).setEnd(text);

        assertDenied(() -> values("app").deleteRange(DeleteRangeRequest.newBuilder().setNamespace(text)
                .setRange(KeyRange.newBuilder().setBounds(bounds)).build()), "may not write 語",
                "--access-file");
    }

    @Test
    void aDenialNamesTheMissingRightAndTheClientsRights() {
        assertThat(values("app").putValue(put("config/level")).getRevision()).isPositive();
        assertDenied(() -> values("app").putValue(put("flags/new")), name + " may not write",
                "default/flags/new", "it may write default/config/", "--access-file");
        var atMember =
                ValueServiceGrpc.newBlockingStub(served.connect(served.serve(served.api, 0).getPort()));
        assertThat(as("admin", atMember).getValue(GetValueRequest.newBuilder().setKey("flags/new").build())
                .getFound()).isFalse();
    }

    @Test
    void aClientMayReportStuckWorkOnlyForNamesThatItMayHold() {
        var sessions = as("app", served.sessions());
        var report = ReportStuckWorkRequest.newBuilder()
                .setSessionId(
                        sessions.createSession(CreateSessionRequest.getDefaultInstance()).getSessionId());
        report.addFencesBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName("jobs/a").setFencingToken(1);
        assertThat(sessions.reportStuckWork(report.build())).isNotNull();

        report.addFencesBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName("config/a").setFencingToken(1);
        assertDenied(() -> sessions.reportStuckWork(report.build()), "may not hold default/config/a");
    }

    @Test
    void aRangeMustNotReachBeyondWhatIsAllowed() {
        var all = ListValuesRequest.newBuilder();
        var config = KeyRange.newBuilder().setPrefix("config/");

        assertThat(values("app").listValues(all.clone().setRange(config).build()).getCount()).isZero();
        assertDenied(() -> values("app").listValues(all.build()), "read default/*",
                "may read default/config/");
        assertDenied(() -> values("app").watchValues(
                dev.synod.coordination.v1.WatchValuesRequest.getDefaultInstance()).next(), "read default/*");
    }

    @Test
    void aComparedPrefixMustNotReachBeyondWhatIsAllowed() {
        var compare = Compare.newBuilder().setPrefixUnchangedSince(1);
        var allowed = CheckValuesRequest.newBuilder().addCompares(compare.setKey("config/")).build();
        var beyond = CheckValuesRequest.newBuilder().addCompares(compare.setKey("config")).build();

        assertThat(values("app").checkValues(allowed).getRevision()).isPositive();
        assertDenied(() -> values("app").checkValues(beyond), "may read default/config/");
    }

    @Test
    void breakingTheClaimsOfOthersNeedsASeparateRight() {
        var range = KeyRange.newBuilder().setPrefix("config/");

        assertDenied(() -> values("app").deleteRange(DeleteRangeRequest.newBuilder().setRange(range).build()),
                "break default/config/*");
        assertDenied(() -> values("app").commit(CommitRequest.newBuilder().addSuccess(Operation.newBuilder()
                .setDelete(Operation.Delete.newBuilder().setRange(range))).build()),
                "break default/config/*");
        assertDenied(() -> as("app", served.locks()).breakLock(
                BreakLockRequest.newBuilder().setName("jobs/nightly").setFencingToken(1).build()), "break");
        assertDenied(
                () -> as("app", served.sessions()).listSessions(ListSessionsRequest.getDefaultInstance()),
                "administer *");
    }

    @Test
    void aRefusedLockIsNotAcquired() {
        assertDenied(() -> as("app", served.locks()).acquireLock(
                AcquireLockRequest.newBuilder().setSessionId(1).setName("config/x").setOwnerId("o").build()),
                "hold default/config/x");
        assertThat(served.coordinator.look(state -> state.lock("default/config/x")).queue()).isEmpty();
    }

    @Test
    void aCallWithoutAKnownTokenIsRefused() {
        assertThat(Shown.of(() -> served.values().putValue(put("config/x"))).code())
                .isEqualTo(Status.Code.UNAUTHENTICATED);
        assertThat(Shown.of(() -> values("nobody").putValue(put("config/x"))).code())
                .isEqualTo(Status.Code.UNAUTHENTICATED);
    }

    @Test
    void aClientLearnsItsNameAndItsRights() {
        WhoAmIResponse app = as("app", access()).whoAmI(WhoAmIRequest.getDefaultInstance());

        assertThat(app.getClient()).isEqualTo(name);
        assertThat(app.getProof()).isEqualTo(
                form == Form.MEMBER ? NameProof.NAME_PROOF_TOKEN : NameProof.NAME_PROOF_CERTIFICATE);
        assertThat(app.getUnrestricted()).isFalse();
        assertThat(app.getRightsList()).containsExactly(
                Right.newBuilder().setVerb(Verb.VERB_READ).addPrefixes("default/config/").build(),
                Right.newBuilder().setVerb(Verb.VERB_WRITE).addPrefixes("default/config/").build(),
                Right.newBuilder().setVerb(Verb.VERB_HOLD).addPrefixes("default/jobs/").build());
    }

    @Test
    void aClientCanAskBeforeItIsRefused() {
        var write = CheckAccessRequest.newBuilder().setVerb(Verb.VERB_WRITE);

        CheckAccessResponse yes = as("app", access()).checkAccess(write.clone().setName("config/a").build());
        assertThat(yes.getAllowed()).isTrue();
        assertThat(yes.getReason()).isEqualTo("the client " + name + " may write default/config/a");

        CheckAccessResponse no = as("app", access()).checkAccess(write.clone().setName("jobs/").build());
        assertThat(no.getAllowed()).isFalse();
        assertThat(no.getReason()).contains("may not write default/jobs/", "it may write default/config/");

        assertThat(Shown.of(() -> as("app", access()).checkAccess(CheckAccessRequest.getDefaultInstance()))
                .fields()).containsExactly("verb");
    }

    private AccessServiceGrpc.AccessServiceBlockingStub access() {
        return AccessServiceGrpc.newBlockingStub(served.channel);
    }
}
