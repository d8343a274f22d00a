/**
 * Members inside the JVM of another program: the test kit, the local mode, and the tests of Synod.
 *
 * <p>In: settings and a folder. Out: a running member on free ports of loopback. The sidecar itself does not
 * use this package.
 */
@NullMarked
package dev.synod.node.testing;

import org.jspecify.annotations.NullMarked;
