package dev.synod.simulation.driver;

import dev.synod.storage.DiskFullException;
import org.jspecify.annotations.Nullable;

/** A disk operation with a result. */
interface DiskCall<T extends @Nullable Object> {
    T run() throws DiskFullException;
}
