package dev.synod.agent;

import dev.synod.member.AgentRoom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** DNS and the members of a {@link ScriptedAgent}, as far as links are concerned. */
final class ScriptedNetwork {
    static final Opaque ERROR = new ScriptedAgent.Text("broken");

    static final class Member {
        final String name;
        String address;
        String cluster = "ours";
        boolean ready = true;
        boolean answersProbes = true;
        boolean reportsVoters = true;
        boolean crowded;
        boolean full;
        boolean isAtLimit;
        long tripNanos;
        int otherAgents;

        Member(String name) {
            this.name = name;
            this.address = "ip-" + name;
        }
    }

    final List<Member> members = new ArrayList<>();
    /** The lookups of other names fail. */
    final Map<String, List<String>> names = new TreeMap<>();
    final Map<String, Member> proxies = new TreeMap<>();
    final Map<Long, Member> links = new TreeMap<>();
    boolean answersLookups = true;
    boolean healthy = true;
    long used;

    private BiConsumer<Long, AgentEvent> agent = (delayNanos, event) -> {};

    ScriptedNetwork(String... memberNames) {
        List.of(memberNames).forEach(this::add);
    }

    /** @param receiver gets each event with its delay */
    void serve(BiConsumer<Long, AgentEvent> receiver) {
        agent = receiver;
    }

    Member add(String name) {
        var member = new Member(name);
        members.add(member);
        names.put(name, List.of(member.address));
        return member;
    }

    /** The member in use. */
    Member own() {
        return at(used);
    }

    Member at(long link) {
        return Objects.requireNonNull(links.get(link));
    }

    List<Member> others() {
        return members.stream().filter(member -> member != own()).toList();
    }

    /** Breaks the links of a member. From now on, nothing answers at its address. */
    void kill(Member member) {
        member.address = "";
        links.forEach((link, at) -> {
            if (at == member) {
                agent.accept(0L, new LinkEvent.Broke(link, ERROR));
            }
        });
    }

    /** All members report what the test has changed. */
    void report() {
        links.forEach(this::report);
    }

    private void report(long link, Member member) {
        List<Target> voters = members.stream().filter(voter -> voter.cluster.equals(member.cluster))
                .map(voter -> new Target(voter.name, voter.address)).toList();
        int agents = agents(member);
        var roster = new Roster(member.cluster, member.name, member.address,
                member.reportsVoters ? voters : List.of(), healthy, agents, member.crowded, member.full);
        agent.accept(0L, new LinkEvent.Listed(link, roster));
        agent.accept(0L, new LinkEvent.Reported(link, member.ready));
    }

    private int agents(Member member) {
        return member.otherAgents + (int) links.values().stream().filter(member::equals).count();
    }

    private boolean isEven(Member member) {
        return members.stream().noneMatch(other -> AgentRoom.isClearlyFewer(agents(other), agents(member)));
    }

    void carryOut(AgentEffect effect) {
        switch (effect) {
            case LinkEffect.LookUp e when answersLookups ->
                    agent.accept(0L,
                            new LinkEvent.Resolved(e.name(), names.getOrDefault(e.name(), List.of())));
            case LinkEffect.Open e -> open(e.link(), e.target().address());
            case LinkEffect.Probe e when at(e.link()).answersProbes ->
                    agent.accept(at(e.link()).tripNanos,
                            new LinkEvent.ProbeAnswered(e.link(), e.probe()));
            case LinkEffect.Echo e when at(e.link()).answersProbes -> agent.accept(at(e.link()).tripNanos,
                    new LinkEvent.Echoed(e.link(), e.echo(), isEven(at(e.link()))));
            case LinkEffect.Use e -> used = e.link();
            case LinkEffect.Retire e -> links.remove(e.link());
            case LinkEffect.Close e -> links.remove(e.link());
            default -> {}
        }
    }

    private void open(long link, String address) {
        Member member = members.stream().filter(at -> at.address.equals(address)).findFirst()
                .orElse(proxies.get(address));
        if (member != null) {
            links.put(link, member);
            agent.accept(0L, new LinkEvent.Connected(link));
            if (member.isAtLimit) {
                agent.accept(0L, new LinkEvent.Refused(link, ERROR));
            } else if (member.answersProbes) {
                report(link, member);
            }
        }
    }
}
