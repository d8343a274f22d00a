package dev.synod.state;

import dev.synod.bytes.ByteReader;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Describes a {@link Store}: how it is created, and which type bytes of the log and of snapshots it owns.
 *
 * @param factory creates an empty store
 * @param commands the types of its commands, which are read as {@link Command.OfStore}
 * @param firstElementType the lowest type of its elements
 * @param lastElementType the highest type of its elements
 * @param elementReader reads the fields of an element of the given type
 */
public record StoreType(Function<StoreHost, Store> factory, List<CommandType> commands, int firstElementType,
        int lastElementType, BiFunction<ByteReader, Integer, StoreElement> elementReader) {}
