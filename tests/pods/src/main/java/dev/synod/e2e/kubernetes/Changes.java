package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.function.Consumer;

/**
 * Receives the changes of watched objects.
 *
 * @param changed called with each new or changed object
 * @param gone called with each deleted object
 */
record Changes<T extends HasMetadata>(Consumer<T> changed, Consumer<T> gone)
        implements ResourceEventHandler<T> {
    @Override
    public void onAdd(T object) {
        changed.accept(object);
    }

    @Override
    public void onUpdate(T before, T now) {
        changed.accept(now);
    }

    @Override
    public void onDelete(T object, boolean unknownState) {
        gone.accept(object);
    }
}
