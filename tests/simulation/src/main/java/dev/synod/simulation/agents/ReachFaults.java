package dev.synod.simulation.agents;

import java.util.List;

/**
 * The faults of {@link Theme#REACH}: one episode at a time, while DNS is bad. Then nothing changes. In some
 * runs, members have a low limit of agents, and more agents arrive than the cluster has room for.
 */
final class ReachFaults {
    private static final String NODE_FAILS = "node of a member fails";
    private static final String ROLLOUT = "members get new addresses";
    private static final String OLD_STREAMS = "agent must replace its link";
    private static final String CUT_OFF = "agent cannot replace its link";
    static final List<String> EPISODES = List.of(NODE_FAILS, ROLLOUT, OLD_STREAMS, CUT_OFF);

    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final long FIRST_MILLIS = 12_000;
    /** After this time, a crowd has filled the cluster, and the voters know it. */
    private static final long FILLED_MILLIS = 17_000;
    private static final long LAST_MILLIS = 45_000;
    private static final int MEMBER_AGENTS_MAX = 6;
    /** The agents that two of the three members can serve. */
    static final int AGENTS_MAX = 2 * MEMBER_AGENTS_MAX;
    private static final int NEWCOMERS = 16;

    private final Pods pods;
    private long calmFromNanos;
    private int episodes;
    private boolean isCrowded;

    ReachFaults(Pods pods) {
        this.pods = pods;
    }

    void begin() {
        isCrowded = pods.random().child("crowd").chance(0.25);
        if (isCrowded) {
            crowd();
        } else {
            strikeAfter(FIRST_MILLIS);
        }
    }

    private void strikeAfter(long millis) {
        pods.after(millis, () -> {
            pods.addresses().degrade(pods.any(List.of(0.3, 0.5, 1.0)), pods.random().chance(0.5));
            strike();
        });
    }

    boolean isCrowded() {
        return isCrowded;
    }

    /** The agents of the applications come first. */
    private void crowd() {
        if (pods.agents().stream().anyMatch(agent -> !agent.links().hasMember())) {
            pods.after(1_000, this::crowd);
            return;
        }
        strikeAfter(FILLED_MILLIS);
        pods.addresses().running().forEach(member -> member.port().limitAgents(MEMBER_AGENTS_MAX));
        pods.addresses().running().forEach(this::reportLoad);
        for (int i = 0; i < NEWCOMERS; i++) {
            pods.after(i * 400L + pods.random().below(400), pods::startAgent);
        }
    }

    private void reportLoad(MemberFrontend member) {
        member.port().reportLoad();
        pods.after(pods.random().between(1_900, 2_100), () -> reportLoad(member));
    }

    /** The time since the last episode has ended; negative during one. */
    long calmNanos() {
        return pods.outside().facts().nowNanos() - calmFromNanos;
    }

    int episodes() {
        return episodes;
    }

    private void strike() {
        if (pods.outside().facts().nowNanos() > LAST_MILLIS * MILLISECOND_NANOS) {
            return;
        }
        // An agent that is cut off for long loses its place to a newcomer.
        String episode = pods.any(isCrowded ? List.of(NODE_FAILS, ROLLOUT) : EPISODES);
        AgentProcess agent = pods.any(pods.servingAgents());
        pods.count(episode);
        pods.outside().note(EPISODES.indexOf(episode), () -> "!! " + episode + "; " + agent.host());
        long millis = switch (episode) {
            case NODE_FAILS -> failNode(agent);
            case ROLLOUT -> roll();
            default -> block(agent.links(), episode.equals(CUT_OFF));
        };
        episodes++;
        calmFromNanos = pods.outside().facts().nowNanos() + millis * MILLISECOND_NANOS;
        pods.after(millis + pods.random().between(1_000, 3_000), this::strike);
    }

    /** One agent also loses its connection later, and may try the address of that node. */
    private long failNode(AgentProcess agent) {
        MemberFrontend member = pods.any(pods.addresses().running());
        remove(member, false);
        pods.after(8_000, () -> pods.cutAll(agent.host(), true));
        pods.after(10_000, () -> member.port().moveTo(pods.addresses().unused()));
        return 10_000;
    }

    /** A new pod may get the previous address of another member. */
    private long roll() {
        long millis = 0;
        String free = pods.addresses().unused();
        for (MemberFrontend member : pods.addresses().running()) {
            String next = pods.random().chance(0.3) ? free : pods.addresses().unused();
            free = member.port().address();
            pods.after(millis, member.port()::drain);
            pods.after(millis + 1_500, () -> remove(member, true));
            pods.after(millis + 2_500, () -> member.port().moveTo(next));
            millis += 2_600;
        }
        return millis;
    }

    private void remove(MemberFrontend member, boolean isNoticed) {
        member.port().moveTo("");
        pods.cutAll(member, isNoticed);
    }

    private long block(AgentLinks links, boolean isCutOff) {
        links.block(pods.random().chance(0.5));
        if (!isCutOff) {
            return 10_000;
        }
        links.cutOff(true);
        pods.after(25_000, () -> links.cutOff(false));
        return 37_000; // its last attempts must time out
    }
}
