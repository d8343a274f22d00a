package dev.synod.floods;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.launcher.Await;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.SidecarProcess;
import dev.synod.node.core.StartException;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Shows how evenly many agents spread over the members after a rollout. */
final class ManyAgents {
    /** Agents that start at the same time. */
    private static final int STARTING_MAX = 64;
    private static final int SHARES_SECONDS = 30;
    private static final int SHARE_PERCENT_MAX = 40;
    private static final Pattern SESSIONS = Pattern.compile("\"sessions\":(\\d+)");
    private static final Duration LOOK = Duration.ofMillis(20);

    private final Members members;
    private final List<SimulatedAgent> agents = new ArrayList<>();
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(
            Runtime.getRuntime().availableProcessors(), new DefaultThreadFactory("agents", true),
            NioIoHandler.newFactory());

    ManyAgents(Members members) {
        this.members = members;
    }

    /** Starts the members and the agents. */
    void start(int count, Certificate certificate) throws IOException, InterruptedException, StartException {
        members.prepare();
        while (agents.size() < count) {
            await("agents to hold a lock", STARTING_MAX - 1, agent -> agent.held().isDone());
            agents.add(
                    new SimulatedAgent(members.flooded(), certificate, loops.next(),
                            "lock-" + agents.size()));
        }
        await("agents to hold a lock", 0, agent -> agent.held().isDone());
    }

    /**
     * Restarts each member, the leader last, and prints how the agents spread in the time after that. Returns
     * whether they are spread evenly at its end, no session was lost, and no member ended.
     */
    boolean rollOut(int seconds) throws Exception {
        printShares("before the rollout");
        SidecarProcess leader = members.leader();
        for (SidecarProcess member : members.flooded().stream()
                .sorted(Comparator.comparing(leader::equals)).toList()) {
            member.end();
            members.start(members.flooded().indexOf(member));
            member.awaitReady();
            long ready = System.nanoTime();
            await("all sessions to be renewed", 0, agent -> agent.isRenewedAfter(ready));
        }
        double most = printShares("after the rollout");
        for (int passed = 0; passed < seconds;) {
            int step = Math.min(SHARES_SECONDS, seconds - passed);
            Calls.hold(step);
            passed += step;
            most = printShares(passed + " s later");
        }
        System.out.printf(Locale.ROOT, "the largest share is %.1f %%; allowed: %d %%%n", most,
                SHARE_PERCENT_MAX);
        return report() && most <= SHARE_PERCENT_MAX;
    }

    /** Prints the share of the agents whose session is at each member, and returns the largest in percent. */
    private double printShares(String when) throws IOException {
        List<Double> shares = new ArrayList<>();
        for (SidecarProcess member : members.flooded()) {
            shares.add(100.0 * sessionsAt(member) / agents.size());
        }
        System.out.printf("%s, the members have %s of the agents%n", when, String.join(", ",
                shares.stream().map(share -> String.format(Locale.ROOT, "%.1f %%", share)).toList()));
        return Collections.max(shares);
    }

    private static int sessionsAt(SidecarProcess member) throws IOException {
        URI status = URI.create("http://" + member.address(SidecarProcess.Port.HTTP) + "/v1/status");
        try (InputStream answer = status.toURL().openStream()) {
            return Integer.parseInt(SESSIONS.matcher(new String(answer.readAllBytes(), UTF_8)).results()
                    .findFirst().orElseThrow().group(1));
        }
    }

    /** Waits until all agents but {@code missingMax} have reached a state or have lost their session. */
    private void await(String what, int missingMax, Predicate<SimulatedAgent> reached) {
        Await.until(what, LOOK, () -> agents.stream()
                .filter(agent -> agent.loss() == null && !reached.test(agent)).count() <= missingMax);
    }

    private boolean report() {
        Tally lost = new Tally();
        agents.stream().map(SimulatedAgent::loss).filter(Objects::nonNull).forEach(lost::refused);
        System.out.printf(Locale.ROOT, "sessions lost: %s; each was always guaranteed for %.1f s more%n",
                lost.refusals() == 0 ? "none" : lost.refused(),
                seconds(agents.stream().mapToLong(SimulatedAgent::leastGuaranteeNanos).min().orElse(0)));
        return lost.refusals() == 0
                && members.flooded().stream().allMatch(member -> member.exitStatus() == null);
    }

    private static double seconds(long nanos) {
        return nanos / 1e9;
    }
}
