package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The member's container.
 *
 * @param stateSize a quantity of bytes: the maximum size of the replicated state
 * @param resources requests and limits
 * @param ports on which it listens
 * @param namespace the Synod namespace for the application's containers
 * @param agentNamespace the Synod namespace behind agents; null to keep the one in use
 * @param logLevel null for the default of the members
 * @param logFormat null for the default of the members
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = "isQuantity(self.stateSize) && quantity(self.stateSize).compareTo(quantity('"
                + Sidecar.STATE_SIZE_MIN + "')) >= 0 && quantity(self.stateSize).compareTo(quantity('"
                + Sidecar.STATE_SIZE_MAX + "')) <= 0",
        fieldPath = ".stateSize", reason = "FieldValueInvalid",
        message = "spec.sidecar.stateSize must be " + Sidecar.STATE_SIZE_MIN + " to " + Sidecar.STATE_SIZE_MAX
                + ", such as 64Mi",
        messageExpression = "'given: ' + self.stateSize")
public record Sidecar(
        @JsonPropertyDescription("""
                Maximum size of the replicated state, 16Mi to 1024Mi. It determines the heap of the members \
                and the memory of their containers. A change restarts the pods one by one. If more than the \
                new size is in use, the state stops growing, and the members keep their memory until less is \
                in use.""") @Size(min = 1,
                max = 20) @Default(Sidecar.STATE_SIZE_MIN) String stateSize,
        @JsonPropertyDescription("""
                Resources of the sidecar's container. Do not set a CPU limit: a throttled leader may miss \
                its heartbeats and lose its leadership.""") @Default("{}") Resources resources,
        @JsonPropertyDescription("""
                Ports of the sidecar. Except for zookeeper, they cannot be changed, because members connect \
                to each other with them.""") @Default("{}") Ports ports,
        @JsonPropertyDescription("""
                Synod namespace of the application's containers, a prefix of all their names. They get it as \
                SYNOD_NAMESPACE. In a new cluster, it is also that of applications behind \
                agents.""") @Pattern("^[A-Za-z0-9._-]+$") @Size(min = 1,
                max = 63) @Default("default") String namespace,
        @JsonPropertyDescription("""
                Synod namespace of applications behind agents, and of synodctl in the sidecar's container. \
                If not set, they keep the one in status.agentNamespace. A pod gets a change when it is \
                recreated, so stop these applications first.""") @Pattern("^[A-Za-z0-9._-]+$") @Size(
                min = 1,
                max = 63) @Nullable String agentNamespace,
        @JsonPropertyDescription("""
                Lowest level that members log; info if not set. With error, there is no audit log. A change \
                restarts the pods one by one.""") @Nullable LogLevel logLevel,
        @JsonPropertyDescription("""
                Format of the members' log; logfmt if not set. A change restarts the pods one by \
                one.""") @Nullable LogFormat logFormat) {
    /** The smallest size of a state, and the default. */
    public static final String STATE_SIZE_MIN = "16Mi";
    /** The largest size of a state. */
    public static final String STATE_SIZE_MAX = "1024Mi";

    /** The defaults for a spec without this part. */
    public static final Sidecar DEFAULT = new Sidecar(null, null, null, null, null, null, null);

    public Sidecar(@Nullable String stateSize, @Nullable Resources resources, @Nullable Ports ports,
            @Nullable String namespace, @Nullable String agentNamespace, @Nullable LogLevel logLevel,
            @Nullable LogFormat logFormat) {
        this.stateSize = stateSize == null ? STATE_SIZE_MIN : stateSize;
        this.resources = resources == null ? new Resources(null, null) : resources;
        this.ports = ports == null ? Ports.DEFAULT : ports;
        this.namespace = namespace == null ? "default" : namespace;
        this.agentNamespace = agentNamespace;
        this.logLevel = logLevel;
        this.logFormat = logFormat;
    }

    /** The lowest level that is logged. The names are those in the API and in the sidecar's settings. */
    public enum LogLevel {
        /** Only errors. */
        error,
        /** Also warnings. */
        warn,
        /** Also changes in normal operation. */
        info,
        /** Everything. */
        debug
    }

    /** The format of the log. The names are those in the API and in the sidecar's settings. */
    public enum LogFormat {
        /** Pairs of a key and a value. */
        logfmt,
        /** One JSON object in each line. */
        json
    }

    /**
     * Resource requests and limits of the container.
     *
     * @param requests quantities by resource
     * @param limits quantities by resource
     */
    @ValidationRule(
            value = """
                    !has(self.limits.memory) || !isAmount(self.limits.memory) \
                    || amount(self.limits.memory).compareTo(quantity('64Mi')) >= 0""",
            fieldPath = ".limits", reason = "FieldValueInvalid",
            message = """
                    spec.sidecar.resources.limits.memory must be at least 64Mi, which a member needs to \
                    run""",
            messageExpression = "'given: ' + shown(self.limits.memory)")
    @ValidationRule(
            value = """
                    !has(self.requests.memory) || !has(self.limits.memory) \
                    || !isAmount(self.requests.memory) || !isAmount(self.limits.memory) \
                    || amount(self.requests.memory).compareTo(amount(self.limits.memory)) <= 0""",
            fieldPath = ".requests", reason = "FieldValueInvalid",
            message = """
                    spec.sidecar.resources.requests.memory must not be above \
                    spec.sidecar.resources.limits.memory. By default, the request is 128Mi and the limit is \
                    256Mi, so set both""",
            messageExpression = """
                    'given: ' + shown(self.requests.memory) + ' with a limit of ' + \
                    shown(self.limits.memory)""")
    public record Resources(
            @JsonPropertyDescription("""
                    Resource requests of the container. The default for memory, 128Mi, grows with \
                    stateSize.""") @Size(
                    max = 16) @Default("""
                            {"cpu": "100m", "memory": "128Mi"}""") Map<String, String> requests,
            @JsonPropertyDescription("""
                    Resource limits of the container. The default for memory, 256Mi, is raised to what \
                    stateSize needs and an eighth more. Any other memory limit must be large enough for \
                    stateSize.""") @Size(
                    max = 16) @Default("{\"memory\": \"256Mi\"}") Map<String, String> limits) {
        /** Format of an amount, as a regular expression that the CRD contains too. */
        public static final String QUANTITY =
                "^[+]?([0-9]+([.][0-9]*)?|[.][0-9]+)([numkMGTPE]|[KMGTPE]i|[eE][-+]?[0-9]{1,2})?$";
        /** The default memory request, for a state of the smallest size. */
        public static final String MEMORY_REQUEST = "128Mi";
        /** The default memory limit, for a state of the smallest size. */
        public static final String MEMORY_LIMIT = "256Mi";

        public Resources(@Nullable Map<String, String> requests, @Nullable Map<String, String> limits) {
            this.requests =
                    requests == null ? Map.of("cpu", "100m", "memory", MEMORY_REQUEST) : Map.copyOf(requests);
            this.limits = limits == null ? Map.of("memory", MEMORY_LIMIT) : Map.copyOf(limits);
        }

        /** Returns the entries in a fixed order. */
        @Override
        public Map<String, String> requests() {
            return new TreeMap<>(requests);
        }

        /** Returns the entries in a fixed order. */
        @Override
        public Map<String, String> limits() {
            return new TreeMap<>(limits);
        }
    }

    /**
     * The ports of the sidecar.
     *
     * @param api native gRPC, on loopback
     * @param http HTTP and JSON, on loopback
     * @param peers the port for members and agents
     * @param admin the port for the operator
     * @param probes the port for metrics and health
     * @param zookeeper ZooKeeper's protocol, on loopback; null if the sidecar does not serve it
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @ValidationRule(
            value = """
                    [self.api, self.http, self.peers, self.admin, self.probes]\
                    .all(p, [self.api, self.http, self.peers, self.admin, self.probes]\
                    .filter(q, q == p).size() == 1)""",
            reason = "FieldValueInvalid",
            message = "spec.sidecar.ports must be five different ports, each 1024 to 65535",
            messageExpression = """
                    'given: api ' + port(self.api) + ', http ' + port(self.http) + ', peers ' + \
                    port(self.peers) + ', admin ' + port(self.admin) + ', probes ' + port(self.probes)""")
    @ValidationRule(
            value = """
                    !has(self.zookeeper) \
                    || !(self.zookeeper in [self.api, self.http, self.peers, self.admin, self.probes])""",
            fieldPath = ".zookeeper", reason = "FieldValueInvalid",
            message = """
                    spec.sidecar.ports.zookeeper must be another port than the other ports of the sidecar, \
                    such as 2181""",
            messageExpression = "'given: ' + port(self.zookeeper)")
    public record Ports(
            @JsonPropertyDescription("""
                    Port of the native gRPC API for the containers of the pod, on \
                    loopback.""") @Min(1024) @Max(65535) @Default(Ports.API) @ValidationRule(
                    value = "self == oldSelf", reason = "FieldValueInvalid",
                    message = "spec.sidecar.ports.api" + STAYS,
                    messageExpression = WAS_AND_IS) Integer api,
            @JsonPropertyDescription("""
                    Port of the HTTP/JSON API for the containers of the pod, on \
                    loopback.""") @Min(1024) @Max(65535) @Default(Ports.HTTP) @ValidationRule(
                    value = "self == oldSelf", reason = "FieldValueInvalid",
                    message = "spec.sidecar.ports.http" + STAYS,
                    messageExpression = WAS_AND_IS) Integer http,
            @JsonPropertyDescription("""
                    Port for members \
                    and agents.""") @Min(1024) @Max(65535) @Default(Ports.PEERS) @ValidationRule(
                    value = "self == oldSelf", reason = "FieldValueInvalid",
                    message = "spec.sidecar.ports.peers" + STAYS,
                    messageExpression = WAS_AND_IS) Integer peers,
            @JsonPropertyDescription("""
                    Port for the operator \
                    and for administration.""") @Min(1024) @Max(65535) @Default(Ports.ADMIN) @ValidationRule(
                    value = "self == oldSelf", reason = "FieldValueInvalid",
                    message = "spec.sidecar.ports.admin" + STAYS,
                    messageExpression = WAS_AND_IS) Integer admin,
            @JsonPropertyDescription("""
                    Port for metrics \
                    and probes.""") @Min(1024) @Max(65535) @Default(Ports.PROBES) @ValidationRule(
                    value = "self == oldSelf", reason = "FieldValueInvalid",
                    message = "spec.sidecar.ports.probes" + STAYS,
                    messageExpression = WAS_AND_IS) Integer probes,
            @JsonPropertyDescription("""
                    Port of ZooKeeper's protocol for the containers of the pod, on loopback, such as 2181. \
                    They get the address as SYNOD_ZOOKEEPER. If not set, members do not serve the protocol. \
                    A change restarts the pods one by \
                    one.""") @Min(1024) @Max(65535) @Nullable Integer zookeeper) {
        private static final String API = "7400";
        private static final String PEERS = "7401";
        private static final String ADMIN = "7402";
        private static final String PROBES = "7403";
        private static final String HTTP = "7404";

        private static final String STAYS =
                " must stay as it was when the cluster was created: members connect through these ports";
        private static final String WAS_AND_IS = "'was: ' + port(oldSelf) + ', given: ' + port(self)";

        /** The defaults for a spec without this part. */
        public static final Ports DEFAULT = new Ports(null, null, null, null, null, null);

        public Ports(@Nullable Integer api, @Nullable Integer http, @Nullable Integer peers,
                @Nullable Integer admin, @Nullable Integer probes, @Nullable Integer zookeeper) {
            this.api = api == null ? Integer.valueOf(API) : api;
            this.http = http == null ? Integer.valueOf(HTTP) : http;
            this.peers = peers == null ? Integer.valueOf(PEERS) : peers;
            this.admin = admin == null ? Integer.valueOf(ADMIN) : admin;
            this.probes = probes == null ? Integer.valueOf(PROBES) : probes;
            this.zookeeper = zookeeper;
        }
    }
}
