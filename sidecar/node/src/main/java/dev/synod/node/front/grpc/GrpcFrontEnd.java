package dev.synod.node.front.grpc;

import com.google.protobuf.UnsafeByteOperations;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.GetMetricsRequest;
import dev.synod.admin.v1.GetMetricsResponse;
import dev.synod.node.agent.Upstream;
import dev.synod.node.core.ZoneVersion;
import dev.synod.node.front.FrontEnd;
import dev.synod.node.front.FrontEndContext;
import dev.synod.node.front.ServiceRegistry;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.probe.Metrics;
import dev.synod.node.rpc.Uncaught;
import dev.synod.node.settings.Setting;
import io.grpc.ServerMethodDefinition;
import io.grpc.stub.ServerCalls;
import io.micrometer.core.instrument.Gauge;
import java.util.List;
import java.util.concurrent.Executor;

/** The native API over gRPC, on a port and optionally on a Unix socket. */
public final class GrpcFrontEnd implements FrontEnd {
    @Override
    public void atMember(FrontEndContext sidecar, MemberHost member) {
        Metrics metrics = sidecar.metrics();
        var teams = new TeamLabel(sidecar.api().common().access()::teams);
        metrics.withNames(() -> ApplicationMetrics.sample(member.loop()), ApplicationMetrics::ofUsage);
        metrics.withNames(sidecar.api().common().refused()::counts, ApplicationMetrics::ofRefusals);
        var troubles = new TroubleService(member, sidecar.api().common().access());
        sidecar.api().common().observeCalls(troubles.refusals());
        var jobs = new Survey(member, sidecar.loops().next(),
                troubles.following(new JobSurvey(member, teams)::begin));
        jobs.repeat();
        metrics.withNames(jobs::sample, JobSurvey::metric);
        var groups = new Survey(member, sidecar.loops().next(),
                troubles.following((_, findings) -> new GroupSurvey(teams, findings)));
        groups.repeat();
        metrics.withNames(groups::sample,
                all -> Survey.metrics(all.stream().filter(GroupSurvey::hasNames).toList()));
        metrics.ofLoop(groups::sample,
                all -> Survey.metrics(all.stream().filter(it -> !GroupSurvey.hasNames(it)).toList()));
        var stuck = new Survey(member, sidecar.loops().next(),
                troubles.following(new StuckSurvey(member, teams)::begin));
        stuck.repeat();
        metrics.withNames(stuck::sample, Survey::metrics);
        sidecar.served().forAdministrators.add(getMetrics(metrics, sidecar.loops().next()));
        sidecar.served().forAdministrators.add(troubles.method(List.of(jobs, groups, stuck)));
        offer(sidecar);
    }

    private static ServerMethodDefinition<GetMetricsRequest, GetMetricsResponse> getMetrics(Metrics metrics,
            Executor loop) {
        return ServerMethodDefinition.create(AdminServiceGrpc.getGetMetricsMethod(),
                ServerCalls.asyncUnaryCall((_, responses) -> Uncaught.then(metrics.scrapeNames(),
                        text -> loop.execute(() -> {
                            responses.onNext(GetMetricsResponse.newBuilder()
                                    .setText(UnsafeByteOperations.unsafeWrap(text)).build());
                            responses.onCompleted();
                        }))));
    }

    @Override
    public void atAgent(FrontEndContext sidecar, Upstream members) {
        sidecar.metrics().ofLoop(sidecar.api().common().refused()::counts,
                ApplicationMetrics::ofRefusalsByCode);
        offer(sidecar);
    }

    private static void offer(FrontEndContext sidecar) {
        Gauge.builder("synod.zone.data", () -> 1).tag("version", ZoneVersion.read())
                .description("1 for the version of the time zones that schedules of jobs use")
                .register(sidecar.metrics().registry());
        sidecar.served().ports.add(new ServiceRegistry.GrpcPort(Setting.LISTEN_NATIVE));
        if (sidecar.settings().path(Setting.NATIVE_SOCKET) != null) {
            sidecar.served().ports.add(new ServiceRegistry.GrpcPort(Setting.NATIVE_SOCKET));
        }
    }
}
