/**
 * Replaces the class of {@code curator-test} that runs a ZooKeeper server. All other classes of this package
 * are those of Curator.
 */
@NullMarked
package org.apache.curator.test;

import org.jspecify.annotations.NullMarked;
