package dev.synod.node.front;

import dev.synod.node.probe.ProbeAnswer;
import dev.synod.node.probe.Probes;
import dev.synod.node.settings.Setting;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.netty.channel.ChannelFuture;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** What the front ends want to serve. The process opens the ports after all of them have added their part. */
public final class ServiceRegistry {
    /** A port or socket for applications, whose address is the value of a setting. */
    public sealed interface Port {}

    /** Serves the native API over gRPC, on a port or on a Unix socket. */
    public record GrpcPort(Setting address) implements Port {}

    /** Serves another protocol. {@code listen} is called at least once for each address of the host. */
    public record TcpPort(Setting address, Function<InetSocketAddress, ChannelFuture> listen)
            implements Port {}

    /** The ports for applications. */
    public final List<Port> ports = new ArrayList<>();

    /** Services on the port for peers, which only agents and members may call. */
    public final List<ServerServiceDefinition> forAgents = new ArrayList<>();

    /** Methods of the service for administration that its own class does not implement. */
    public final List<ServerMethodDefinition<?, ?>> forAdministrators = new ArrayList<>();

    private Probes.Routes probeRoutes =
            (method, uri) -> CompletableFuture.completedFuture(ProbeAnswer.text(404, "not found"));

    /** Sets the routes below {@code /v1/} on the port of the probes. */
    public void probeRoutes(Probes.Routes routes) {
        probeRoutes = routes;
    }

    /** The routes below {@code /v1/} on the port of the probes. */
    public Probes.Routes probeRoutes() {
        return probeRoutes;
    }
}
