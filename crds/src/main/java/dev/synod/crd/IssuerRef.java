package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import org.jspecify.annotations.Nullable;

/**
 * Reference to an issuer of cert-manager, with the same fields as in cert-manager's own resources.
 *
 * @param name the name of the issuer
 * @param kind the kind of the issuer
 * @param group API group of that kind
 */
public record IssuerRef(
        @JsonPropertyDescription("Name of the issuer.") @Required @Size(min = 1, max = 253) String name,
        @JsonPropertyDescription("""
                Kind of the issuer: Issuer, in the namespace of this cluster, ClusterIssuer, or the kind of \
                an external issuer.""") @Size(min = 1,
                max = 63) @Default("Issuer") String kind,
        @JsonPropertyDescription("API group of the issuer.") @Size(min = 1,
                max = 253) @Default("cert-manager.io") String group) {
    public IssuerRef(@Nullable String name, @Nullable String kind, @Nullable String group) {
        this.name = name == null ? "" : name;
        this.kind = kind == null ? "Issuer" : kind;
        this.group = group == null ? "cert-manager.io" : group;
    }
}
