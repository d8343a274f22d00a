package dev.synod.operator.act;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.synod.operator.model.CertificateRequestObject;
import dev.synod.operator.model.ClusterSecrets;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.tls.Authorities;
import dev.synod.operator.tls.Credentials;
import dev.synod.operator.tls.Issued;
import dev.synod.operator.tls.KeyMaterial;
import dev.synod.operator.tls.MemberCertificates;
import dev.synod.operator.tls.PlayedIssuer;
import dev.synod.operator.tls.PlayedIssuer.Form;
import dev.synod.operator.tls.StageProgress;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Certificates that an issuer of cert-manager signs. */
@Tag("slow")
final class RequestedSecretsTest {
    private static final String REQUESTS = "/apis/cert-manager.io/v1/namespaces/shop/certificaterequests";
    private static final List<String> SECRETS =
            List.of("orders-member-tls", "orders-operator-tls", "orders-client");
    private static final DesiredObjects DESIRED = desired("orders-ca");
    private static final DesiredObjects SHARED = Clusters.desired("""
            tls: {provider: CertManager, issuerRef: {name: orders-ca}}
            agents: {allow: [{namespace: billing}]}""");
    private static final String OF_TEAM = "orders-client.billing";

    private final ScriptedApi api = new ScriptedApi();
    private Instant now = Instant.parse("2026-11-23T12:00:00Z");
    private PlayedIssuer issuer = new PlayedIssuer("first", now);
    private Keepers keeper = keeper();
    private List<String> unproven = List.of();

    private static DesiredObjects desired(String issuer) {
        return Clusters.desired("tls: {provider: CertManager, issuerRef: {name: " + issuer + "}}");
    }

    /** Like after a restart of the operator. */
    private Keepers keeper() {
        return Keepers.of(api.client, () -> now);
    }

    @AfterEach
    void close() {
        api.close();
    }

    private SecretKeeper.Keys keep() {
        return keeper.secrets().keep(DESIRED, "", (shown, trusted) -> unproven);
    }

    private void keepsWaiting() {
        assertThatExceptionOfType(NotYet.class).isThrownBy(this::keep)
                .withMessageContaining("CertificateRequest orders-");
    }

    private List<GenericKubernetesResource> requests() {
        List<GenericKubernetesResource> found = new ArrayList<>();
        api.stored().forEach((path, object) -> {
            if (path.startsWith(REQUESTS)) {
                found.add(Serialization.unmarshal(object.toString(), GenericKubernetesResource.class));
            }
        });
        return found;
    }

    private void answerAll(Predicate<String> allowed) {
        requests().forEach(request -> api.has(REQUESTS + "/" + request.getMetadata().getName(),
                issuer.answer(request, allowed, now)));
    }

    private void refuseAll(String type, String status, String reason) {
        requests().forEach(request -> {
            request.setAdditionalProperty("status", Map.of("failureTime", now.toString(), "conditions",
                    List.of(PlayedIssuer.condition(type, status, reason, "no policy allows it"))));
            api.has(REQUESTS + "/" + request.getMetadata().getName(), request);
        });
    }

    private Secret secret(String name) {
        return Objects.requireNonNull(api.client.secrets().inNamespace("shop").withName(name).get(), name);
    }

    private void begin() {
        keepsWaiting();
        answerAll(name -> true);
        keep();
    }

    @Test
    void theSecretOfAgentsIsExemptFromFlagger() {
        begin();

        assertThat(api.annotated("flagger.app/config-tracking", "disabled"))
                .containsExactly("/api/v1/namespaces/shop/secrets/orders-client");
    }

    @Test
    void theSharedCertificatesAreSignedByTheIssuer() {
        keepsWaiting();
        assertThat(requests()).extracting(request -> request.getMetadata().getName())
                .containsExactlyInAnyOrderElementsOf(SECRETS);
        assertThat(requests()).allSatisfy(request -> {
            assertThat(request.<Object>get("spec", "issuerRef")).isEqualTo(
                    Map.of("name", "orders-ca", "kind", "Issuer", "group", "cert-manager.io"));
            assertThat(request.getMetadata().getOwnerReferences()).hasSize(1);
        });
        answerAll(name -> true);
        assertThat(keep().trusted()).isEqualTo(issuer.authority());
        for (String name : SECRETS) {
            assertThat(ClusterSecrets.trusted(secret(name))).isEqualTo(issuer.authority());
            assertThat(ClusterSecrets.material(secret(name)).certificate()).as("with the one between")
                    .containsSubsequence("BEGIN", "BEGIN");
        }
        assertThat(requests()).as("requests whose answers are in use").isEmpty();
        assertThat(keeper.problems().first(DESIRED.names())).isEmpty();
    }

