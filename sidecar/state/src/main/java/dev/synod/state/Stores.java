package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.MalformedException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The types of the stores of a state, with the owner of each type byte. Immutable. */
public final class Stores {
    private static final int TYPE_BYTES = 256;

    private final List<StoreType> types;
    private final @Nullable CommandType[] commandTypes = new CommandType[TYPE_BYTES];
    private final int[] commandOwners = new int[TYPE_BYTES];

    /**
     * Combines types of stores.
     *
     * @param types in the order of the types of their elements, which is their order in a snapshot
     * @throws IllegalArgumentException if a type byte has two owners, or the order is wrong
     */
    public Stores(StoreType... types) {
        this.types = List.of(types);
        CommandType.BUILT_IN.forEach(this::add);
        int lastElementType = ElementCodec.LAST_BUILT_IN;
        for (int i = 0; i < types.length; i++) {
            StoreType type = types[i];
            if (type.firstElementType() <= lastElementType || type.lastElementType() >= StateSnapshot.END) {
                throw new IllegalArgumentException("a store has the element types %s to %s; allowed: %s to %s"
                        .formatted(type.firstElementType(), type.lastElementType(), lastElementType + 1,
                                StateSnapshot.END - 1));
            }
            lastElementType = type.lastElementType();
            for (CommandType command : type.commands()) {
                add(command);
                commandOwners[command.number()] = i;
            }
        }
    }

    private void add(CommandType type) {
        if (commandTypes[type.number()] != null) {
            throw new IllegalArgumentException("two types of commands have the number " + type.number());
        }
        commandTypes[type.number()] = type;
    }

    /** Creates an empty store of each type. The methods below return indexes into this list. */
    List<Store> create(StoreHost host) {
        List<Store> stores = new ArrayList<>();
        types.forEach(type -> stores.add(type.factory().apply(host)));
        return stores;
    }

    /** The type of the commands that begin with this byte; null if there is none. */
    @Nullable
    CommandType commandType(int firstByte) {
        return commandTypes[firstByte];
    }

    /** The index of the store that carries out a command. */
    int ownerOf(StoreCommand command) {
        return commandOwners[command.type().number()];
    }

    /**
     * The index of the store that has elements of this type.
     *
     * @throws MalformedException if there is none
     */
    int ownerOfElements(int type) {
        for (int i = 0; i < types.size(); i++) {
            if (type >= types.get(i).firstElementType() && type <= types.get(i).lastElementType()) {
                return i;
            }
        }
        throw new MalformedException("an unknown type of element");
    }

    /** Reads the fields of an element of a store, which follow its type. */
    StoreElement readElement(ByteReader reader, int type) {
        return types.get(ownerOfElements(type)).elementReader().apply(reader, type);
    }
}
