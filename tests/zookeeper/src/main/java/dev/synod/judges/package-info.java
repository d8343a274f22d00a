/**
 * The command {@code tests/zookeeper/run}: runs the published tests of Curator and ZooKeeper against members.
 *
 * <p>In: test classes in jars, and the file {@code differences}. Out: a line for each class, and the total.
 * The tests run unchanged. Only the classes that start a ZooKeeper server are replaced.
 */
@NullMarked
package dev.synod.judges;

import org.jspecify.annotations.NullMarked;
