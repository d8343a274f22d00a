package dev.synod.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.bytes.SeededRandom;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The exhaustive search continues from {@link Replica#copy}, which is written by hand. This test gives every
 * field of a replica a value of its own, so that it also finds fields that only rare histories change.
 */
final class CopiedFieldsTest {
    /** Each step sets the fields of {@link Core} before it reads them. Free blocks have no content. */
    private static final Set<String> NOT_COPIED = Set.of("Core.out", "Core.promisedBefore",
            "Core.acceptedBefore", "Core.decidedBefore", "BlockPool.free");

    private final Generators generators = new Generators(new SeededRandom(1));
    private final IdentityHashMap<Object, Object> filled = new IdentityHashMap<>();
    private final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();
    private final Set<Class<?>> notGenerated = new HashSet<>();
    private int lastNumber;

    @Test
    void aCopyHasEveryFieldOfItsOriginalAndSharesNothingThatCanChange() throws ReflectiveOperationException {
        var group = new ScriptedGroup(Options.DEFAULT, new SeededRandom(1), new Trace());
        group.found(3, true);
        Replica original = group.member("1").running();
        fill(original);

        assertCopied("Replica", original, original.copy());

        assertThat(copies.keySet()).hasAtLeastOneElementOfType(Vote.class)
                .hasAtLeastOneElementOfType(Progress.class).hasAtLeastOneElementOfType(ByteQueue.class);
    }

    private static boolean isMutable(Class<?> type) {
        return type.getPackageName().startsWith("dev.synod.") && !type.isRecord() && !type.isEnum()
                && !type.isInterface();
    }

    private static List<Field> fields(Object object) {
        List<Field> fields = Stream.of(object.getClass().getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers())
                        && !NOT_COPIED.contains(object.getClass().getSimpleName() + "." + field.getName()))
                .toList();
        fields.forEach(field -> field.setAccessible(true));
        return fields;
    }

    /** Changes every field that can change, and adds an element to every collection. */
    @SuppressWarnings("unchecked")
    private Object fill(Object object) throws ReflectiveOperationException {
        if (!isMutable(object.getClass()) || filled.put(object, object) != null) {
            return object;
        }
        for (Field field : fields(object)) {
            Object value = field.get(object);
            Type[] elements = field.getGenericType() instanceof ParameterizedType generic
                    ? generic.getActualTypeArguments()
                    : new Type[0];
            if (value instanceof Map<?, ?> map) {
                ((Map<Object, Object>) map).put(make(elements[0]), make(elements[1]));
            } else if (value instanceof Collection<?> all && !isImmutableList(all)) {
                ((Collection<Object>) all).add(make(elements[0]));
            } else if (!Modifier.isFinal(field.getModifiers())) {
                field.set(object, value instanceof Boolean flag ? !flag : make(field.getGenericType()));
            } else if (value != null) {
                fill(value);
            }
        }
        return object;
    }

    private static boolean isImmutableList(Collection<?> all) {
        return all instanceof List<?> && !(all instanceof ArrayList<?>);
    }

    /** A value that no constructor gives to a field. */
    private Object make(Type generic) throws ReflectiveOperationException {
        if (generic instanceof ParameterizedType list) {
            return List.of(make(list.getActualTypeArguments()[0]));
        }
        Class<?> type = (Class<?>) generic;
        lastNumber += 2;
        if (type == int.class) {
            return lastNumber;
        } else if (type == long.class || type == Long.class) {
            return (long) lastNumber;
        } else if (type == byte.class) {
            return (byte) 1;
        } else if (type == boolean.class) {
            return true;
        } else if (type.isEnum()) {
            return type.getEnumConstants()[type.getEnumConstants().length - 1];
        } else if (type.isArray()) {
            Object array = Array.newInstance(type.componentType(), 1);
            Array.set(array, 0, make(type.componentType()));
            return array;
        }
        // Values whose constructors check their arguments.
        for (int i = 0; i < 1_000 && !notGenerated.contains(type); i++) {
            Envelope envelope = generators.envelope();
            for (Object value : List.of(envelope, envelope.message(), generators.uuid(), generators.ballot(),
                    generators.seal(), generators.configuration(0), generators.snapshot(),
                    generators.snapshotRef(), generators.entry(1))) {
                if (type.isInstance(value)) {
                    return value;
                }
            }
        }
        notGenerated.add(type);
        Constructor<?> constructor = type.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        List<Object> arguments = new ArrayList<>();
        for (Type parameter : constructor.getGenericParameterTypes()) {
            arguments.add(make(parameter));
        }
        return fill(constructor.newInstance(arguments.toArray()));
    }

    private void assertCopied(String path, Object original, Object copy) throws ReflectiveOperationException {
        assertThat(copy).as(path).isNotNull();
        List<?> elements = elements(original);
        if (!isMutable(original.getClass()) && elements.isEmpty()) {
            assertThat(copy).as(path).isEqualTo(original);
            return;
        }
        Object known = copies.putIfAbsent(original, copy);
        if (known != null) {
            assertThat(copy).as(path).isSameAs(known);
            return;
        }
        if (!(original instanceof Collection<?> all && isImmutableList(all))) {
            assertThat(copy).as(path).isNotSameAs(original);
        }
        assertThat(elements(copy)).as(path).hasSameSizeAs(elements);
        for (int i = 0; i < elements.size(); i++) {
            assertCopied(path + "[" + i + "]", elements.get(i), elements(copy).get(i));
        }
        for (Field field : elements.isEmpty() ? fields(original) : List.<Field>of()) {
            if (field.get(original) != null) {
                assertCopied(path + "." + field.getName(), field.get(original), field.get(copy));
            }
        }
    }

    private static List<?> elements(Object value) {
        return switch (value) {
            case Collection<?> all -> List.copyOf(all);
            case Map<?, ?> map -> List.copyOf(map.entrySet());
            case Object[] array -> Arrays.asList(array);
            case long[] array -> Arrays.stream(array).boxed().toList();
            case byte[] array -> List.of(Arrays.toString(array));
            default -> List.of();
        };
    }
}
