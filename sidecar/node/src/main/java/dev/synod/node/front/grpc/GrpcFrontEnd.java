package dev.synod.node.front.grpc;

import dev.synod.node.agent.Upstream;
import dev.synod.node.core.ZoneVersion;
import dev.synod.node.front.FrontEnd;
import dev.synod.node.front.FrontEndContext;
import dev.synod.node.front.ServiceRegistry;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.settings.Setting;
import io.micrometer.core.instrument.Gauge;

/** The native API over gRPC, on a port and optionally on a Unix socket. */
public final class GrpcFrontEnd implements FrontEnd {
    @Override
    public void atMember(FrontEndContext sidecar, MemberHost member) {
        sidecar.metrics().ofLoop(() -> ApplicationMetrics.sample(member.loop()), ApplicationMetrics::ofUsage);
        var jobs = new Survey(member, sidecar.loops().next(), new JobSurvey(member)::begin);
        jobs.repeat();
        sidecar.metrics().ofLoop(jobs::sample, JobSurvey::metric);
        var groups = new Survey(member, sidecar.loops().next(), _ -> new GroupSurvey());
        groups.repeat();
        sidecar.metrics().ofLoop(groups::sample, Survey::metrics);
        var stuck = new Survey(member, sidecar.loops().next(), new StuckSurvey(member)::begin);
        stuck.repeat();
        sidecar.metrics().ofLoop(stuck::sample, Survey::metrics);
        offer(sidecar);
    }

    @Override
    public void atAgent(FrontEndContext sidecar, Upstream members) {
        offer(sidecar);
    }

    private static void offer(FrontEndContext sidecar) {
        sidecar.metrics().ofLoop(sidecar.api().common().refused()::counts, ApplicationMetrics::ofRefusals);
        Gauge.builder("synod.zone.data", () -> 1).tag("version", ZoneVersion.read())
                .description("1 for the version of the time zones that schedules of jobs use")
                .register(sidecar.metrics().registry());
        sidecar.served().ports.add(new ServiceRegistry.GrpcPort(Setting.LISTEN_NATIVE));
        if (sidecar.settings().path(Setting.NATIVE_SOCKET) != null) {
            sidecar.served().ports.add(new ServiceRegistry.GrpcPort(Setting.NATIVE_SOCKET));
        }
    }
}
