/**
 * The code that the sidecar and its Java client share: how text files are read, how sockets are set up, how
 * long a session is guaranteed, the calls of a claim, and the wait for an agent that starts. It may use
 * {@code java.base}, gRPC, the messages of the API, and {@code dev.synod.claim}.
 */
@NullMarked
package dev.synod.api;

import org.jspecify.annotations.NullMarked;
