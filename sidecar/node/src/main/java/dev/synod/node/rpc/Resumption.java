package dev.synod.node.rpc;

import io.grpc.Metadata;

/**
 * The header with which a client states that it repeats its watches, campaigns and waits without a limit,
 * without an error for its application. An agent may end such calls to move to a better member.
 */
public final class Resumption {
    /** The name of the header in gRPC and HTTP. Its value is {@code true}. */
    public static final String HEADER = "synod-resumes";

    private static final Metadata.Key<String> KEY = Metadata.Key.of(HEADER, Metadata.ASCII_STRING_MARSHALLER);

    private Resumption() {}

    /** Adds the header, and returns {@code headers}. */
    public static Metadata state(Metadata headers) {
        headers.put(KEY, "true");
        return headers;
    }

    /** Whether a call has the header. */
    public static boolean isStated(Metadata headers) {
        return Boolean.parseBoolean(headers.get(KEY));
    }
}
