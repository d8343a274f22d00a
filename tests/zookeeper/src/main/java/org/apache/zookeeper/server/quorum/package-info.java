/** Replaces the program of ZooKeeper's server, which kazoo's tests start. */
@NullMarked
package org.apache.zookeeper.server.quorum;

import org.jspecify.annotations.NullMarked;
