package dev.synod.spec.schema;

import java.math.BigDecimal;
import java.util.Optional;

/** Reads the quantities of Kubernetes as the rules of the schema do. */
public final class Quantities {
    /** A calculation with a million digits takes minutes, and no resource needs more than twenty. */
    public static final int LENGTH_MAX = 64;

    private Quantities() {}

    /** The amount in a text such as 100m or 1.5Gi; empty if the text is not a quantity, or is too long. */
    public static Optional<BigDecimal> amount(String text) {
        return text.length() > LENGTH_MAX ? Optional.empty() : Functions.quantity(text);
    }
}
