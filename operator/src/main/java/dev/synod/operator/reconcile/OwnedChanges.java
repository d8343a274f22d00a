package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.Labels;
import dev.synod.operator.api.Triggers;
import dev.synod.operator.api.Watched;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.javaoperatorsdk.operator.processing.event.Event;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import java.util.List;
import java.util.Set;

/**
 * Triggers a pass when a pod or a StatefulSet with the label of a cluster changes. Every tenant can set this
 * label, and an informer of the framework would end at the first object that it cannot read.
 */
final class OwnedChanges extends AbstractEventSource<Void, CoordinationCluster> {
    private final Watched.Scope scope;
    private volatile List<Triggers<?>> triggers = List.of();

    OwnedChanges(Watched.Scope scope) {
        super(Void.class, "owned");
        this.scope = scope;
    }

    @Override
    public void start() {
        super.start();
        triggers = List.of(
                new Triggers<>(scope, "pods of clusters", Pod.class, Labels.CLUSTER, this::changed),
                new Triggers<>(scope, "sets of clusters", StatefulSet.class, Labels.CLUSTER, this::changed));
    }

    private void changed(HasMetadata object) {
        String cluster = object.getMetadata().getLabels().get(Labels.CLUSTER);
        if (cluster != null) {
            getEventHandler()
                    .handleEvent(new Event(new ResourceID(cluster, object.getMetadata().getNamespace())));
        }
    }

    @Override
    public Set<Void> getSecondaryResources(CoordinationCluster cluster) {
        return Set.of();
    }

    @Override
    public void stop() {
        super.stop();
        triggers.forEach(Triggers::close);
    }
}
