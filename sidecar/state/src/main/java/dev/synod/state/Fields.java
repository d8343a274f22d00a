package dev.synod.state;

import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Visits the fields of a command in the order of their bytes. One implementation writes them, one checks
 * them, and one collects names, so a command lists its fields only once for all three.
 */
public interface Fields {
    /** A command, or a part of one, which lists its fields. */
    interface Listed {
        /** Passes each field with its value to {@code fields}. */
        void list(Fields fields);
    }

    /** Visits a field. */
    <T> Fields add(Field<T> field, T value);

    /** Visits a list of parts, and the fields of each. */
    Fields addAll(List<? extends Listed> parts);

    /** Visits a rule about several fields in {@code value}; it returns null when they are valid together. */
    default <T> Fields check(T value, Function<T, Reply.@Nullable Refused> rule) {
        return this;
    }
}
