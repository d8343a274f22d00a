package dev.synod.node.registry;

import dev.synod.node.core.StartException;
import dev.synod.node.front.FrontEnd;
import dev.synod.node.front.grpc.GrpcFrontEnd;
import dev.synod.node.front.http.HttpFrontEnd;
import dev.synod.node.front.zookeeper.ZooKeeperFrontEnd;
import dev.synod.node.job.PodJobs;
import dev.synod.node.leader.LeaderSettings;
import dev.synod.node.settings.Settings;
import java.util.List;

/** The protocols that members and agents serve. */
public final class FrontEndRegistry {
    /** All front ends. Their ports open in this order. */
    public static final List<FrontEnd> ALL =
            List.of(new GrpcFrontEnd(), new HttpFrontEnd(), new ZooKeeperFrontEnd());

    private FrontEndRegistry() {}

    /** Checks the settings that depend on each other, including those of the front ends. */
    public static void check(Settings settings) throws StartException {
        settings.checkTogether();
        LeaderSettings.check(settings);
        PodJobs.check(settings);
        for (FrontEnd front : ALL) {
            front.check(settings);
        }
    }
}
