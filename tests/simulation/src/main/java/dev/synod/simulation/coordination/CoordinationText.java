package dev.synod.simulation.coordination;

/** Texts for the requests of applications. */
public final class CoordinationText {
    private CoordinationText() {}

    /** The text of a request. */
    public static String of(byte[] request) {
        return Ask.decode(request).toString();
    }
}
