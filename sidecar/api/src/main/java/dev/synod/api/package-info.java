/**
 * The code that the sidecar and its Java client share: how text files are read, how sockets are set up, and
 * how long a session is guaranteed. It may use {@code java.base} and the messages of the API.
 */
@NullMarked
package dev.synod.api;

import org.jspecify.annotations.NullMarked;
