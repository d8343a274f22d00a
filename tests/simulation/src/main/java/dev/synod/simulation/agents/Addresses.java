package dev.synod.simulation.agents;

import dev.synod.agent.Roster;
import dev.synod.agent.Target;
import dev.synod.simulation.port.Knob;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The names and addresses of the members, as agents see them. Each new pod has a new address. */
final class Addresses {
    static final String LOST = "lookup is lost";
    static final String SLOW = "lookup is slow";
    static final String STALE = "lookup is stale";
    /** The name that has the addresses of all members. */
    static final String ALL = "members";

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long CACHE_NANOS = 30 * SECOND_NANOS;

    private record Cached(List<String> addresses, long untilNanos) {}

    private final Pods pods;
    private final TreeMap<String, Cached> cache = new TreeMap<>();
    private List<MemberFrontend> running = List.of();
    private double lostShare;
    private boolean caches;
    private int lastAddress;

    Addresses(Pods pods) {
        this.pods = pods;
    }

    /** From now on, DNS loses this share of the lookups, answers some others late, and may have a cache. */
    void degrade(double lost, boolean cached) {
        lostShare = lost;
        caches = cached;
    }

    boolean caches() {
        return caches;
    }

    String unused() {
        return "ip-" + ++lastAddress;
    }

    /** The processes of the members, by the order of their machines. */
    List<MemberFrontend> running() {
        return running;
    }

    /** Finds new processes, and lets all report their changes. */
    void update() {
        List<MemberFrontend> now = new ArrayList<>();
        for (int i = 0; i < pods.outside().facts().machines(); i++) {
            int machine = i;
            pods.members().reversed().stream().filter(member -> member.isOn(machine)).findFirst()
                    .ifPresent(now::add);
        }
        running = now;
        running.forEach(member -> member.port().reportChanges());
    }

    /** The time of the members, for their limits of agents. */
    long nowNanos() {
        return pods.outside().facts().nowNanos();
    }

    @Nullable
    MemberFrontend at(String address) {
        return running.stream().filter(member -> member.port().address().equals(address)).findFirst()
                .orElse(null);
    }

    /** The roster of a member, with this number of agents. */
    Roster roster(MemberFrontend of, int agents, boolean crowded, boolean full) {
        List<Target> voters = running.stream()
                .map(member -> new Target(member.toString(), member.port().address())).toList();
        return new Roster("ours", of.toString(), of.port().address(), voters,
                voters.stream().noneMatch(voter -> voter.address().isEmpty()), agents, crowded, full);
    }

    void lookUp(Pod pod, String name, Consumer<List<String>> result) {
        if (pods.outside().isHealed() && pods.knobs().isOn(Knob.HEAL_RESTART)) {
            degrade(0, false); // all members restart now, and only DNS knows their new addresses
        }
        if (pods.random().chance(lostShare)) {
            pods.count(LOST);
            pod.after(pods.random().between(5, 40) * SECOND_NANOS, () -> result.accept(List.of()));
        } else if (pods.random().chance(lostShare)) {
            pods.count(SLOW);
            pod.after(pods.random().below(10 * SECOND_NANOS), () -> result.accept(answer(name)));
        } else {
            pod.after(pods.random().below(SECOND_NANOS / 200), () -> result.accept(answer(name)));
        }
    }

    private List<String> answer(String name) {
        long nowNanos = pods.outside().facts().nowNanos();
        List<String> current = running.stream()
                .filter(member -> name.equals(ALL) || name.equals(member.toString()))
                .map(member -> member.port().address()).filter(address -> !address.isEmpty()).toList();
        Cached cached = cache.get(name);
        if (!caches || cached == null || cached.untilNanos < nowNanos) {
            cache.put(name, new Cached(current, nowNanos + CACHE_NANOS));
            return current;
        }
        if (!cached.addresses.equals(current)) {
            pods.count(STALE);
        }
        return cached.addresses;
    }
}
