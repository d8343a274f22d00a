package dev.synod.node.front.http;

import dev.synod.node.agent.Upstream;
import dev.synod.node.front.FrontEnd;
import dev.synod.node.front.FrontEndContext;
import dev.synod.node.front.ServiceRegistry;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.probe.ProbeAnswer;
import dev.synod.node.settings.Setting;

/** The HTTP API. It calls the services of the native API within the process. */
public final class HttpFrontEnd implements FrontEnd {
    @Override
    public void atMember(FrontEndContext sidecar, MemberHost member) {
        offer(sidecar);
    }

    @Override
    public void atAgent(FrontEndContext sidecar, Upstream members) {
        offer(sidecar);
    }

    private static void offer(FrontEndContext sidecar) {
        HttpApi api = new HttpApi(sidecar.api());
        sidecar.served().ports
                .add(new ServiceRegistry.TcpPort(Setting.LISTEN_HTTP,
                        address -> api.listen(address, sidecar.loops())));
        sidecar.served().probeRoutes((method, uri) -> api.probe(method, uri)
                .thenApply(
                        reply -> new ProbeAnswer(reply.status(), "application/json", reply.json().array())));
    }
}
