package dev.synod.bench;

import dev.synod.launcher.Await;
import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Three processes of an application in {@code bench/replicas} that stand in the same elections. */
final class Replicas implements AutoCloseable {
    static final int COUNT = 3;
    private static final Duration LOOK = Duration.ofMillis(100);

    /** What happens to the leader. */
    enum Fault {
        SHUTDOWN, KILL, FREEZE
    }

    private final List<String> command;
    private final List<SidecarProcess> agents;
    private final Path log;
    private final List<ProcessHandle> processes = new ArrayList<>();
    private final List<Leaderships> elections;

    /**
     * Starts the processes.
     *
     * @param copies the number of elections
     * @param agents one for each process, or none
     */
    Replicas(List<String> command, int copies, List<SidecarProcess> agents, Path log) throws IOException {
        this.command = Stream.concat(command.stream(), Stream.of("-copies=" + copies)).toList();
        this.elections = Stream.generate(Leaderships::new).limit(copies).toList();
        this.agents = agents;
        this.log = log;
        for (int replica = 0; replica < COUNT; replica++) {
            processes.add(start(replica));
        }
    }

    private ProcessHandle start(int replica) throws IOException {
        return launch(command, agents.isEmpty() ? null : agents.get(replica), log, replica, elections);
    }

    /** Starts a program of {@code bench/replicas}, and records its lines under the number {@code replica}. */
    static ProcessHandle launch(List<String> command, @Nullable SidecarProcess agent, Path log, int replica,
            List<Leaderships> elections) throws IOException {
        var builder =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.appendTo(log.toFile()));
        if (agent != null) {
            builder.environment().put("SYNOD_ENDPOINT", agent.endpoint());
        }
        Process process = builder.start();
        Thread.ofPlatform().daemon().start(() -> process.inputReader().lines().forEach(line -> {
            String[] words = line.split(" ", -1);
            elections.get(Integer.parseInt(words[1]))
                    .add(replica, words[0].equals("leads"), Long.parseLong(words[2]));
        }));
        return process.toHandle();
    }

    /** The time by the clock of the replicas. */
    static long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    List<Leaderships> elections() {
        return elections;
    }

    /** The leaderships of the first election, in which the faults happen. */
    Leaderships leaderships() {
        return elections.getFirst();
    }

    /** The application and the agent of each replica. */
    List<ProcessHandle> processes() {
        return Stream.concat(processes.stream(), agents.stream().map(SidecarProcess::handle)).toList();
    }

    int awaitLeader() {
        Await.until("a leader; see " + log, LOOK, () -> leaderships().leader().isPresent());
        return leaderships().leader().orElseThrow();
    }

    /** Returns the seconds from a fault of the leader until its successor works. Then restarts the first. */
    double fail(Fault fault) throws IOException, InterruptedException {
        int leader = awaitLeader();
        ProcessHandle application = processes.get(leader);
        long began = nowMicros();
        leaderships().add(leader, false, began);
        switch (fault) {
            case SHUTDOWN -> application.destroy();
            case KILL -> application.destroyForcibly();
            case FREEZE -> {
                signalAgent(leader, "STOP"); // first, so that it cannot react
                Kernel.signal(application, "STOP");
            }
        }
        awaitLeader();
        double seconds = leaderships().secondsWithoutLeader(began);
        application.destroyForcibly();
        if (fault == Fault.FREEZE) {
            signalAgent(leader, "CONT");
        }
        processes.set(leader, start(leader));
        return seconds;
    }

    private void signalAgent(int replica, String signal) throws IOException, InterruptedException {
        if (!agents.isEmpty()) {
            Kernel.signal(agents.get(replica).handle(), signal);
        }
    }

    @Override
    public void close() {
        processes.forEach(ProcessHandle::destroyForcibly);
    }
}
