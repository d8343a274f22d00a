package dev.synod.floods;

import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the parts of a flood beside a {@link Neighbour}, and notes what each part costs it and the members.
 * Both teams use the leader. Through agents, each team has its own, as on Kubernetes.
 */
final class Neighbourhood implements AutoCloseable {
    private static final long QUIET_SECONDS = 2;

    private final Members members;
    private final Tally tally;
    private final List<SidecarProcess> agents = new ArrayList<>();
    private final Neighbour neighbour;
    private final Steps steps;

    interface Part {
        void run() throws Exception;
    }

    Neighbourhood(Members members, Tally tally) throws Exception {
        this.members = members;
        this.tally = tally;
        steps = new Steps(members.members());
        neighbour = new Neighbour(sidecar(members.leader()), tally);
        tally.note("waits of the other team (median/longest); processor time of the steps of all members");
        Calls.hold(1);
        neighbour.sinceLast(); // its first calls are slow
        measure("without the flood", () -> Calls.hold(QUIET_SECONDS));
    }

    /** A sidecar that the flood does not use yet: {@code member}, or through agents a new agent. */
    SidecarProcess sidecar(SidecarProcess member) throws IOException {
        if (!members.hasAgent()) {
            return member;
        }
        agents.add(members.furtherAgent("agent-" + agents.size()));
        agents.getLast().awaitReady();
        return agents.getLast();
    }

    void measure(String name, Part part) throws Exception {
        part.run();
        String waits = neighbour.sinceLast();
        tally.note("%-28s %s; steps %s".formatted(name, waits, steps.sinceLast()));
    }

    @Override
    public void close() {
        neighbour.close();
        agents.forEach(SidecarProcess::close);
    }
}
