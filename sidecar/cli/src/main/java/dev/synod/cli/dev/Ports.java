package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.node.testing.PortBlock;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/**
 * The ports of one process, all on loopback.
 *
 * @param api the port of the native gRPC API
 * @param peers the port for members and agents
 * @param admin the admin port
 * @param probes metrics and probes
 * @param http HTTP and JSON
 */
record Ports(int api, int peers, int admin, int probes, int http) {
    private static final int COUNT = 5;
    private static final int FIRST = 7_400;
    private static final int STEP = 10;
    private static final int MEMBERS_MAX = 71;
    /** Stands for the usual ports of all members. No member listens on it. */
    private static final int CLAIM = 7_409;
    /** One block for each process that this command starts, kept until the command ends. */
    private static final List<PortBlock> RESERVED = new CopyOnWriteArrayList<>();

    /** Ports in the order of {@link #all}. */
    static Ports of(List<Integer> all) {
        return new Ports(all.get(0), all.get(1), all.get(2), all.get(3), all.get(4));
    }

    List<Integer> all() {
        return List.of(api, peers, admin, probes, http);
    }

    /** Arguments of a member or agent that listens on these ports. */
    List<String> arguments() {
        return List.of("--listen-native", loopback(api), "--listen-http", loopback(http),
                "--listen-peers", loopback(peers), "--listen-admin", loopback(admin),
                "--listen-probes", loopback(probes));
    }

    static String loopback(int port) {
        return "127.0.0.1:" + port;
    }

    /**
     * Ports of a member by its place: 7400 to 7404, 7410 to 7414, and so on. If one of them is in use, or
     * another command has claimed them, any free ports.
     */
    static Ports ofMember(int place) {
        int first = FIRST + STEP * place;
        List<Integer> wanted = IntStream.range(first, first + COUNT).boxed().toList();
        boolean isUsable = place < MEMBERS_MAX && wanted.stream().allMatch(PortBlock::isFree);
        return isUsable && claimUsual() ? of(wanted) : any();
    }

    /** Whether these are the usual ports of the first member, and another command has claimed them. */
    boolean areClaimedByAnother() {
        return api == FIRST && !claimUsual();
    }

    /**
     * Claims the usual ports until this command ends; false if another one has them. A member needs seconds
     * until it listens, so two commands that start together would otherwise talk to each other's members.
     */
    private static synchronized boolean claimUsual() {
        if (RESERVED.stream().anyMatch(block -> block.ports().contains(CLAIM))) {
            return true;
        }
        try {
            PortBlock claim = PortBlock.reserveAt(CLAIM, 1);
            if (claim != null) {
                RESERVED.add(claim);
            }
            return claim != null;
        } catch (IOException e) {
            throw unavailable(e);
        }
    }

    /** Ports that no program uses. */
    static Ports any() {
        try {
            PortBlock block = PortBlock.reserve();
            RESERVED.add(block);
            return of(block.ports());
        } catch (IOException e) {
            throw unavailable(e);
        }
    }

    private static CommandException unavailable(IOException e) {
        return new CommandException(ExitStatus.UNAVAILABLE,
                "no free port on 127.0.0.1: " + e.getMessage() + "; stop other programs and try again", e);
    }
}
