/**
 * The jobs of an unchanged application: the agent holds them, and their work is a request to its own pod.
 *
 * <p>In: the setting {@code --jobs}, local streams {@code Hold}, and the hooks of a pod that stops. Out: HTTP
 * requests over loopback.
 *
 * <p>It is an ordinary client of {@code Hold}, so {@code dev.synod.job} makes the decisions. It runs on the
 * event loop, except for the threads that answer the hooks.
 */
@NullMarked
package dev.synod.node.job;

import org.jspecify.annotations.NullMarked;
