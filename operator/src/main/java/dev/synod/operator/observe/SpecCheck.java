package dev.synod.operator.observe;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.Sidecar;
import dev.synod.operator.model.AccessObjects;
import dev.synod.operator.model.MemberAgents;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Desired;
import dev.synod.operator.plan.Mebibytes;
import dev.synod.spec.AccessPolicy;
import dev.synod.spec.SidecarMemory;
import dev.synod.spec.schema.Schema;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Checks a stored cluster again: it may have been stored before a rule existed, or under an older definition.
 * The rules and their messages are those of the definition, except for rules about changes, which need the
 * previous object. A few rules depend on what members need, so only the operator knows them.
 */
public final class SpecCheck {
    private static final BigDecimal CPU_LIMIT_MIN = new BigDecimal("0.25");
    /** The most lines of access rules: members read the file when it changes, and search it in each call. */
    private static final int ACCESS_LINES_MAX = 1_000;

    private static final String DEFINITION = "/META-INF/fabric8/coordinationclusters.synod.dev-v1.yml";
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final Schema SCHEMA = schema();

    private final List<String> problems = new ArrayList<>();

    private SpecCheck() {}

    private static Schema schema() {
        try (InputStream definition =
                Objects.requireNonNull(CoordinationCluster.class.getResourceAsStream(DEFINITION))) {
            return Schema.of(tree(Serialization.unmarshal(definition, JsonNode.class)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An object as the API server checks it: with its defaults. */
    static Map<String, Object> object(String name, Object spec) {
        return SCHEMA.withDefaults(Map.of("metadata", Map.of("name", name), "spec", tree(spec)));
    }

    private static Map<String, Object> tree(Object value) {
        return MAPPER.convertValue(value, new TypeReference<>() {});
    }

    /**
     * What is wrong, one sentence each with the field, what is allowed, and the value; empty if all is right.
     */
    public static List<String> problems(CoordinationCluster cluster) {
        CoordinationClusterSpec spec = cluster.getSpec();
        List<Schema.Problem> refused = SCHEMA.problems(object(cluster.getMetadata().getName(), spec));
        if (!refused.isEmpty()) {
            return refused.stream().map(Schema.Problem::message).toList();
        }
        SpecCheck check = new SpecCheck();
        check.resources(spec.sidecar().resources());
        check.sizes(spec);
        check.access(AccessObjects.policy(spec));
        check.keyVolume(spec);
        return List.copyOf(check.problems);
    }

    /** Settings that are applied although they are risky; one sentence each. */
    public static List<String> warnings(CoordinationCluster cluster) {
        String limit = cluster.getSpec().sidecar().resources().limits().get("memory");
        long needed = SidecarMemory.containerBytes(SidecarMemory.STATE_BYTES_MIN);
        return isBelow(limit, needed)
                ? List.of("""
                        spec.sidecar.resources.limits.memory is '%s', but a member with a full state needs \
                        %s and may be killed when it exceeds the limit: raise the limit, or leave it out"""
                        .formatted(limit, Mebibytes.text(needed)))
                : List.of();
    }

    /** A warning if a CPU limit is so small that it throttles a member at a start or under moderate load. */
    public static Optional<String> smallCpuLimit(CoordinationClusterSpec spec) {
        String limit = spec.sidecar().resources().limits().get("cpu");
        return Optional.ofNullable(limit).filter(it -> it.matches(Sidecar.Resources.QUANTITY))
                .filter(it -> new Quantity(it).getNumericalAmount().compareTo(CPU_LIMIT_MIN) < 0)
                .map(it -> """
                        spec.sidecar.resources.limits.cpu is '%s'. Below 250m, members start slowly, and a \
                        burst of requests delays all clients: remove the limit, and set only a request"""
                        .formatted(it));
    }

    private void wrong(String field, String allowed, @Nullable Object given) {
        problems.add(field + " must be " + allowed + " (given: " + given + ")");
    }

    /** The definition can check only memory. */
    private void resources(Sidecar.Resources resources) {
        Map<String, String> limits = resources.limits();
        resources.requests().forEach((resource, amount) -> quantity("requests." + resource, amount));
        limits.forEach((resource, amount) -> quantity("limits." + resource, amount));
        if (!problems.isEmpty()) {
            return;
        }
        resources.requests().forEach((resource, request) -> {
            String limit = limits.get(resource);
            if (limit != null && amount(request).compareTo(amount(limit)) > 0) {
                wrong("spec.sidecar.resources.requests." + resource,
                        "at most spec.sidecar.resources.limits." + resource + ", which is " + limit, request);
            }
        });
    }

    private void quantity(String field, String amount) {
        if (!amount.matches(Sidecar.Resources.QUANTITY)) {
            wrong("spec.sidecar.resources." + field, "a quantity such as 0.5, 500m or 1Gi", amount);
        }
    }

    private void sizes(CoordinationClusterSpec spec) {
        Sidecar sidecar = spec.sidecar();
        String volume = spec.storage().size();
        boolean optimizes = spec.tuning().optimizes();
        int agents = MemberAgents.max(spec);
        boolean hasMoreAgents = agents > SidecarMemory.AGENTS_DEFAULT;
        String size = sidecar.stateSize();
        long state = Mebibytes.roundedUp(amount(size).longValue());
        if (state == SidecarMemory.STATE_BYTES_MIN && !optimizes && !hasMoreAgents) {
            return; // lower limits were allowed before there was a size: warnings() reports them
        }
        long needed = SidecarMemory.containerBytes(state, agents, optimizes);
        String limit = sidecar.resources().limits().get("memory");
        if (isBelow(limit, needed) && !isDefaultLimit(limit)) {
            wrong("spec.sidecar.resources.limits.memory",
                    "at least %s for a spec.sidecar.stateSize of %s%s%s, or not set".formatted(
                            Mebibytes.text(needed), size,
                            hasMoreAgents ? " and a spec.agents.max of " + spec.agents().max() : "",
                            optimizes ? " with spec.tuning.optimizingCompiler" : ""),
                    limit);
        }
        if (isBelow(volume, Desired.volumeBytesFor(state))) {
            wrong("spec.storage.size",
                    "at least %s for a spec.sidecar.stateSize of %s"
                            .formatted(Mebibytes.text(Desired.volumeBytesFor(state)), size),
                    volume);
        }
    }

    /**
     * The default limit grows with the size of the state, and looks the same as this value set by a user.
     */
    private static boolean isDefaultLimit(@Nullable String limit) {
        return limit != null && amount(limit).compareTo(amount(Sidecar.Resources.MEMORY_LIMIT)) == 0;
    }

    private static boolean isBelow(@Nullable String given, long bytes) {
        return given != null && amount(given).compareTo(BigDecimal.valueOf(bytes)) < 0;
    }

    private void access(AccessPolicy policy) {
        int lines = policy.lines().size();
        if (lines > ACCESS_LINES_MAX) {
            wrong("spec.access.rules",
                    "at most %s rights, counted by client and prefix or path: use fewer of them"
                            .formatted(ACCESS_LINES_MAX),
                    lines);
        }
    }

    /**
     * Without encryption, the name is free. The definition has no such rule, because it would refuse clusters
     * that are already stored.
     */
    private void keyVolume(CoordinationClusterSpec spec) {
        if (spec.storage().encryptionKeySecret() != null && spec.template() != null
                && spec.template().spec().getVolumes().stream()
                        .anyMatch(volume -> Names.KEY_VOLUME.equals(volume.getName()))) {
            problems.add("""
                    spec.template.spec.volumes must not contain a volume named %s while \
                    spec.storage.encryptionKeySecret is set, because the operator adds a volume with this \
                    name for the key: choose another name""".formatted(Names.KEY_VOLUME));
        }
    }

    private static BigDecimal amount(String quantity) {
        return Quantity.getAmountInBytes(Quantity.parse(quantity));
    }
}
