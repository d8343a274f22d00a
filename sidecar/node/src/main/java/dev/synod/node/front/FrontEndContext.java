package dev.synod.node.front;

import dev.synod.node.probe.Metrics;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.settings.Settings;
import io.netty.channel.EventLoopGroup;

/**
 * What members and agents give to a front end while they start.
 *
 * @param settings the settings of the process
 * @param api the services of the native API, with their access rules and limits
 * @param loops the group with the one event loop on which all requests run
 * @param metrics the metrics of the process
 * @param served collects what the front end wants to serve
 */
public record FrontEndContext(Settings settings, ServedApi api, EventLoopGroup loops, Metrics metrics,
        ServiceRegistry served) {}
