package dev.synod.state.registry;

import dev.synod.state.Stores;
import dev.synod.state.tree.TreeStore;

/** Lists the stores of this build. */
public final class StoreRegistry {
    /** All stores. Every member has all of them, whichever ports it opens, because all states are equal. */
    public static final Stores ALL = new Stores(TreeStore.TYPE);

    private StoreRegistry() {}
}
