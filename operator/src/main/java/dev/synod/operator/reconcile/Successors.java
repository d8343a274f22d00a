package dev.synod.operator.reconcile;

import dev.synod.crd.CoordinationCluster;
import dev.synod.operator.model.Names;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import io.javaoperatorsdk.operator.processing.event.source.ResourceAction;
import io.javaoperatorsdk.operator.processing.event.source.controller.ResourceEvent;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Triggers a pass for a new cluster that has the name of a cluster that was just deleted. If both the
 * deletion and the creation happen during one pass, JOSDK 5.2.3 runs a last pass for the deletion and ignores
 * the creation. Then only a change of the new cluster's spec would trigger a pass. So this class checks for a
 * new cluster a moment after each deletion. It has its own thread.
 */
final class Successors extends AbstractEventSource<Void, CoordinationCluster> {
    private static final Logger LOG = LoggerFactory.getLogger(Successors.class);
    /** By then the framework has finished the deletion. An earlier event would be ignored too. */
    private static final long LOOK_MILLIS = 1_000;
    private static final long AGAIN_MILLIS = 5_000;

    private final ApiReader reader;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            task -> Thread.ofPlatform().daemon().name("synod-successors").unstarted(task));

    Successors(ApiReader reader) {
        super(Void.class, "successors");
        this.reader = reader;
    }

    /** Checks soon whether another cluster has the name of a deleted one. */
    void lookFor(Names names) {
        lookIn(LOOK_MILLIS, names);
    }

    private void lookIn(long millis, Names names) {
        if (!thread.isShutdown()) {
            thread.schedule(() -> look(names), millis, TimeUnit.MILLISECONDS);
        }
    }

    private void look(Names names) {
        try {
            CoordinationCluster now = reader.cluster(names);
            if (now != null) {
                getEventHandler().handleEvent(new ResourceEvent(ResourceAction.ADDED,
                        new ResourceID(names.cluster(), names.namespace()), now));
            }
        } catch (RuntimeException failed) { // without another attempt, the cluster would stay unnoticed
            LOG.warn("{}/{}: the operator cannot check yet whether a new cluster has this name: {}",
                    names.namespace(), names.cluster(), failed.toString());
            lookIn(AGAIN_MILLIS, names);
        }
    }

    @Override
    public Set<Void> getSecondaryResources(CoordinationCluster cluster) {
        return Set.of();
    }

    @Override
    public void stop() {
        super.stop();
        thread.shutdownNow();
    }
}
