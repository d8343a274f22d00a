package dev.synod.bench;

import java.util.Arrays;
import java.util.List;

/** The layers through which a call passes in a sidecar. */
enum Layer {
    NETTY("Netty and TLS", "io/netty/channel/SingleThreadIoEventLoop.runIo(", "io/netty/"),
    GRPC("gRPC and protobuf", "", "io/grpc/", "io/perfmark/", "com/google/", "dev/synod/coordination/"),
    NODE("node", "", "dev/synod/node/"),
    AGENT("agent", "dev/synod/agent/AgentCore.step(", "dev/synod/agent/"),
    MEMBER("member", "dev/synod/member/Member.step(", "dev/synod/member/"),
    PAXOS("paxos", "dev/synod/paxos/Replica.step(", "dev/synod/paxos/"),
    STATE("state", "", "dev/synod/state/"),
    STORAGE("storage", "dev/synod/storage/Volume.sync(", "dev/synod/storage/"),
    OTHER("bytes and the rest of Synod", "", "dev/synod/"),
    METRICS("metrics", "", "io/micrometer/", "io/prometheus/"),
    JDK("JDK and the rest", "", "");

    final String title;
    /** The method that runs once in each step; empty if the layer has no steps. */
    private final String step;
    @SuppressWarnings("ImmutableEnumChecker") // List.of
    private final List<String> packages;

    Layer(String title, String step, String... packages) {
        this.title = title;
        this.step = step;
        this.packages = List.of(packages);
    }

    /** @param method such as {@code java/util/ArrayList.size()I} */
    static Layer ofMethod(String method) {
        return Arrays.stream(values()).filter(layer -> layer.packages.stream().anyMatch(method::startsWith))
                .findFirst().orElseThrow();
    }

    /** Locks between threads and clocks count for the JDK. */
    static Layer ofSystemCall(String name) {
        if (name.matches("pwrite64|pread64|fdatasync|fsync")) {
            return STORAGE;
        }
        return name.matches("epoll_.*|readv?|writev?|recv.*|send.*|timerfd_settime") ? NETTY : JDK;
    }

    boolean isStep(String method) {
        return !step.isEmpty() && method.startsWith(step);
    }
}
