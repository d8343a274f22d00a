package dev.synod.spec.inject;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads and changes JSON or YAML as maps and lists. A value of another type is treated as missing. */
final class Fields {
    private Fields() {}

    /** A new object from names and values, in their order. */
    static Map<String, Object> of(Object... namesAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    /** A variable of a container with the value of a field of its pod. */
    static Map<String, Object> variable(String name, String field) {
        return of("name", name, "valueFrom", of("fieldRef", of("fieldPath", field)));
    }

    /** The object at the end of a path; a new, empty one that is not stored if there is none. */
    @SuppressWarnings("unchecked") // the names of JSON are strings
    static Map<String, Object> object(@Nullable Object from, String... path) {
        Object at = from;
        for (String name : path) {
            at = at instanceof Map<?, ?> map ? map.get(name) : null;
        }
        return at instanceof Map<?, ?> map ? (Map<String, Object>) map : of();
    }

    /** The list in a field; a new, empty one that is not stored if there is none. */
    @SuppressWarnings("unchecked") // the lists of JSON contain any values
    static List<Object> list(@Nullable Object from, String name) {
        return object(from).get(name) instanceof List<?> list ? (List<Object>) list : new ArrayList<>();
    }

    static String text(@Nullable Object from, String name) {
        return Objects.toString(object(from).get(name), "");
    }

    /** The object in a field, which is created if it is missing. */
    static Map<String, Object> createdObject(Map<String, Object> parent, String name) {
        Map<String, Object> object = object(parent, name);
        parent.put(name, object);
        return object;
    }

    /** The list in a field, which is created if it is missing. */
    static List<Object> createdList(Map<String, Object> parent, String name) {
        List<Object> list = list(parent, name);
        parent.put(name, list);
        return list;
    }

    /** The element with this name; null if there is none. */
    static @Nullable Object named(List<Object> list, String name) {
        return list.stream().filter(each -> text(each, "name").equals(name)).findFirst().orElse(null);
    }

    /** Replaces the element with the same name, or adds one at the end. */
    static void put(List<Object> list, Map<String, Object> element) {
        Object present = named(list, text(element, "name"));
        if (present == null) {
            list.add(element);
        } else {
            list.set(list.indexOf(present), element);
        }
    }
}
