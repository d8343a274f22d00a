package dev.synod.operator.inject;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.synod.crd.Labels;
import dev.synod.operator.api.BoundedJson;
import dev.synod.operator.api.Key;
import dev.synod.operator.api.TolerantReading;
import dev.synod.operator.model.Pulling;
import dev.synod.operator.observe.KeyCheck;
import dev.synod.spec.inject.AgentPod;
import dev.synod.spec.inject.InjectionException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Answers admission reviews. A pod gets its agent, or is refused. A workload is never changed or refused,
 * because its binding may be created later. It gets the reason as a warning, which kubectl prints; otherwise
 * its user would have to look for the events of a ReplicaSet. Any object gets a warning for each key of Synod
 * that has no effect. Thread-safe.
 */
final class Admission {
    static final int REVIEW_BYTES_MAX = 2 << 20;

    private static final ObjectMapper JSON = new ObjectMapper();
    /** A refusal may quote an annotation. */
    private static final int MESSAGE_LENGTH_MAX = 4_096;
    private static final Set<String> USED = Set.of("uid", "namespace", "dryRun");

    private final Pulling pulling;
    private final RefusedPods refused;

    Admission(Pulling pulling, RefusedPods refused) {
        this.refused = refused;
        this.pulling = pulling;
    }

    /**
     * Returns the response to a review.
     *
     * @param agents finds the agent for a label, or throws
     * @throws IOException if it is not a review, or too large
     */
    byte[] answer(byte[] review, Function<Key, AgentLookup.Answer> agents) throws IOException {
        Map<String, String> unreadable = new LinkedHashMap<>();
        JsonNode request = request(review, unreadable);
        if (!request.path("uid").isTextual() || !request.path("object").isObject()) {
            throw new IOException("the body is not an AdmissionReview with a request for an object");
        }
        ObjectNode answer = JSON.createObjectNode().put("apiVersion", "admission.k8s.io/v1")
                .put("kind", "AdmissionReview");
        ObjectNode response =
                answer.putObject("response").put("uid", request.path("uid").asText()).put("allowed", true);
        boolean isPod = request.at("/object/kind").asText().equals("Pod");
        KeyCheck.warnings(request.get("object")).forEach(warning -> warn(response, warning));
        try {
            review(request, unreadable, response, agents);
        } catch (InjectionException e) {
            String problem = BoundedJson.shortened(String.valueOf(e.getMessage()), MESSAGE_LENGTH_MAX);
            if (isPod) {
                response.put("allowed", false).putObject("status")
                        .put("code", HttpURLConnection.HTTP_FORBIDDEN).put("message", problem);
            } else {
                warn(response, "Synod refuses the pods of this %s for now: %s"
                        .formatted(request.at("/object/kind").asText(), problem));
            }
        }
        if (isPod && request.at("/object/metadata/labels").has(AgentPod.INJECT)) {
            refused.answered(request, response.path("allowed").asBoolean());
        }
        return JSON.writeValueAsBytes(answer);
    }

    /**
     * Reads the fields of the request that are used, within the limits of {@link BoundedJson}.
     *
     * @param unreadable gets the problems of the object
     */
    private static JsonNode request(byte[] review, Map<String, String> unreadable) throws IOException {
        ObjectNode request = JSON.createObjectNode();
        try (JsonParser parser = BoundedJson.open(new ByteArrayInputStream(review))) {
            for (String part = parser.nextFieldName(); part != null; part = parser.nextFieldName()) {
                if (parser.nextToken() != JsonToken.START_OBJECT || !part.equals("request")) {
                    parser.skipChildren();
                    continue;
                }
                for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
                    if (parser.nextToken() == JsonToken.START_OBJECT && field.equals("object")) {
                        BoundedJson.Tree object = BoundedJson.readWhole(parser);
                        request.set(field, object.object());
                        unreadable.putAll(object.problems());
                    } else if (parser.currentToken().isStructStart()) {
                        parser.skipChildren();
                    } else if (USED.contains(field)) {
                        request.put(field, parser.getValueAsString());
                    }
                }
            }
        }
        return request;
    }

    private static void warn(ObjectNode response, String warning) {
        response.withArrayProperty("warnings").add(warning);
    }

    private void review(JsonNode request, Map<String, String> unreadable, ObjectNode response,
            Function<Key, AgentLookup.Answer> agents) throws InjectionException, IOException {
        Map<String, Object> object = JSON.convertValue(request.get("object"), new TypeReference<>() {});
        AgentPod pod = AgentPod.in(object).orElse(null);
        if (pod == null || pod.label(Labels.SET).isPresent()) { // members have their own sidecar
            return;
        }
        Optional<String> name = pod.label(AgentPod.INJECT);
        // The label itself may be among the values that were left out.
        if (!unreadable.isEmpty() && (name.isPresent() || unreadable.containsKey("metadata.labels"))) {
            throw new InjectionException(
                    "the operator of Synod cannot read the pod: " + TolerantReading.text(unreadable));
        }
        if (name.isEmpty()) {
            return;
        }
        admit(pod, name.get(), agents.apply(new Key(request.path("namespace").asText(), name.get())))
                .ifPresent(it -> warn(response, it));
        if (request.at("/object/kind").asText().equals("Pod")) {
            pod.defaultPullPolicy(pulling::policy);
            ArrayNode patch = JSON.createArrayNode();
            for (String part : List.of("metadata", "spec")) {
                patch.addObject().put("op", "replace").put("path", "/" + part).putPOJO("value",
                        object.get(part));
            }
            response.put("patchType", "JSONPatch").put("patch", JSON.writeValueAsBytes(patch));
        }
    }

    /** Velero creates pods before custom resources, and a pod that is refused does not get its data back. */
    private static Optional<String> admit(AgentPod pod, String source, AgentLookup.Answer found)
            throws InjectionException {
        try {
            return pod.admit(found.agent());
        } catch (InjectionException.SourceNotReady e) {
            if (!pod.keepAgentOf(source)) {
                throw e;
            }
            return Optional.of("the pod keeps its agent, which cannot work yet: " + e.getMessage());
        }
    }
}
