package dev.synod.cli.kubectl;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import java.util.Set;
import java.util.regex.Pattern;

/** Removes the parts of objects and logs in which users or their applications may have put secrets. */
final class Redaction {
    private static final String HIDDEN = "(hidden)";

    /** The values of environment variables and HTTP headers, and the settings of volume drivers. */
    private static final Set<String> SETTINGS = Set.of("value", "volumeAttributes", "options");
    private static final Set<String> COMMAND_LINE = Set.of("command", "args");
    private static final Pattern ANNOTATIONS = Pattern.compile("""
            synod\\.dev/(backup-now|paused|pod-hash|recover-from|renew-certificates|\
            replace-member|restart|rotation-stage|jobs|election.*|leader-.*|handover|wait|start-after|\
            agent-(cpu-.*|memory-.*|seccomp))""");

    /**
     * What follows these texts is secret: the operator quotes the last output of a container, a JVM prints
     * its options from the environment, and a URL may contain a password.
     */
    private static final Pattern QUOTED =
            Pattern.compile("(last message: |Picked up \\w+: ).*|(://)[^/\\s\"]+(?=@)");

    /** The value of a header of a job. If its quotes do not match, that is the rest of the line. */
    private static final Pattern HEADER = Pattern.compile(
            "(header=\"[-\\w]*:?)[^\"\n]*|(header='[-\\w]*:?)[^'\n]*|(header=).*");

    private Redaction() {}

    static String text(String text) {
        return HEADER.matcher(QUOTED.matcher(text).replaceAll("$1$2" + HIDDEN)).replaceAll("$1$2$3" + HIDDEN);
    }

    static JsonElement of(JsonElement element) {
        return switch (element) {
            case JsonObject object -> object(object);
            case JsonArray array -> {
                JsonArray kept = new JsonArray();
                array.forEach(item -> kept.add(of(item)));
                yield kept;
            }
            case JsonPrimitive value when value.isString() -> new JsonPrimitive(text(value.getAsString()));
            default -> element;
        };
    }

    private static JsonObject object(JsonObject object) {
        JsonObject kept = new JsonObject();
        object.asMap().forEach((field, value) -> {
            if (isHidden(new Json(object), field)) {
                kept.addProperty(field, HIDDEN);
            } else if (field.equals("annotations") && value instanceof JsonObject annotations) {
                kept.add(field, annotations(annotations));
            } else if (!field.equals("managedFields")) {
                kept.add(field, of(value));
            }
        });
        return kept;
    }

    private static boolean isHidden(Json object, String field) {
        if (field.equals("message")) {
            // The message of a container's end, or of an event of its probes, contains its output.
            String container = object.text("involvedObject", "fieldPath");
            return !object.text("exitCode").isEmpty()
                    || (!container.isEmpty() && !container.endsWith("{" + Cluster.SIDECAR + "}"));
        }
        return SETTINGS.contains(field)
                || (COMMAND_LINE.contains(field) && !object.text("name").equals(Cluster.SIDECAR));
    }

    /** {@code kubectl apply} and the operator copy other fields into annotations. */
    private static JsonObject annotations(JsonObject annotations) {
        JsonObject kept = new JsonObject();
        annotations.asMap().forEach((name, value) -> kept.add(name,
                ANNOTATIONS.matcher(name).matches() ? of(value) : new JsonPrimitive(HIDDEN)));
        return kept;
    }
}
