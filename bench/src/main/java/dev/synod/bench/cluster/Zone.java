package dev.synod.bench.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Puts an agent into the zone of a member. Agents also learn addresses from members, so a member must have
 * the same address for all. Instead, the kernel recognizes the user of the agent, and bypasses the delay.
 */
final class Zone {
    private Zone() {}

    /**
     * Also delays connections to the near end of the link. A member sees that address as its own and
     * announces it, so its peers would reach it without a delay.
     */
    static void separate() {
        run("nft", """
                add table ip zones; add chain ip zones far { type nat hook output priority 1; }; \
                add rule ip zones far ip daddr %s dnat to %s"""
                .formatted(Network.NEAR_END, Network.DISTANT.dialled));
    }

    /** Returns the words before a command whose connections to this port of a member have no delay. */
    static List<String> enter(int port) {
        int user = OwnUser.next();
        run("nft", """
                add table ip zones; add chain ip zones near { type nat hook output priority 0; }; \
                add rule ip zones near meta skuid %s tcp dport %s redirect""".formatted(user, port));
        return OwnUser.command(user, List.of());
    }

    /** The port of the member to which an open connection of this agent has sent most; 0 without one. */
    static int busiestPort(ProcessHandle agent) {
        return Pattern.compile(":(\\d+) +users:.*pid=" + agent.pid() + ",.* bytes_sent:(\\d+)")
                .matcher(run("ss", "-HOtnpi", "dst", Network.DISTANT.dialled, "or", "dst", Network.NEAR_END))
                .results()
                .max(Comparator.comparingLong(connection -> Long.parseLong(connection.group(2))))
                .map(connection -> Integer.parseInt(connection.group(1))).orElse(0);
    }

    private static String run(String... command) {
        try {
            Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new IOException(command[0] + " failed: " + said);
            }
            return said;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
