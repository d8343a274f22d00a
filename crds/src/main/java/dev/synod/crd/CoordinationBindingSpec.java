package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a namespace asks for. Unknown fields are ignored, because one binding that was stored under a newer
 * definition would make the list of all bindings unreadable.
 *
 * @param cluster the cluster to use
 * @param agent settings of the agents
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record CoordinationBindingSpec(
        @JsonPropertyDescription("""
                The CoordinationCluster to use. It must list the namespace of this binding in \
                spec.agents.allow. Cannot be changed.""") @Required Cluster cluster,
        @JsonPropertyDescription("""
                Settings of the agents. A pod gets a change when it is \
                recreated.""") @Default("{}") Agent agent) {
    private static final String STAYS = """
             must stay as it was, because old and new pods would hold the same locks in two places: stop \
            the pods, and create the binding again""";
    private static final String WAS_AND_IS = "'was: ' + oldSelf + ', given: ' + self";

    public CoordinationBindingSpec(@Nullable Cluster cluster, @Nullable Agent agent) {
        this.cluster = cluster == null ? new Cluster(null, null) : cluster;
        this.agent = agent == null ? new Agent(null, null, null, null) : agent;
    }

    /**
     * A reference to a cluster.
     *
     * @param namespace its namespace
     * @param name its name
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Cluster(
            @JsonPropertyDescription("Namespace of the cluster.") @Required @Pattern(Agents.LABEL) @Size(
                    min = 1, max = 63) @ValidationRule(value = "self == oldSelf",
                            reason = "FieldValueInvalid", message = "spec.cluster.namespace" + STAYS,
                            messageExpression = WAS_AND_IS) String namespace,
            @JsonPropertyDescription("Name of the cluster.") @Required @Pattern(Agents.LABEL) @Size(min = 1,
                    max = CoordinationCluster.NAME_MAX) @ValidationRule(value = "self == oldSelf",
                            reason = "FieldValueInvalid", message = "spec.cluster.name" + STAYS,
                            messageExpression = WAS_AND_IS) String name) {
        public Cluster(@Nullable String namespace, @Nullable String name) {
            this.namespace = namespace == null ? "" : namespace;
            this.name = name == null ? "" : name;
        }
    }

    /**
     * Settings of the agents.
     *
     * @param synodNamespace the Synod namespace of the applications; null for that of the team
     * @param logLevel null for the default
     * @param logFormat null for the default
     * @param resources requests and limits that replace the defaults
     * @param podWait how new pods wait for their agent; null for the setting of the cluster
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @JsonIgnoreProperties(ignoreUnknown = true)
    @ValidationRule(
            value = """
                    has(self.synodNamespace) == has(oldSelf.synodNamespace) \
                    && (!has(self.synodNamespace) || self.synodNamespace == oldSelf.synodNamespace)""",
            fieldPath = ".synodNamespace", reason = "FieldValueForbidden",
            message = "spec.agent.synodNamespace" + STAYS,
            messageExpression = """
                    'was: ' + (has(oldSelf.synodNamespace) ? oldSelf.synodNamespace : 'not set') + \
                    ', given: ' + (has(self.synodNamespace) ? self.synodNamespace : 'not set')""")
    public record Agent(
            @JsonPropertyDescription("""
                    Synod namespace of the applications, a prefix of all their names. They get it as \
                    SYNOD_NAMESPACE. If not set, the one that the cluster gives to this team. It gives no \
                    rights: another one needs an access rule of the cluster. Cannot be \
                    changed.""") @Pattern("^[A-Za-z0-9._-]+$") @Size(min = 1,
                    max = 63) @Nullable String synodNamespace,
            @JsonPropertyDescription("""
                    Lowest level that agents log. If not set, \
                    info.""") @Pattern("^(error|warn|info|debug)$") @Nullable String logLevel,
            @JsonPropertyDescription("""
                    Format of the agents' log. If not set, \
                    logfmt.""") @Pattern("^(logfmt|json)$") @Nullable String logFormat,
            @JsonPropertyDescription("""
                    Resources of the agent's container. Each entry replaces the default for that \
                    resource.""") @Default("{}") Resources resources,
            @JsonProperty("wait") @JsonPropertyDescription("""
                    Default of the annotation synod.dev/wait. With readiness, the application starts at \
                    once, and the pod becomes ready when its agent has connected. If not set, \
                    spec.agents.wait of the cluster.""") @Pattern(Agents.WAIT) @Nullable String podWait) {
        /** Agents whose pods wait as the cluster says. */
        public Agent(@Nullable String synodNamespace, @Nullable String logLevel, @Nullable String logFormat,
                @Nullable Resources resources) {
            this(synodNamespace, logLevel, logFormat, resources, null);
        }

        public Agent(@Nullable String synodNamespace, @Nullable String logLevel, @Nullable String logFormat,
                @Nullable Resources resources, @Nullable String podWait) {
            this.podWait = podWait;
            this.synodNamespace = synodNamespace;
            this.logLevel = logLevel;
            this.logFormat = logFormat;
            this.resources = resources == null ? new Resources(null, null) : resources;
        }
    }

    /**
     * Resource requests and limits of the agent's container.
     *
     * @param requests quantities by resource
     * @param limits quantities by resource
     */
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Resources(
            @JsonPropertyDescription("Resource requests.") @JsonDeserialize(
                    contentUsing = AsText.class) @Size(max = 16) Map<String, String> requests,
            @JsonPropertyDescription("Resource limits.") @JsonDeserialize(
                    contentUsing = AsText.class) @Size(max = 16) Map<String, String> limits) {
        public Resources(@Nullable Map<String, String> requests, @Nullable Map<String, String> limits) {
            this.requests = requests == null ? Map.of() : Map.copyOf(requests);
            this.limits = limits == null ? Map.of() : Map.copyOf(limits);
        }
    }

    /**
     * Reads any value. A definition accepts both 0.5 and 500m only in a field without a type, and a list or
     * an object there must not make all bindings unreadable.
     */
    static final class AsText extends JsonDeserializer<String> {
        @Override
        public String deserialize(JsonParser parser, DeserializationContext context) throws IOException {
            JsonNode value = context.readTree(parser);
            return value.isValueNode() ? value.asText() : value.toString();
        }

        @Override
        public String getNullValue(DeserializationContext context) {
            return "null";
        }
    }
}
