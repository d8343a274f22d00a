package dev.synod.spec.schema;

import java.math.BigDecimal;
import java.util.Optional;

/** Reads the quantities of Kubernetes as the rules of the schema do. */
public final class Quantities {
    private Quantities() {}

    /** The amount in a text such as 100m or 1.5Gi; empty if the text is not a quantity. */
    public static Optional<BigDecimal> amount(String text) {
        return Functions.quantity(text);
    }
}
