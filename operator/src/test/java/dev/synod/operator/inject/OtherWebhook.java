package dev.synod.operator.inject;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.synod.crd.ApiServer;
import dev.synod.operator.tls.WebhookCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.Base64;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** The webhook of another product. It is called once, and applies a fixed patch to pods with its label. */
final class OtherWebhook implements AutoCloseable {
    static final String LABEL = "example.com/other-webhooks";

    private final ApiServer api;
    private final String name;
    private final HttpsServer server;

    OtherWebhook(ApiServer api, String name, String patch) throws GeneralSecurityException, IOException {
        this.api = api;
        this.name = name;
        WebhookCertificate certificate = new WebhookCertificate(name, Instant.now(), new SecureRandom());
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls(certificate)));
        server.createContext("/", call -> {
            try (call) {
                String uid = new ObjectMapper().readTree(call.getRequestBody()).at("/request/uid").asText();
                call.getResponseHeaders().add("Content-Type", "application/json");
                call.sendResponseHeaders(200, 0);
                call.getResponseBody().write("""
                        {"apiVersion": "admission.k8s.io/v1", "kind": "AdmissionReview", "response":
                          {"uid": "%s", "allowed": true, "patchType": "JSONPatch", "patch": "%s"}}"""
                        .formatted(uid, base64(patch)).getBytes(UTF_8));
            }
        });
        server.start();
        api.kubectlSucceeds("""
                apiVersion: admissionregistration.k8s.io/v1
                kind: MutatingWebhookConfiguration
                metadata: {name: %s}
                webhooks:
                  - name: other.example.com
                    rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods]}]
                    objectSelector: {matchLabels: {%s: "true"}}
                    clientConfig: {url: "https://localhost:%d", caBundle: %s}
                    admissionReviewVersions: [v1]
                    sideEffects: None
                """.formatted(name, LABEL, server.getAddress().getPort(), base64(certificate.among(""))),
                "create", "-f", "-");
    }

    private static SSLContext tls(WebhookCertificate certificate)
            throws GeneralSecurityException, IOException {
        char[] password = "test".toCharArray();
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("own", certificate.key(), password,
                new Certificate[] {certificate.current("localhost", Instant.now())});
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        return tls;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }

    @Override
    public void close() {
        server.stop(0);
        api.kubectlSucceeds("", "delete", "mutatingwebhookconfiguration", name);
    }
}
