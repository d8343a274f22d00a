package dev.synod.admin.output;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds one object of a result. Keys keep their order. */
public final class Tree {
    private final Map<String, @Nullable Object> fields = new LinkedHashMap<>();

    /** Adds a field: a string, number, boolean, list, map, or null if the value is unknown. */
    public Tree with(String key, @Nullable Object value) {
        fields.put(key, value);
        return this;
    }

    /** Adds a field if {@code there} is true. */
    public Tree withIf(boolean there, String key, @Nullable Object value) {
        return there ? with(key, value) : this;
    }

    /** The object for {@link Format}. */
    public Map<String, @Nullable Object> fields() {
        return fields;
    }
}
