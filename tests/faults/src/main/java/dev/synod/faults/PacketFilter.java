package dev.synod.faults;

import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SidecarProcess.Port;
import java.io.IOException;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Drops packets with nft. It drops them when they arrive, so that the sender notices nothing. Not
 * thread-safe.
 */
final class PacketFilter {
    private static final Pattern PACKETS = Pattern.compile("packets (\\d+)");

    private final List<String> active = new ArrayList<>();

    /** Refuses to work outside the namespaces that {@code tests/faults/run} creates. */
    PacketFilter() throws IOException, InterruptedException {
        if (ProcessHandle.current().pid() != 1 || NetworkInterface.networkInterfaces()
                .anyMatch(
                        each -> !each.getName().equals("lo") && each.inetAddresses().findAny().isPresent())) {
            throw new IllegalStateException(
                    "changing the packet filter needs separate namespaces; use tests/faults/run");
        }
        nft("""
                add table ip faults
                add counter ip faults dropped
                add chain ip faults input { type filter hook input priority 0; }
                """);
    }

    /** Matches the packets from one sidecar to another, on the connections of both. */
    static List<String> between(SidecarProcess from, SidecarProcess to) {
        return List.of("ip daddr %s tcp dport %s".formatted(from.dialled(), to.port(Port.PEERS)),
                "ip saddr %s tcp sport %s".formatted(to.dialled(), from.port(Port.PEERS)));
    }

    /** Matches the packets from applications to a sidecar ({@code dport}), or back ({@code sport}). */
    static String ofApplications(SidecarProcess sidecar, String direction) {
        return "tcp %s { %s, %s, %s }".formatted(direction, sidecar.port(Port.NATIVE),
                sidecar.port(Port.HTTP), sidecar.port(Port.ZOOKEEPER));
    }

    void drop(List<String> matches) throws IOException, InterruptedException {
        active.addAll(matches);
        apply();
    }

    /** Undoes one {@link #drop}. Another fault may still drop the same packets. */
    void pass(List<String> matches) throws IOException, InterruptedException {
        matches.forEach(active::remove);
        apply();
    }

    private void apply() throws IOException, InterruptedException {
        StringBuilder script = new StringBuilder("flush chain ip faults input\n");
        active.forEach(match -> script
                .append("add rule ip faults input %s counter name dropped drop\n".formatted(match)));
        nft(script.toString());
    }

    /** The number of packets that were dropped so far. */
    long dropped() throws IOException, InterruptedException {
        Matcher packets = PACKETS.matcher(nft("list counter ip faults dropped\n"));
        return packets.find() ? Long.parseLong(packets.group(1)) : 0;
    }

    private static String nft(String script) throws IOException, InterruptedException {
        return Programs.run(script, "nft", "-f", "-");
    }
}
