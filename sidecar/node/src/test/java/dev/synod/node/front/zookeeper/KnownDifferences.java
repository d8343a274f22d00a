package dev.synod.node.front.zookeeper;

import dev.synod.node.front.zookeeper.RandomRequests.Request;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.ReconfigRequest;

/** The requests that members answer differently from ZooKeeper on purpose, each with the reason. */
final class KnownDifferences {
    private KnownDifferences() {}

    static boolean contain(Request request) {
        return switch (request.body()) {
            // ZooKeeper counts the root as a node below the empty path, which also names the root.
            case GetAllChildrenNumberRequest r -> r.getPath().isEmpty();
            // Kazoo does not know the error code of ZooKeeper.
            case ReconfigRequest r -> true;
            case null, default -> false;
        };
    }
}
