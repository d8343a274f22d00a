package dev.synod.operator.plan;

/** Converts bytes to whole mebibytes, rounded up, as a spec has them. */
public final class Mebibytes {
    private static final int SHIFT = 20;

    private Mebibytes() {}

    /** Number of mebibytes. */
    public static long of(long bytes) {
        return (bytes + (1 << SHIFT) - 1) >> SHIFT;
    }

    /** The bytes, rounded up to whole mebibytes. */
    public static long roundedUp(long bytes) {
        return of(bytes) << SHIFT;
    }

    /** Formats the size as a quantity, such as 64Mi. */
    public static String text(long bytes) {
        return of(bytes) + "Mi";
    }
}
