package dev.synod.operator.sources;

import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.api.Summary;
import dev.synod.operator.model.Names;
import dev.synod.operator.observe.ObjectReader;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Instant;
import java.util.Objects;

/**
 * What the operator remembers of a binding.
 *
 * @param json the binding without labels and annotations, but with what could not be read. As text it needs
 *     less memory, and has a known size
 */
public record StoredBinding(Names cluster, Instant created, State state, String json) implements Summary {
    private static final KubernetesSerialization TYPES = new KubernetesSerialization();

    /** What its status says. */
    public enum State {
        /** It is not ready, and no operator has seen this generation of the spec. */
        NEW,
        /** It is ready, but no operator has seen this generation of the spec. */
        CHANGED,
        /** The cluster does not exist, or does not allow the namespace. */
        REFUSED,
        /** It is not ready for another reason. */
        WAITING,
        /** Pods can use it. */
        READY
    }

    /** The summary of a binding. */
    public static StoredBinding of(CoordinationBinding binding) {
        ObjectMeta meta = binding.getMetadata();
        CoordinationBinding bare = new CoordinationBinding();
        bare.setMetadata(new ObjectMetaBuilder().withNamespace(meta.getNamespace()).withName(meta.getName())
                .withUid(meta.getUid()).withResourceVersion(meta.getResourceVersion())
                .withGeneration(meta.getGeneration()).withCreationTimestamp(meta.getCreationTimestamp())
                .withDeletionTimestamp(meta.getDeletionTimestamp())
                .withAdditionalProperties(meta.getAdditionalProperties()).build());
        bare.setSpec(binding.getSpec());
        bare.setStatus(binding.getStatus());
        var cluster = binding.getSpec().cluster();
        return new StoredBinding(new Names(cluster.name(), cluster.namespace()),
                ObjectReader.time(meta.getCreationTimestamp()).orElse(Instant.EPOCH), state(binding),
                TYPES.asJson(bare));
    }

    private static State state(CoordinationBinding binding) {
        CoordinationBindingStatus status = binding.getStatus();
        if (status == null) {
            return State.NEW;
        }
        boolean isSeen = Objects.equals(status.observedGeneration(), binding.getMetadata().getGeneration());
        if (status.agent() != null) {
            return isSeen ? State.READY : State.CHANGED;
        }
        boolean isRefused = status.conditions().stream().anyMatch(
                it -> it.type().equals(CoordinationBindingStatus.ALLOWED) && it.status() == Truth.False);
        return !isSeen ? State.NEW : isRefused ? State.REFUSED : State.WAITING;
    }

    /** A new copy of the binding. */
    public CoordinationBinding binding() {
        return TYPES.unmarshal(json, CoordinationBinding.class);
    }

    @Override
    public int bytes() {
        return 200 + json.length();
    }

    @Override
    public boolean isInUse() {
        return state == State.READY || state == State.CHANGED;
    }
}