    @Test
    void anAllowedNamespaceGetsACertificateOfTheIssuer() {
        begin();
        keeper.keep(SHARED, "");
        assertThat(ofTeam().credentials()).isNull();
        assertThat(ofTeam().problem()).contains("the issuer has not signed");

        sharedAfter(Duration.ofSeconds(1));

        assertThat(ofTeam().credentials()).extracting(Credentials::trusted).isEqualTo(issuer.authority());
        assertThat(secret("orders-member-tls").getData()).containsKey("allowed-agents");
        assertThat(requests()).isEmpty();
    }

    private AgentSecrets.Found ofTeam() {
        return keeper.agents().find(SHARED.names(), SHARED.owner().getUid(),
                SHARED.agents().allow().getFirst(),
                false);
    }

    /** The issuer answers, and after some time the cluster with a team has a pass and its turns. */
    private void sharedAfter(Duration time) {
        answerAll(name -> true);
        now = now.plus(time);
        keeper.keep(SHARED, "");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTeamFollowsEachStageAndTheLastOneWaitsUntilItsRequestIsSignedOrRefused(boolean isRefused) {
        begin();
        sharedAfter(Duration.ofMinutes(1));
        sharedAfter(Duration.ofMinutes(1));
        String first = issuer.authority();
        KeyMaterial before = ClusterSecrets.material(secret(OF_TEAM));
        issuer = new PlayedIssuer("second", now.plus(Duration.ofDays(61)));
        sharedAfter(Duration.ofDays(61));
        sharedAfter(Duration.ofMinutes(1));
        sharedAfter(Duration.ofMinutes(1));
        assertThat(ClusterSecrets.trusted(secret(OF_TEAM))).isEqualTo(issuer.authority() + first);
        assertThat(ClusterSecrets.material(secret(OF_TEAM))).as("members may not trust it yet")
                .isEqualTo(before);

        for (int day = 0; day < 4; day++) { // the issuer no longer answers
            now = now.plus(Duration.ofDays(1));
            keeper.keep(SHARED, "");
        }
        assertThat(requests()).extracting(it -> it.getMetadata().getName()).containsExactly(OF_TEAM);
        assertThat(ClusterSecrets.trusted(secret("orders-member-tls"))).contains(first);

        if (isRefused) {
            for (int minute = 0; minute < 2 * StageProgress.FAILURES_MAX; minute++) {
                refuseAll("Denied", "True", "policy");
                now = now.plus(Duration.ofMinutes(1));
                keeper.keep(SHARED, "");
            }
            assertThat(ClusterSecrets.trusted(secret("orders-member-tls"))).isEqualTo(issuer.authority());
            return;
        }
        sharedAfter(Duration.ofMinutes(1));
        assertThat(ClusterSecrets.material(secret(OF_TEAM))).isNotEqualTo(before);
        sharedAfter(Duration.ofDays(1));
        sharedAfter(Duration.ofMinutes(1));
        assertThat(ClusterSecrets.trusted(secret(OF_TEAM))).isEqualTo(issuer.authority());
    }

    @Test
    void aPersonsRequestAlsoRenewsTheCertificatesOfTeams() {
        begin();
        sharedAfter(Duration.ofMinutes(1));
        sharedAfter(Duration.ofMinutes(1));
        KeyMaterial before = ClusterSecrets.material(secret(OF_TEAM));
        now = now.plus(Duration.ofHours(1));
        keeper.keep(SHARED, "now");
        sharedAfter(Duration.ofMinutes(1));
        sharedAfter(Duration.ofMinutes(1));
        assertThat(ClusterSecrets.material(secret(OF_TEAM))).isNotEqualTo(before);
    }

    @Test
    void anOperatorThatEndsAtAnyWriteRequestsNoCertificateTwice() {
        for (int writes = 0; writes < 8; writes++) {
            api.losesTheAnswerAfter(0);
            try {
                keeper = keeper();
                keep();
            } catch (RuntimeException e) {
                assertThat(e).isNotInstanceOf(Obstacle.class);
            }
        }
        api.losesTheAnswerAfter(-1);
        keepsWaiting();
        assertThat(requests()).hasSize(3);
        assertThat(api.requests.stream().filter(request -> request.method().equals("POST")
                && request.path().equals(REQUESTS)).map(ScriptedApi.Request::body).distinct()).hasSize(3);
        answerAll(name -> true);
        keeper = keeper();
        keep();
    }

    @Test
    void aRefusedCertificateIsReportedAndRequestedAgainLater() {
        keepsWaiting();
        refuseAll("Denied", "True", "policy");
        assertThatExceptionOfType(Obstacle.class).isThrownBy(this::keep)
                .withMessageContaining("it was denied: no policy allows it");
        assertThat(requests()).hasSize(3);
        now = now.plus(CertificateRequests.ASK_AGAIN);
        assertThatExceptionOfType(Obstacle.class).isThrownBy(this::keep);
        assertThat(requests()).isEmpty();
        assertThatExceptionOfType(Obstacle.class).as("still reported").isThrownBy(this::keep);
        answerAll(name -> true);
        keep();
        assertThat(keeper.problems().first(DESIRED.names())).isEmpty();
    }

    @Test
    void anIssuerThatDropsUrisIsNamedWithWhatItHasToAllow() {
        keepsWaiting();
        answerAll(name -> !name.startsWith("urn:"));
        assertThatExceptionOfType(Obstacle.class).isThrownBy(this::keep)
                .withMessageContaining("missing in the certificate: urn:synod:role:member")
                .withMessageContaining("must allow URIs that begin with urn:synod:");
        assertThat(keeper.problems().first(DESIRED.names())).get().extracting(Obstacle::getMessage).asString()
                .contains("Issuer orders-ca: the certificate cannot be read, or contains none",
                        "must allow URIs that begin with urn:synod:");
    }

    @Test
    void withoutTheRightOrCertManagerItSaysWhatToDo() {
        keepsWaiting();
        SECRETS.forEach(name -> api.has(REQUESTS + "/" + name, null));
        assertRefusal(403, "--set certManager.enabled=true");
        assertRefusal(404, "install cert-manager");
        keepsWaiting();
    }

    private void assertRefusal(int code, String advice) {
        api.answers("POST", code, code, code);
        assertThatExceptionOfType(Obstacle.class).isThrownBy(this::keep).withMessageContaining(advice);
    }

    @Test
    void certificatesAreRenewedWhileTheOldOnesAreInUse() {
        begin();
        String before = ClusterSecrets.material(secret("orders-member-tls")).certificate();
        now = now.plus(Duration.ofDays(61));
        keep();
        assertThat(requests()).hasSize(3);
        assertThat(ClusterSecrets.material(secret("orders-member-tls")).certificate()).isEqualTo(before);
        now = now.plus(CertificateRequests.ASK_AGAIN);
        refuseAll("Ready", "False", "Failed");
        keep();
        assertThat(keeper.problems().first(DESIRED.names())).hasValueSatisfying(
                problem -> assertThat(problem.getMessage()).contains("it failed: no policy allows it"));
        answerAll(name -> true);
        keep();
        assertThat(ClusterSecrets.material(secret("orders-member-tls")).certificate()).isNotEqualTo(before);
        assertThat(keeper.problems().first(DESIRED.names())).isEmpty();
    }

    @Test
    void aNewAuthorityIsTrustedByAllMembersBeforeAnyOfThemUsesIt() {
        begin();
        PlayedIssuer first = issuer;
        now = now.plus(Duration.ofDays(61));
        issuer = new PlayedIssuer("second", now);
        keep();
        answerAll(name -> true);
        unproven = List.of("orders-0");
        keep();
        String before = ClusterSecrets.material(secret("orders-member-tls")).certificate();
        for (String name : SECRETS) {
            assertThat(ClusterSecrets.trusted(secret(name)))
                    .isEqualTo(issuer.authority() + first.authority());
        }
        now = now.plus(Duration.ofDays(1));
        keep();
        assertThat(ClusterSecrets.material(secret("orders-member-tls")).certificate())
                .as("a member does not trust the new one yet").isEqualTo(before);
        unproven = List.of();
        now = now.plus(Duration.ofMinutes(1));
        keep();
        assertThat(ClusterSecrets.material(secret("orders-member-tls")).certificate()).isNotEqualTo(before);
        assertThat(secret("orders-ca").getMetadata().getAnnotations())
                .containsEntry("synod.dev/rotation-stage", "TRUSTING");
        now = now.plus(Duration.ofDays(1));
        keep(); // forgets the keys of requests
        now = now.plus(Duration.ofMinutes(1));
        keep();
        now = now.plus(Duration.ofMinutes(1));
        keep();
        for (String name : SECRETS) {
            assertThat(ClusterSecrets.trusted(secret(name))).isEqualTo(issuer.authority());
        }
    }

    @Test
    void aRequestWhoseAnswerIsInUseIsDeletedByTheNextOperator() {
        keepsWaiting();
        answerAll(name -> true);
        List<GenericKubernetesResource> answered = requests();
        keep();
        answered.forEach(
                request -> api.has(REQUESTS + "/" + request.getMetadata().getName(), request));
        keeper = keeper();
        keep();
        assertThat(requests()).isEmpty();
    }

    @Test
    void anotherIssuerSignsNewCertificatesForAll() {
        begin();
        now = now.plus(Duration.ofMinutes(1));
        keeper.keep(desired("other"), "");
        assertThat(requests()).hasSize(3).allSatisfy(
                request -> assertThat(request.<Object>get("spec", "issuerRef", "name")).isEqualTo("other"));
    }

    private Instant endOfTheSharedChain() throws CertificateException {
        return CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(
                ClusterSecrets.material(secret("orders-member-tls")).certificate().getBytes(US_ASCII)))
                .stream().map(each -> ((X509Certificate) each).getNotAfter().toInstant())
                .min(Comparator.naturalOrder()).orElseThrow();
    }

