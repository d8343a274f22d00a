package dev.synod.faults;

import dev.synod.launcher.Distribution;
import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SlowDisk;
import dev.synod.testkit.link.LinkProxy;
import dev.synod.testkit.link.LinkProxy.Ends;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Injects faults, two at a time, and undoes them. Every kind occurs once before any kind occurs again. The
 * seed decides the kinds and the times; the targets also depend on which member leads. Not thread-safe.
 */
final class Injector {
    /** Most faults end within the TTL of a session; every fourth lasts longer than the default TTL. */
    private static final int SHORT_MILLIS_MAX = 4_500;
    private static final int LONG_MILLIS_MAX = 13_000;
    private static final int MILLIS_MIN = 300;
    private static final int SYNC_MILLIS_MAX = 2_000;
    private static final int CALM_MILLIS_MAX = 2_000;

    private interface Action {
        void run() throws IOException, InterruptedException;
    }

    private record Step(long atMillis, String what, Action action) {}

    private final Cluster cluster;
    private final Random random;
    private final Consumer<String> log;
    private final List<Fault> deck = new ArrayList<>();
    private final Map<Fault, Integer> injected = new EnumMap<>(Fault.class);
    private final List<Step> steps = new ArrayList<>();
    /** The sidecars whose processes no fault of the current pair signals. */
    private final List<SidecarProcess> free = new ArrayList<>();

    Injector(Cluster cluster, long seed, Consumer<String> log) {
        this.cluster = cluster;
        this.log = log;
        random = new Random(seed);
    }

    /** The number of faults so far, by kind. */
    Map<Fault, Integer> injected() {
        return Collections.unmodifiableMap(injected);
    }

    /** Injects two faults that may overlap, and returns some time after both have been undone. */
    void injectPair() throws IOException, InterruptedException {
        steps.clear();
        free.clear();
        free.addAll(cluster.sidecars());
        SidecarProcess leader = cluster.leader().orElse(cluster.members.getFirst());
        Fault first = draw();
        plan(first, 0, leader);
        if (first != Fault.KILL_ALL_MEMBERS && !deck.isEmpty() && deck.getLast() != Fault.KILL_ALL_MEMBERS) {
            plan(draw(), random.nextInt(CALM_MILLIS_MAX), leader);
        }
        steps.sort(Comparator.comparingLong(Step::atMillis));
        long atMillis = 0;
        for (Step step : steps) {
            Thread.sleep(step.atMillis() - atMillis);
            atMillis = step.atMillis();
            log.accept(step.what());
            step.action().run();
        }
        // Otherwise a slow machine kills processes faster than they start, and nothing else is tested.
        cluster.awaitStarted();
        Thread.sleep(Duration.ofMillis(random.nextInt(CALM_MILLIS_MAX)));
    }

    private Fault draw() {
        if (deck.isEmpty()) {
            deck.addAll(List.of(Fault.values()));
            Collections.shuffle(deck, random);
        }
        return deck.removeLast();
    }

