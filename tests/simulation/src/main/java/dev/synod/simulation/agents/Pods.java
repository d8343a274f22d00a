package dev.synod.simulation.agents;

import dev.synod.bytes.SeededRandom;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.Outside;
import dev.synod.state.Command;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The applications and agents of a run, their connections, and their faults. */
final class Pods {
    private static final int AGENTS = 2;
    private static final int APPLICATIONS = 4;
    private static final long MILLISECOND_NANOS = 1_000_000;
    /** A minute, in the unit of a rate. */
    private static final long RATE_NANOS = 1_000 * 60_000 * MILLISECOND_NANOS;

    private enum PodFault {
        CONNECTION_BREAKS,
        CONNECTION_CLOSES_AT_ONE_END,
        CONNECTION_HANGS,
        CONNECTION_HANGS_ONE_WAY,
        LINK_PASSES_ONLY_OLD_STREAMS,
        /** A member begins to stop, and is back a little later. */
        MEMBER_DRAINS,
        AGENT_PAUSED,
        AGENT_KILLED,
        /** An agent loses its member, and its applications move at about the same time. */
        AGENT_ABANDONED,
        APPLICATION_PAUSED,
        APPLICATION_KILLED,
        APPLICATION_LEAVES,
        /** An application loses its right to hold. Its open calls continue. */
        APPLICATION_DENIED,
        APPLICATION_TRIES_ANOTHER;

        String text() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    private final Outside outside;
    private final PromiseOracle oracle;
    private final Theme theme;
    private final int zones;
    private final Addresses addresses = new Addresses(this);
    private final ReachFaults reachFaults = new ReachFaults(this);
    private final List<MemberFrontend> members = new ArrayList<>();
    private final List<AgentProcess> agents = new ArrayList<>();
    private final List<Application> applications = new ArrayList<>();
    /** The clients' ends of the connections. */
    private final List<Socket> sockets = new ArrayList<>();
    private long lastNumber;

    Pods(Outside outside, PromiseOracle oracle, Theme theme) {
        this.outside = outside;
        this.oracle = oracle;
        this.theme = theme;
        this.zones = outside.random().chance(0.7) ? 3 : 1;
    }

    /** The names under which the faults are counted. */
    static List<String> faults() {
        return Arrays.stream(PodFault.values()).map(PodFault::text).toList();
    }

    void begin() {
        if (theme == Theme.JOBS) {
            new HttpFaults(this, oracle).begin();
            updateAddresses();
            return;
        }
        for (int i = 0; i < (theme == Theme.REACH ? 3 : 1) * AGENTS; i++) {
            startAgent();
        }
        boolean hasApplications = !theme.hasGroup() && theme != Theme.HOLDS;
        for (int i = 0; hasApplications && i < (hasBadMinority() ? 2 : 1) * APPLICATIONS; i++) {
            startApplication();
        }
        planFault();
        if (hasBadMinority()) {
            tickQuietClients();
        }
        if (theme == Theme.REACH) {
            reachFaults.begin();
        }
        updateAddresses();
    }

    private void updateAddresses() {
        addresses.update();
        after(theme == Theme.BALANCE ? 500 : 50, this::updateAddresses); // those runs are long
    }

    private void tickQuietClients() {
        members.stream().filter(member -> member.running() != null).toList()
                .forEach(member -> member.run(() -> member.quiet().tick(knobs().get(Knob.SESSION_TTL))));
        outside.at(outside.facts().nowNanos() + 1_000 * MILLISECOND_NANOS, this::tickQuietClients);
    }

    Outside outside() {
        return outside;
    }

    Knobs knobs() {
        return outside.facts().knobs();
    }

    boolean hasBadMinority() {
        return knobs().isOn(Knob.LASTING_FAULTS);
    }

    Theme theme() {
        return theme;
    }

    int zones() {
        return zones;
    }

    Addresses addresses() {
        return addresses;
    }

    ReachFaults reachFaults() {
        return reachFaults;
    }

    /** Whether nothing but a voluntary move can disturb an application now. */
    boolean isCalm() {
        return theme == Theme.REACH && !outside.isHealed()
                && reachFaults.calmNanos() > 2 * knobs().get(Knob.SESSION_TTL);
    }

    List<AgentProcess> agents() {
        return agents;
    }

    /** The agents that applications use. */
    List<AgentProcess> servingAgents() {
        return agents.subList(0, AGENTS);
    }

    List<MemberFrontend> members() {
        return members;
    }

    List<Application> applications() {
        return applications;
    }

    SeededRandom random() {
        return outside.random();
    }

    void count(String effect) {
        outside.facts().count(effect);
    }

    // ---- processes and connections ------------------------------------------------------------------------

    void add(MemberFrontend member) {
        members.add(member);
    }

    /** A process with a name that no other has. */
    Pod newPod(String kind) {
        return new Pod(outside, kind + "-" + ++lastNumber);
    }

    void startAgent() {
        List<String> names = theme == Theme.REACH && random().chance(0.5)
                ? List.of("m0", "m1", "m2")
                : List.of(Addresses.ALL);
        agents.add(new AgentProcess(this, newPod("agent"), names));
    }

    private void startApplication() {
        applications.add(new Application(this, newPod("app"), oracle, null));
    }

    /** Ends an application, and starts another one. */
    void replace(Application application) {
        kill(application.pod());
        applications.remove(application);
        startApplication();
    }