    /** One pass, in which the issuer answers at once. */
    private void passAfter(Duration time) {
        now = now.plus(time);
        keep();
        answerAll(name -> true);
        keep();
    }

    /** cert-manager renews an intermediate of 90 days after 60. This one is 45 days old at the start. */
    @ParameterizedTest
    @EnumSource(Form.class)
    void certificatesAreRenewedBeforeTheirIntermediateExpires(Form form) throws CertificateException {
        Instant created = now.minus(Duration.ofDays(45));
        issuer = new PlayedIssuer("first", form, Duration.ofDays(90), created);
        begin();
        if (form != Form.ROOT) {
            issuer.renewIntermediate(Duration.ofDays(90), created.plus(Duration.ofDays(60)));
        }
        for (int age : List.of(76, 78, 89)) {
            passAfter(Duration.between(now, created.plus(Duration.ofDays(age))));
            assertThat(endOfTheSharedChain()).as("day %s", age).isAfter(now.plus(Duration.ofDays(3)));
            assertThat(keeper.problems().first(DESIRED.names())).as("day %s", age).isEmpty();
        }
    }

    @Test
    void anIntermediateThatNobodyRenewsIsReportedBeforeItExpires() {
        issuer = new PlayedIssuer("first", Form.INTERMEDIATE, Duration.ofDays(90),
                now.minus(Duration.ofDays(45)));
        begin();
        passAfter(Duration.ofDays(40));
        assertThat(keeper.problems().first(DESIRED.names())).get().extracting(Obstacle::getMessage).asString()
                .contains("CN=first is valid only until 2027-01-07T12:00:00Z", "renew the certificate");
        passAfter(Duration.ofDays(6));
        int writes = api.requests.size();
        keep();
        assertThat(api.requests).as("an answer that is due is not requested again at once").hasSize(writes);
        assertThat(keeper.problems().of(DESIRED.names(), "orders-member-tls"))
                .hasMessageContaining("due for renewal");
    }

