package dev.synod.operator.observe;

import dev.synod.crd.Annotations;
import dev.synod.crd.Bootstrap;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.Storage;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.MemberAgents;
import dev.synod.operator.plan.Desired;
import dev.synod.operator.plan.FirstRevision;
import dev.synod.operator.plan.PodSet;
import dev.synod.spec.schema.Durations;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads the desired state from a cluster's object. */
public final class DesiredReader {
    private DesiredReader() {}

    /**
     * Reads the spec and the annotations.
     *
     * @throws IllegalArgumentException with the annotation, its value and what is allowed, because the API
     *     server does not check annotations
     */
    public static Desired of(CoordinationCluster cluster, DesiredObjects desiredObjects) {
        CoordinationClusterSpec spec = cluster.getSpec();
        Map<String, String> annotations = cluster.getMetadata().getAnnotations() == null
                ? Map.of()
                : cluster.getMetadata().getAnnotations();
        return new Desired(spec.voters().replicas(), spec.observers().replicas(),
                bytes(Quantity.parse(spec.storage().size())), desiredObjects.askedStateBytes(),
                spec.storage().existing() == Storage.Existing.Adopt, desiredObjects.podHash(PodSet.VOTERS),
                desiredObjects.podHash(PodSet.OBSERVERS), desiredObjects.appImages(), desiredObjects.image(),
                paused(annotations),
                member(annotations, Annotations.REPLACE_MEMBER),
                member(annotations, Annotations.RECOVER_FROM),
                firstRevision(spec.bootstrap().firstRevision()),
                spec.bootstrap().restore() == null
                        ? OptionalLong.empty()
                        : OptionalLong.of(
                                Objects.requireNonNullElse(cluster.getMetadata().getGeneration(), 1L)),
                spec.hibernate(),
                Optional.ofNullable(spec.storage().replaceLostAfter()).flatMap(Durations::parse)
                        .orElse(null),
                MemberAgents.max(spec));
    }

    private static FirstRevision firstRevision(@Nullable String asked) {
        return asked == null || asked.equals(Bootstrap.TIME)
                ? FirstRevision.DEFAULT
                : new FirstRevision(OptionalLong.of(Long.parseLong(asked)));
    }

    /** Whether the cluster is paused; empty if the annotation is neither true nor false. */
    public static Optional<Boolean> paused(CoordinationCluster cluster) {
        Map<String, String> annotations = cluster.getMetadata().getAnnotations();
        try {
            return Optional.of(paused(annotations == null ? Map.of() : annotations));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Value of the annotation that requests new certificates; empty if there is none. */
    public static String renewal(CoordinationCluster cluster) {
        return annotation(cluster, Annotations.RENEW_CERTIFICATES);
    }

    /** Value of the annotation that requests a backup; empty if there is none. */
    public static String backupRequest(CoordinationCluster cluster) {
        return annotation(cluster, Annotations.BACKUP_NOW);
    }

    private static String annotation(CoordinationCluster cluster, String name) {
        Map<String, String> annotations = cluster.getMetadata().getAnnotations();
        return annotations == null ? "" : annotations.getOrDefault(name, "");
    }

    /**
     * The state size for which members had memory, from the status of an earlier pass; empty if there is
     * none.
     */
    public static OptionalLong provisionedBytes(@Nullable CoordinationClusterStatus status) {
        String text = status == null || status.state() == null ? null : status.state().provisioned();
        try {
            return text == null ? OptionalLong.empty() : OptionalLong.of(bytes(Quantity.parse(text)));
        } catch (IllegalArgumentException | ArithmeticException e) {
            return OptionalLong.empty(); // another program wrote it
        }
    }

    /** Rounds up, as for volumes, because 1.3Gi is not a whole number of bytes. */
    static long bytes(Quantity quantity) {
        return Quantity.getAmountInBytes(quantity).setScale(0, RoundingMode.CEILING).longValueExact();
    }

    private static boolean paused(Map<String, String> annotations) {
        String value = annotations.getOrDefault(Annotations.PAUSED, "false");
        return switch (value) {
            case "true" -> true;
            case "false" -> false;
            default -> throw wrong(Annotations.PAUSED, value, "true or false");
        };
    }

    private static @Nullable UUID member(Map<String, String> annotations, String name) {
        String value = annotations.get(name);
        if (value == null) {
            return null;
        }
        try {
            return UUID.fromString(value);
        } catch (IllegalArgumentException e) {
            throw wrong(name, value, "the UUID of a member, as status.members shows it");
        }
    }

    private static IllegalArgumentException wrong(String name, String value, String allowed) {
        return new IllegalArgumentException("""
                the annotation %s is '%s'; allowed: %s. No pod is changed until it is corrected"""
                .formatted(name, value, allowed));
    }
}