    /** Kills an agent, and starts another one. */
    void replace(AgentProcess agent) {
        kill(agent.host());
        agents.remove(agent);
        startAgent();
    }

    /** The kernel closes the sockets of a process that ends. */
    void kill(Pod pod) {
        pod.kill();
        for (Socket socket : sockets) {
            if (socket.host() == pod) {
                socket.close();
            } else if (socket.peer().host() == pod) {
                socket.peer().close();
            }
        }
    }

    /** The member on a random machine; null if no process runs there. */
    @Nullable
    Sidecar anyMember() {
        int machine = outside.anyMachine();
        return machine < 0
                ? null
                : members.stream().filter(member -> member.isOn(machine)).findFirst().orElse(null);
    }

    /** Mostly an agent, unless the run is about applications beside bad members. */
    Sidecar anySidecar() {
        Sidecar member =
                theme != Theme.REACH && random().chance(hasBadMinority() ? 0.6 : 0.2) ? anyMember() : null;
        return member == null ? any(servingAgents()) : member;
    }

    Socket connect(Host client, Sidecar sidecar, boolean direct) {
        sockets.removeIf(socket -> !socket.isOpen());
        Socket socket = Socket.connect(outside, ++lastNumber, client, sidecar, direct);
        sockets.add(socket);
        return socket;
    }

    /** A connection that no fault strikes, and that does not notice the end of its agent. */
    Socket connectReliably(Host client, AgentProcess agent) {
        return Socket.connect(outside, ++lastNumber, client, agent, true);
    }

    /** Sends a command to any member, without a session, and ignores the answer. */
    void send(Pod client, Command command) {
        Sidecar member = anyMember();
        if (member != null) {
            Socket socket = connect(client, member, true);
            socket.receiveBy(frame -> socket.close());
            socket.send(new Frame.Call(1, command, 0));
        }
    }

    /** Runs a step of the model after this true time. */
    void after(long millis, Runnable step) {
        outside.at(outside.facts().nowNanos() + millis * MILLISECOND_NANOS, step);
    }

    long nowMillis() {
        return outside.facts().nowNanos() / MILLISECOND_NANOS;
    }

    <T> T any(List<T> list) {
        return list.get(random().below(list.size()));
    }

    // ---- faults -------------------------------------------------------------------------------------------

    private void planFault() {
        long rate = knobs().get(Knob.POD_FAULTS);
        if (rate > 0) {
            outside.at(outside.facts().nowNanos() + random().below(2 * RATE_NANOS / rate + 1), () -> {
                if (!sockets.isEmpty() && !applications.isEmpty() && !outside.isHealed()) {
                    strike(any(List.of(PodFault.values())));
                }
                planFault();
            });
        }
    }

    private void strike(PodFault fault) {
        Socket socket = random().chance(0.5) ? any(sockets) : any(sockets).peer();
        AgentProcess agent = any(agents);
        Application application = any(applications);
        long ttlNanos = knobs().get(Knob.SESSION_TTL);
        long nanos = random().below(random().chance(0.6) ? ttlNanos / 2 : 2 * ttlNanos);
        count(fault.text());
        outside.note(fault.ordinal(), () -> "!! " + fault.text() + ": one of " + agent.host() + ", "
                + application.pod() + ", " + socket.host() + " <- " + socket.peer().host()
                + "; " + nanos + " ns");
        switch (fault) {
            case CONNECTION_BREAKS -> cut(socket, true);
            case CONNECTION_CLOSES_AT_ONE_END -> cut(socket, false);
            case CONNECTION_HANGS -> {
                socket.hang(nanos);
                socket.peer().hang(nanos);
            }
            case CONNECTION_HANGS_ONE_WAY -> socket.hang(nanos);
            case LINK_PASSES_ONLY_OLD_STREAMS -> agent.links().block(random().chance(0.5));
            case MEMBER_DRAINS -> drain(nanos / MILLISECOND_NANOS);
            case AGENT_PAUSED -> agent.host().pause(nanos);
            case AGENT_KILLED -> replace(agent);
            case AGENT_ABANDONED -> abandon(agent.host());
            case APPLICATION_PAUSED -> application.pod().pause(nanos);
            case APPLICATION_KILLED -> application.end();
            case APPLICATION_LEAVES -> {
                application.sayGoodbye();
                application.end();
            }
            case APPLICATION_DENIED -> application.deny();
            case APPLICATION_TRIES_ANOTHER -> application.pod().after(0, application::move);
        }
    }

    private void drain(long millis) {
        if (anyMember() instanceof MemberFrontend member) {
            member.port().drain();
            after(millis, () -> member.port().moveTo(member.port().address()));
        }
    }

    private static void cut(Socket socket, boolean peerNotices) {
        socket.cut(true);
        socket.peer().cut(peerNotices);
    }

    /** Cuts all connections between this member or agent and the other kind. */
    void cutAll(Host host, boolean agentNotices) {
        for (Socket socket : sockets) {
            Host server = socket.peer().host();
            if (server instanceof MemberFrontend && (server == host || socket.host() == host)) {
                cut(socket.peer(), agentNotices);
            }
        }
    }

    private void abandon(Pod agent) {
        cutAll(agent, true);
        for (Application application : applications) {
            if (application.uses(agent)) {
                application.pod().after(random().between(10, 100) * MILLISECOND_NANOS, application::move);
            }
        }
    }
}
