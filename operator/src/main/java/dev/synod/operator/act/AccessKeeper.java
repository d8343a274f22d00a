package dev.synod.operator.act;

import dev.synod.operator.model.AccessObjects;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.PodSet;
import dev.synod.spec.ClientToken;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Writes the access rules of a cluster where its members read them, and a token for each container. A token
 * is kept as long as a pod or a template has a container of that name, so that the containers of every
 * running pod reach their sidecar. A cluster without rules costs no request. Its earlier rules and tokens are
 * kept until the cluster is deleted, because older pods may still need them.
 */
final class AccessKeeper {
    private final KubernetesClient client;
    private final SecureRandom random;

    AccessKeeper(KubernetesClient client, SecureRandom random) {
        this.client = client;
        this.random = random;
    }

    /** Writes what differs. Call this before you write a template of pods that need it. */
    void keep(DesiredObjects desired, ObservedObjects objects) {
        if (!AccessObjects.policy(desired.spec()).exists()) {
            return;
        }
        if (!desired.keepsPortOpen()) {
            keepRules(desired);
        }
        if (!AccessObjects.containers(desired.spec()).isEmpty()) {
            keepTokens(desired, objects);
        }
    }

    private void keepRules(DesiredObjects desired) {
        ConfigMap stored = client.configMaps().inNamespace(desired.names().namespace())
                .withName(desired.names().access()).get();
        ConfigMap wanted = AccessObjects.file(desired, stored);
        if (stored == null) {
            client.resource(wanted).create();
            return;
        }
        Ownership.check(desired, stored);
        if (!wanted.getData().equals(stored.getData())) {
            client.resource(new ConfigMapBuilder(stored).withData(wanted.getData()).build()).update();
        }
    }

    private void keepTokens(DesiredObjects desired, ObservedObjects objects) {
        Secret stored = client.secrets().inNamespace(desired.names().namespace())
                .withName(desired.names().containerTokens()).get();
        Map<String, String> before = new TreeMap<>();
        if (stored != null) {
            Ownership.check(desired, stored);
            if (stored.getData() != null) {
                before.putAll(stored.getData());
            }
        }
        Set<String> asked = new TreeSet<>(AccessObjects.containers(desired.spec()));
        // The stored template may still create a pod, which would never start without its token.
        for (PodSet set : PodSet.values()) {
            StatefulSet live = objects.set(set);
            if (live != null) {
                AccessObjects.containers(live.getSpec().getTemplate().getSpec()).forEach(asked::add);
            }
        }
        Map<String, String> wanted = new TreeMap<>(before);
        asked.forEach(
                container -> wanted.computeIfAbsent(container, name -> encoded(ClientToken.draw(random))));
        for (Pod pod : objects.pods()) {
            AccessObjects.containers(pod.getSpec()).forEach(asked::add);
        }
        wanted.keySet().retainAll(asked);
        if (stored == null) {
            client.resource(AccessObjects.tokens(desired, wanted)).create();
        } else if (!wanted.equals(before)) {
            // The update contains the version that was read, so only one of two operators chooses a token.
            client.resource(new SecretBuilder(stored).withData(wanted).build()).update();
        }
    }

    private static String encoded(String token) {
        return Base64.getEncoder().encodeToString(token.getBytes(StandardCharsets.US_ASCII));
    }
}
