/**
 * Replaces the class of ZooKeeper's tests that looks at JMX beans of the server, which members do not have.
 */
@NullMarked
package org.apache.zookeeper.test;

import org.jspecify.annotations.NullMarked;
