package dev.synod.operator.tls;

/**
 * The authority of a cluster, and the stage of its replacement.
 *
 * @param issuing the newest authority
 * @param stage the stage of the replacement
 * @param previous PEM of other trusted authorities; empty if there are none
 * @param previousKey PEM of the previous authority's key while it still renews certificates; otherwise empty,
 *     also if the key is lost
 * @param hurried whether a person waits for the replacement
 * @param request the last request of a person for which a replacement was started; empty if there was none
 */
public record Authorities(
        KeyMaterial issuing, Stage stage, String previous, String previousKey, boolean hurried,
        String request) {
    /** The stages of a replacement. */
    public enum Stage {
        /** There is one authority, and all holders trust it. */
        STEADY,
        /** All holders get both authorities to trust. No holder uses a certificate of the new one yet. */
        TRUSTING,
        /** All holders get certificates of the new authority. Both are still trusted. */
        ISSUED
    }

    /** The authorities that holders must trust now. */
    String bundle() {
        return issuing.certificate() + previous;
    }
}
