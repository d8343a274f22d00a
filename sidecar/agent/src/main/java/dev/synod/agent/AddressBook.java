package dev.synod.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Where members may be: the last addresses of the configured names, and those that members have reported.
 *
 * <ol>
 *   <li>An address stays until its name has another one. A failed lookup removes nothing, because it looks
 *   the same whether the pod is gone or DNS is down.
 *   <li>Reported addresses are ignored if the connection arrives at another address than the agent has
 *   dialed, because then there is a proxy. They are not used by an agent that was given one of several
 *   members.
 * </ol>
 */
final class AddressBook {
    private final AgentCore agent;
    private final TreeMap<String, List<String>> resolved = new TreeMap<>();
    private final TreeSet<String> pending = new TreeSet<>();
    private final TreeSet<String> failed = new TreeSet<>();
    /** The names that were resolved since the agent last lost its member. */
    private final TreeSet<String> fresh = new TreeSet<>();
    /** The last address of each voter, by its name in the cluster. */
    private final TreeMap<String, Target> reported = new TreeMap<>();
    /** The last roster. */
    private Roster known = Roster.NONE;
    /** Whether the configuration has never led to more than one member. */
    private boolean namesOne;
    /** Whether the cluster had other voters when the agent first reached it. */
    private boolean hadOthers;

    AddressBook(AgentCore agent, List<String> names) {
        this.agent = agent;
        names.forEach(name -> resolved.put(name, List.of()));
        namesOne = resolved.size() == 1;
    }

    // ---- names --------------------------------------------------------------------------------------------

    /** A new agent takes the first answer, so the order is random. */
    void lookUp() {
        for (String name : agent.shuffled(resolved.keySet())) {
            if (pending.add(name)) {
                agent.emit(new LinkEffect.LookUp(name));
            }
        }
    }

    void resolved(String name, List<String> addresses) {
        pending.remove(name);
        if (addresses.isEmpty()) {
            failed.add(name);
            return;
        }
        failed.remove(name);
        fresh.add(name);
        resolved.put(name, addresses);
        int ipv6 = 0;
        for (String address : addresses) {
            ipv6 += address.startsWith("[") ? 1 : 0;
        }
        namesOne &= ipv6 <= 1 && addresses.size() - ipv6 <= 1; // a pod may have one of each family
    }

    /** The names whose last lookup has failed. */
    List<String> unresolved() {
        return List.copyOf(failed);
    }

    void memberLost() {
        fresh.clear();
    }

    // ---- rosters ------------------------------------------------------------------------------------------

    /** Whether a lookup since the last member was lost has led to the address of this link. */
    boolean isNamed(Link link) {
        for (String name : fresh) {
            if (resolved.getOrDefault(name, List.of()).contains(link.target.address())) {
                return true;
            }
        }
        return false;
    }

    /** For a member that has no cluster yet, only its certificate decides. */
    boolean isOfOtherCluster(Link link) {
        return !known.cluster().isEmpty() && !link.roster().cluster().isEmpty() && !isOfKnownCluster(link);
    }

    boolean isOfKnownCluster(Link link) {
        return link.roster().cluster().equals(known.cluster());
    }

    /**
     * Remembers the first cluster that answers. A refused agent may wait for long, and must not take another
     * cluster that has got one of its addresses.
     */
    void met(Roster roster) {
        if (known.cluster().isEmpty() && !roster.cluster().isEmpty()) {
            for (Target voter : roster.voters()) {
                hadOthers |= !voter.address().equals(roster.address());
            }
            known = roster;
        }
    }

    /** The roster of the member in use says which cluster and which voters exist. */
    void adopt(Link link) {
        Roster roster = link.roster();
        if (roster.cluster().isEmpty()) {
            return;
        }
        met(roster);
        var names = new TreeSet<String>();
        for (Target voter : roster.voters()) {
            names.add(voter.name());
        }
        reported.keySet().retainAll(isOfKnownCluster(link) ? names : List.of());
        known = roster;
        learn(link);
    }

    /** A member that is not ready may know too few voters, but those that it reaches are there. */
    void learn(Link link) {
        if (isOfKnownCluster(link) && link.roster().address().equals(link.target.address())) {
            for (Target voter : link.roster().voters()) {
                if (!voter.address().isEmpty()) {
                    reported.put(voter.name(), voter);
                }
            }
        }
    }

    // ---- targets ------------------------------------------------------------------------------------------

    /** Whether the agent uses reported addresses. */
    boolean followsReports() {
        return !reported.isEmpty() && !(namesOne && hadOthers);
    }

    /** All targets in random order, but first the reported ones, because DNS may answer from a cache. */
    List<Target> all() {
        List<Target> all = agent.shuffled(followsReports() ? reported.values() : List.of());
        for (Target target : agent.shuffled(named())) {
            if (!all.contains(target)) {
                all.add(target);
            }
        }
        return all;
    }

    /** The targets among which an agent with this member may choose, one for each address. */
    List<Target> choices(Target own) {
        var choices = new TreeMap<String, Target>();
        for (Target target : followsReports() ? reported.values() : named()) {
            choices.put(target.address(), target);
        }
        choices.putIfAbsent(own.address(), own);
        return List.copyOf(choices.values());
    }

    private List<Target> named() {
        List<Target> named = new ArrayList<>();
        resolved.forEach((name, addresses) -> addresses.forEach(at -> named.add(new Target(name, at))));
        return named;
    }
}