    /** The certificate of a member is installed only if it has the signer of the shared one. */
    @Test
    void theSharedCertificatesFollowANewIntermediateUnderTheSameRoot() {
        keepsWaiting();
        String request = new CertificateRequestObject(requests().getFirst()).request();
        Issued outdated = new Issued(issuer.sign(request, name -> true, now), issuer.authority());
        answerAll(name -> true);
        keep();
        now = now.plus(Duration.ofDays(1));
        issuer.renewIntermediate(Duration.ofDays(90), now);
        Issued ofMember = new Issued(issuer.sign(request, name -> true, now), issuer.authority());
        assertThat(MemberCertificates.isOf(authorities(), ofMember)).isFalse();

        keeper.requests().meet(DESIRED.names(), "orders-member-1", ofMember);
        passAfter(Duration.ofMinutes(1));
        assertThat(MemberCertificates.isOf(authorities(), ofMember)).isTrue();

        keeper.requests().meet(DESIRED.names(), "orders-member-2", outdated);
        now = now.plus(Duration.ofMinutes(1));
        keep();
        assertThat(requests()).as("after an answer of the previous intermediate").isEmpty();
    }

    private Authorities authorities() {
        return Objects.requireNonNull(keeper.secrets().authorities(DESIRED.names()));
    }
}
