package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.ApiServer;
import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.tls.PlayedIssuer;
import dev.synod.operator.tls.Subject;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster whose certificates come from an issuer of cert-manager, with a real API server and real members.
 * The test plays the issuer. The definition of CertificateRequest has the fields, types and limits of
 * cert-manager's.
 */
@Tag("apiserver")
final class CertManagerTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    private static final ResourceDefinitionContext REQUESTS = new ResourceDefinitionContext.Builder()
            .withGroup("cert-manager.io").withVersion("v1").withKind("CertificateRequest")
            .withPlural("certificaterequests").withNamespaced(true).build();
    private static final String DEFINITION = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: certificaterequests.cert-manager.io}
            spec:
              group: cert-manager.io
              scope: Namespaced
              names: {kind: CertificateRequest, listKind: CertificateRequestList, plural: certificaterequests}
              versions:
              - name: v1
                served: true
                storage: true
                subresources: {status: {}}
                schema:
                  openAPIV3Schema:
                    type: object
                    properties:
                      spec:
                        type: object
                        required: [issuerRef, request]
                        properties:
                          duration: {type: string}
                          request: {type: string, format: byte}
                          usages:
                            type: array
                            items: {type: string, enum: [digital signature, server auth, client auth]}
                          issuerRef:
                            type: object
                            required: [name]
                            properties:
                              name: {type: string}
                              kind: {type: string}
                              group: {type: string, default: cert-manager.io}
                      status:
                        type: object
                        properties:
                          ca: {type: string, format: byte}
                          certificate: {type: string, format: byte}
                          failureTime: {type: string, format: date-time}
                          conditions:
                            type: array
                            x-kubernetes-list-type: map
                            x-kubernetes-list-map-keys: [type]
                            items:
                              type: object
                              required: [type, status]
                              properties:
                                type: {type: string}
                                status: {type: string, enum: ["True", "False", Unknown]}
                                reason: {type: string}
                                message: {type: string}
                                lastTransitionTime: {type: string, format: date-time}
            """;

    private final String namespace = "issued-" + UUID.randomUUID().toString().substring(0, 8);
    private final PlayedIssuer issuer = new PlayedIssuer("orders-ca", Instant.now().minusSeconds(60));
    private final Set<String> answered = new TreeSet<>();

    @Test
    void whicheverWriteKillsTheOperatorEachMemberGetsACertificateOfTheIssuer(@TempDir Path folder)
            throws IOException {
        try (KubernetesClient client = new KubernetesClientBuilder().build()) {
            assumeThat(client.leases().inNamespace("kube-system").withName("kube-controller-manager").get())
                    .as("the controllers of this cluster, which this test plays").isNull();
            ClusterDefinition.apply(api);
            client.resource(DEFINITION).serverSideApply();
            await().atMost(Duration.ofMinutes(1)).ignoreExceptions().until(
                    () -> client.genericKubernetesResources(REQUESTS).inAnyNamespace().list() != null);
            client.resource(new NamespaceBuilder().withNewMetadata().withName(namespace).endMetadata()
                    .build()).create();
            client.resource(Serialization.unmarshal("""
                    apiVersion: synod.dev/v1alpha1
                    kind: CoordinationCluster
                    metadata: {name: orders, namespace: %s}
                    spec: {tls: {provider: CertManager, issuerRef: {name: orders-ca}}}
                    """.formatted(namespace), GenericKubernetesResource.class)).create();
            try (PodsInJvm pods = new PodsInJvm(client, namespace, folder)) {
                Instant end = Instant.now().plus(Duration.ofMinutes(5));
                while (!isReady(client) || named(folder).size() < 3) {
                    assertThat(Instant.now()).as("in time; now %s", named(folder)).isBefore(end);
                    liveUntilAWrite(client, pods);
                }
            }
            assertThat(named(folder)).hasSize(3);
            assertThat(answered).as("requests: one for each of three Secrets, two for each of three members")
                    .hasSize(9);
        }
    }

    private void liveUntilAWrite(KubernetesClient client, PodsInJvm pods) {
        try (OperatorLife life = new OperatorLife(namespace, "orders", OperatorLife.Write::acts,
                InstantSource.system(), write -> {})) {
            await().atMost(Duration.ofMinutes(2)).pollDelay(Duration.ZERO)
                    .pollInterval((_, _) -> life.pause()).until(() -> {
                        pods.turn();
                        life.pass();
                        sign(client);
                        return life.hasEnded() || isReady(client);
                    });
        }
    }

    private void sign(KubernetesClient client) {
        var requests = client.genericKubernetesResources(REQUESTS).inNamespace(namespace);
        for (GenericKubernetesResource request : requests.list().getItems()) {
            if (request.get("status") == null) {
                requests.resource(issuer.answer(request, name -> true, Instant.now().minusSeconds(30)))
                        .updateStatus();
                answered.add(request.getMetadata().getUid());
            }
        }
    }

    private boolean isReady(KubernetesClient client) {
        CoordinationCluster now =
                client.resources(CoordinationCluster.class).inNamespace(namespace).withName("orders")
                        .require();
        return now.getStatus() != null
                && now.getStatus().conditions().stream().anyMatch(condition -> condition.isTrue("Ready"));
    }

    /** The names in the certificates of members that say that every member has its own. */
    private static List<String> named(Path folder) {
        List<String> named = new ArrayList<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(each -> each.endsWith(".member-certificate.pem")).toList()) {
                X509Certificate own = (X509Certificate) CertificateFactory.getInstance("X.509")
                        .generateCertificate(new ByteArrayInputStream(Files.readAllBytes(file)));
                assertThat(own.getIssuerX500Principal().getName()).isEqualTo("CN=orders-ca");
                List<String> names = own.getSubjectAlternativeNames().stream()
                        .map(name -> String.valueOf(name.get(1))).toList();
                if (names.contains(Subject.ALL_OWN)) {
                    names.stream().filter(name -> name.startsWith("urn:synod:member:")).forEach(named::add);
                }
            }
            return named;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (CertificateException e) {
            throw new AssertionError(e);
        }
    }
}