    private void plan(Fault fault, long from, SidecarProcess leader) {
        injected.merge(fault, 1, Integer::sum);
        boolean isLong = random.nextInt(4) == 0;
        long until = from + random.nextInt(isLong ? SHORT_MILLIS_MAX : MILLIS_MIN,
                isLong ? LONG_MILLIS_MAX : SHORT_MILLIS_MAX);
        Random details = new Random(random.nextLong()); // so that the leader changes no later fault
        SidecarProcess member =
                details.nextInt(4) == 0 && free.contains(leader) ? leader : pick(details, cluster.members);
        SidecarProcess agent = pick(details, cluster.agents);
        SidecarProcess any = details.nextBoolean() ? member : agent;
        switch (fault) {
            case KILL_MEMBER -> kill(member, from, until);
            case KILL_ALL_MEMBERS -> cluster.members.forEach(each -> kill(each, from, until));
            case KILL_AGENT -> kill(agent, from, until);
            case STOP_SIDECAR -> {
                steps.add(new Step(from, "stop " + any, () -> signal(any, "TERM")));
                startAgain(any, until);
            }
            case PAUSE_MEMBER -> pause(member, from, until);
            case PAUSE_AGENT -> pause(agent, from, until);
            case STALL_AGENT -> {
                long moved = until + SHORT_MILLIS_MAX; // clients with several endpoints have left by then
                pause(agent, from, moved);
                isolate(agent, from, moved + CALM_MILLIS_MAX);
            }
            case ISOLATE_MEMBER -> isolate(member, from, until);
            case ISOLATE_AGENT -> isolate(agent, from, until);
            case CUT_TWO_WAYS -> {
                SidecarProcess other = others(member).get(details.nextInt(others(member).size()));
                cut(List.of(member), List.of(other), from, until);
                cut(List.of(other), List.of(member), from, until);
            }
            case CUT_ONE_WAY -> {
                boolean isDeaf = details.nextBoolean();
                cut(isDeaf ? others(any) : List.of(any), isDeaf ? List.of(any) : others(any), from, until);
            }
            case CUT_APPLICATIONS -> {
                List<String> both = List.of(PacketFilter.ofApplications(any, "dport"),
                        PacketFilter.ofApplications(any, "sport"));
                List<String> matches = details.nextBoolean() ? both : List.of(both.get(details.nextInt(2)));
                drop("between %s and its applications (%s)".formatted(any, matches), matches, from, until);
            }
            case BREAK_CONNECTIONS -> {
                for (LinkProxy proxy : cluster.proxies) {
                    Ends ends = List.of(Ends.BOTH, Ends.TARGET, Ends.DIALER).get(details.nextInt(3));
                    steps.add(new Step(from, "close %s at %s".formatted(ends, proxy),
                            () -> proxy.drop(ends)));
                    steps.add(new Step(until, "repair " + proxy, proxy::heal));
                }
            }
            case SLOW_DISKS -> delaySyncs(disks(details, member, leader),
                    Duration.ofMillis(details.nextInt(MILLIS_MIN, SYNC_MILLIS_MAX)), from, until);
            case STALL_DISKS -> delaySyncs(disks(details, member, leader), SlowDisk.STALLED, from, until);
        }
    }

    private List<SidecarProcess> disks(Random details, SidecarProcess member, SidecarProcess leader) {
        return List.of(List.of(member), List.of(leader), cluster.members).get(details.nextInt(3));
    }

    private void delaySyncs(List<SidecarProcess> members, Duration delay, long from, long until) {
        steps.add(new Step(from, "delay the syncs of %s by %s".formatted(members, delay),
                () -> cluster.delaySyncs(members, delay)));
        steps.add(new Step(until, "pass the syncs of " + members,
                () -> cluster.delaySyncs(members, Duration.ZERO)));
    }

    private SidecarProcess pick(Random details, List<SidecarProcess> among) {
        List<SidecarProcess> possible = among.stream().filter(free::contains).toList();
        return possible.get(details.nextInt(possible.size()));
    }

    private List<SidecarProcess> others(SidecarProcess sidecar) {
        return cluster.sidecars().stream().filter(each -> !each.equals(sidecar)).toList();
    }

    private void kill(SidecarProcess sidecar, long from, long until) {
        steps.add(new Step(from, "kill " + sidecar, () -> signal(sidecar, "KILL")));
        startAgain(sidecar, until);
    }

    private void startAgain(SidecarProcess sidecar, long at) {
        free.remove(sidecar);
        steps.add(new Step(at, "start " + sidecar, () -> {
            sidecar.kill();
            sidecar.start(new Distribution.Start.Shipped());
        }));
    }

    private void pause(SidecarProcess sidecar, long from, long until) {
        free.remove(sidecar);
        steps.add(new Step(from, "pause " + sidecar, () -> signal(sidecar, "STOP")));
        steps.add(new Step(until, "continue " + sidecar, () -> signal(sidecar, "CONT")));
    }

    static void signal(SidecarProcess sidecar, String signal)
            throws IOException, InterruptedException {
        sidecar.checkAlive(); // only a fault may end a process
        Programs.run("", "sh", "-c", "kill -s %s %s".formatted(signal, sidecar.handle().pid()));
    }

    private void isolate(SidecarProcess sidecar, long from, long until) {
        cut(List.of(sidecar), others(sidecar), from, until);
        cut(others(sidecar), List.of(sidecar), from, until);
    }

    private void cut(List<SidecarProcess> senders, List<SidecarProcess> receivers, long from, long until) {
        List<String> matches = new ArrayList<>();
        senders.forEach(sender -> receivers.forEach(to -> matches.addAll(PacketFilter.between(sender, to))));
        drop("from %s to %s".formatted(senders, receivers), matches, from, until);
    }

    private void drop(String which, List<String> matches, long from, long until) {
        steps.add(new Step(from, "drop packets " + which, () -> cluster.network.drop(matches)));
        steps.add(new Step(until, "pass packets " + which, () -> cluster.network.pass(matches)));
    }
}
