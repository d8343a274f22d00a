package dev.synod.cli.kubectl;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import java.util.List;
import java.util.Objects;

/** An object of Kubernetes, or a part of one. Missing fields are empty, because most fields are optional. */
record Json(JsonElement element) {
    static final Json NONE = new Json(JsonNull.INSTANCE);
    static final String NOT_JSON =
            "the output of kubectl is not JSON; check that kubectl get pods -o json works";

    static Json parse(String text) {
        try {
            return new Json(JsonParser.parseString(text));
        } catch (JsonParseException e) {
            throw new CommandException(ExitStatus.UNAVAILABLE, NOT_JSON, e);
        }
    }

    Json at(String... path) {
        JsonElement found = element;
        for (String field : path) {
            found = found.isJsonObject()
                    ? Objects.requireNonNullElse(found.getAsJsonObject().get(field), JsonNull.INSTANCE)
                    : JsonNull.INSTANCE;
        }
        return new Json(found);
    }

    String text(String... path) {
        JsonElement found = at(path).element;
        return found.isJsonPrimitive() ? found.getAsString() : "";
    }

    List<Json> list(String... path) {
        JsonElement found = at(path).element;
        return found.isJsonArray()
                ? found.getAsJsonArray().asList().stream().map(Json::new).toList()
                : List.of();
    }

    String name() {
        return text("metadata", "name");
    }

    /** The first item that has this value in a field; {@link #NONE} if there is none. */
    static Json find(List<Json> items, String value, String... path) {
        return items.stream().filter(item -> item.text(path).equals(value)).findFirst().orElse(NONE);
    }
}
