package dev.synod.crd;

import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Categories;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;
import java.io.Serial;

/** The request of a namespace to use a cluster, which may be in another namespace. */
@Group(CoordinationCluster.GROUP)
@Version(CoordinationCluster.VERSION)
@ShortNames("cb")
@Categories("synod")
@ValidationRule(
        value = "size(self.metadata.name) <= " + CoordinationCluster.NAME_MAX
                + " && self.metadata.name.matches('" + Agents.LABEL + "')",
        message = """
                metadata.name must be 1 to 40 of a-z, 0-9 and '-', with a letter or digit at both ends: pods \
                name the binding in a label""",
        messageExpression = "'given: ' + self.metadata.name",
        reason = "FieldValueInvalid")
public final class CoordinationBinding
        extends
            CustomResource<CoordinationBindingSpec, CoordinationBindingStatus>
        implements
            Namespaced {
    @Serial private static final long serialVersionUID = 1L;

    /** Creates an empty object, as Jackson requires. */
    public CoordinationBinding() {}

    /** The name of the Secret and of the ConfigMap that agents of a binding read. */
    public static String objectName(String binding) {
        return binding + "-binding";
    }

    @Override
    protected CoordinationBindingSpec initSpec() {
        return new CoordinationBindingSpec(null, null);
    }
}
