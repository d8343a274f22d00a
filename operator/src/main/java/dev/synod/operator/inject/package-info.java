/**
 * The webhook that gives an agent to each pod with the label {@code synod.dev/inject}. Every pod of the
 * operator serves it, whether it is active or not.
 *
 * <p>In: admission reviews over HTTPS, bindings and clusters. Out: patches, refusals and warnings. It may use
 * the JDK's HTTP server and the API server, where it changes only the authorities in its own configuration.
 */
@NullMarked
package dev.synod.operator.inject;

import org.jspecify.annotations.NullMarked;
