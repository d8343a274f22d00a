/**
 * A Java agent that counts how often each method of a sidecar runs, and what it allocates. In: the classes of
 * the sidecar. Out: the counts, over loopback. May touch: only the JDK, because it is on the boot class path.
 */
@NullMarked
package dev.synod.bench.counting;

import org.jspecify.annotations.NullMarked;
