package dev.synod.bench;

import dev.synod.bench.LeaseReport.Row;
import dev.synod.launcher.Await;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Compares leader election with Synod and with a Kubernetes Lease. {@code bench/run --lease} starts this in a
 * separate network namespace that has an API server, so all processes end with this one.
 */
public final class LeaseBenchmark {
    private static final int OWN_ARGUMENTS = 3;
    /** Each fault happens once in each of these elections, because a Lease is too slow for ten in a row. */
    private static final int ELECTIONS = 10;
    private static final int IDLE_ELECTIONS = 500;
    /** Faults are this far apart, plus a random part, so that they fall anywhere between two renewals. */
    private static final int STAGGER_MILLIS = 400;
    /** The time in which a new replica connects and asks for the leadership. */
    private static final Duration SETTLE = Duration.ofSeconds(5);
    private static final Duration API_SERVER_AWAY = Duration.ofMinutes(1);
    private static final double ROUND_SECONDS = 370;
    /**
     * Real pods do not take the processors of the servers. Here, dozens of them with the same priority could
     * leave so little to the members that they lose their leader.
     */
    private static final List<String> POD_PRIORITY = List.of("nice", "-n", "15");

    /** @param agents one for each replica of each election, or none */
    private record Contender(
            String name, List<String> command, List<ProcessHandle> servers, List<SidecarProcess> agents) {}

    private record Election(Contender contender, Replicas replicas) {}

    private final Path work;
    private final Options options;
    private final ProcessHandle apiServer = ofKubernetes("kube-apiserver");
    private final List<Contender> contenders;
    private final LeaseReport report;
    private final Progress progress;
    private int round;
    private int started;

    private LeaseBenchmark(Path work, Distribution synod, Path programs, Options options) throws Exception {
        this.work = work;
        this.options = options;
        progress = new Progress(Boolean.getBoolean("synod.bench.terminal"), options.rounds() * ROUND_SECONDS);
        progress.begin("starting members and agents", "Synod");
        String lease = programs.resolve("lease").toString();
        List<ProcessHandle> kubernetes = List.of(apiServer, ofKubernetes("etcd"));
        contenders = List.of(startSynod(work, synod, programs.resolve("synod")),
                new Contender("Lease, 15 s", List.of(lease, "-ttl=15s"), kubernetes, List.of()),
                new Contender("Lease, 10 s", List.of(lease, "-ttl=10s"), kubernetes, List.of()));
        report = new LeaseReport(contenders.stream().map(Contender::name).toList());
    }

    /**
     * Runs the benchmark.
     *
     * @param arguments an empty working folder, a folder distribution of Synod, the folder with the programs
     *     of {@code bench/replicas}, and the options of the user
     */
    public static void main(String[] arguments) {
        try {
            Path work = Path.of(arguments[0]);
            Options options = Options.parse(List.of(arguments).subList(OWN_ARGUMENTS, arguments.length));
            Machine machine = Machine.look(work, Replicas.COUNT);
            Report.Table table =
                    new LeaseBenchmark(work, Distribution.in(arguments[1]), Path.of(arguments[2]), options)
                            .run();
            List<String> conditions = List.of("Everything on one machine: " + machine + ".",
                    "Rounds: %d, each with %d faults of each kind.".formatted(options.rounds(), ELECTIONS));
            System.out.print(Text.plain(List.of(table), conditions));
            if (options.docs().isPresent()) {
                Document.LEASE.replace(options.docs().get(), Text.markdown(List.of(table), conditions));
            }
            System.out.printf(Locale.ROOT, "%n%d passed, 0 failed%n", table.rows().size());
            System.exit(0);
        } catch (Exception e) {
            Main.brokeOff("bench/run --lease", e);
        }
    }

    private static ProcessHandle ofKubernetes(String component) throws IOException {
        Path file = Path.of(Objects.requireNonNull(System.getenv("SYNOD_E2E_HOME")), "pids", component);
        return ProcessHandle.of(Long.parseLong(Files.readString(file).split(" ", -1)[0])).orElseThrow();
    }

    private static Contender startSynod(Path work, Distribution synod, Path program) throws Exception {
        Certificate certificate = Certificate.make(work);
        List<SidecarProcess> members = new ArrayList<>();
        for (int i = 0; i < Replicas.COUNT; i++) {
            members.add(new SidecarProcess(synod, work.resolve("member-" + i), certificate, List.of()));
            members.getLast().start(new Distribution.Start.Shipped());
        }
        SidecarProcess.formCluster(members);
        Distribution ofPods = synod.startedBy(POD_PRIORITY, work.resolve("pods"));
        List<SidecarProcess> agents = new ArrayList<>();
        for (int i = 0; i < ELECTIONS * Replicas.COUNT; i++) {
            agents.add(new SidecarProcess(ofPods, work.resolve("agent-" + i), certificate,
                    SidecarProcess.agentFlags(members)));
            agents.getLast().start(new Distribution.Start.Shipped());
            agents.getLast().awaitReady();
        }
        return new Contender(Report.SYNOD, List.of(program.toString()),
                members.stream().map(SidecarProcess::handle).toList(), agents);
    }

    private Report.Table run() throws Exception {
        for (round = 0; round < options.rounds(); round++) {
            idleServers();
            List<Election> elections = new ArrayList<>();
            for (Contender contender : contenders) {
                elections.addAll(start(contender, 1));
            }
            for (Replicas.Fault fault : Replicas.Fault.values()) {
                failLeaders(elections, fault);
            }
            idlePods(elections);
            stopApiServer(elections);
            elections.forEach(election -> election.replicas().close());
            for (Contender contender : contenders) {
                idleElections(contender);
            }
        }
        progress.end();
        return report.table();
    }

    private void begin(String what, double share) {
        progress.begin("round %d of %d".formatted(round + 1, options.rounds()), what);
        progress.did(share * ROUND_SECONDS);
    }

    /** @param copies the number of elections in which each process stands */
    private List<Election> start(Contender contender, int copies) throws IOException {
        List<Election> elections = new ArrayList<>();
        for (int i = 0; i < ELECTIONS; i++) {
            List<String> command = new ArrayList<>(POD_PRIORITY);
            command.addAll(contender.command());
            command.add("-election=bench-" + started++);
            // The idle elections share three agents, because 30 busy JVMs would overload two processors.
            long first = copies == 1 ? (long) i * Replicas.COUNT : 0;
            List<SidecarProcess> agents =
                    contender.agents().stream().skip(first).limit(Replicas.COUNT).toList();
            elections
                    .add(new Election(contender, new Replicas(command, copies, agents, work.resolve("log"))));
        }
        for (Election election : elections) {
            Await.until("the first leaders of " + contender.name(), Duration.ofMillis(100),
                    () -> election.replicas().elections().stream().allMatch(one -> one.begun() > 0));
        }
        return elections;
    }

    private void failLeaders(List<Election> elections, Replicas.Fault fault) throws InterruptedException {
        begin(fault.name().toLowerCase(Locale.ROOT), 0.07);
        Thread.sleep(SETTLE);
        Collections.shuffle(elections);
        List<CompletableFuture<?>> faults = new ArrayList<>();
        for (Election election : elections) {
            Thread.sleep(STAGGER_MILLIS + ThreadLocalRandom.current().nextInt(STAGGER_MILLIS / 2));
            faults.add(CompletableFuture.runAsync(() -> {
                try {
                    report.add(Row.valueOf(fault.name()), election.contender().name(),
                            election.replicas().fail(fault));
                } catch (IOException | InterruptedException e) {
                    throw new CompletionException(e);
                }
            }, Thread::startVirtualThread));
        }
        faults.forEach(CompletableFuture::join);
    }

    /** The API server is frozen, so that it needs no time to start again. */
    private void stopApiServer(List<Election> elections) throws IOException, InterruptedException {
        begin("without the API server", 0.18);
        long began = Replicas.nowMicros();
        Kernel.signal(apiServer, "STOP");
        try {
            Thread.sleep(API_SERVER_AWAY);
        } finally {
            Kernel.signal(apiServer, "CONT");
        }
        for (Election election : elections) {
            election.replicas().awaitLeader();
            report.add(Row.API_SERVER, election.contender().name(),
                    election.replicas().leaderships().secondsWithoutLeader(began));
        }
    }

    private void idlePods(List<Election> elections) throws IOException, InterruptedException {
        begin("idle pods", 0.1);
        Thread.sleep(SETTLE);
        List<Double> millicores =
                millicores(elections.stream().map(election -> election.replicas().processes()).toList());
        for (int i = 0; i < elections.size(); i++) {
            double own = 0;
            double resident = 0;
            for (ProcessHandle process : elections.get(i).replicas().processes()) {
                own += Kernel.privateMib(process);
                resident += Kernel.residentMib(process);
            }
            String system = elections.get(i).contender().name();
            report.add(Row.POD_TIME, system, millicores.get(i) / Replicas.COUNT);
            report.add(Row.POD_PRIVATE, system, own / Replicas.COUNT);
            report.add(Row.POD_RESIDENT, system, resident / Replicas.COUNT);
        }
    }

    private void idleServers() throws InterruptedException {
        begin("servers without elections", 0.09);
        Thread.sleep(SETTLE);
        List<Double> millicores = millicores(contenders.stream().map(Contender::servers).toList());
        for (int i = 0; i < contenders.size(); i++) {
            report.add(Row.IDLE_SERVERS, contenders.get(i).name(), millicores.get(i));
        }
    }

    private void idleElections(Contender contender) throws IOException, InterruptedException {
        begin("idle elections with " + contender.name(), 0.14);
        List<Election> elections = start(contender, IDLE_ELECTIONS / ELECTIONS);
        Thread.sleep(SETTLE);
        report.add(Row.SERVERS, contender.name(), millicores(List.of(contender.servers())).getFirst());
        List<Leaderships> all =
                elections.stream().flatMap(election -> election.replicas().elections().stream()).toList();
        report.add(Row.CHANGES, contender.name(),
                (double) all.stream().mapToLong(one -> one.begun() - 1).sum());
        report.add(Row.OVERLAPS, contender.name(),
                (double) all.stream().mapToLong(Leaderships::overlaps).sum());
        elections.forEach(election -> election.replicas().close());
    }

    /** Waits for some time, and returns the processor time that each group of processes has used. */
    private List<Double> millicores(List<List<ProcessHandle>> groups) throws InterruptedException {
        List<Duration> before = groups.stream().map(LeaseBenchmark::processorTime).toList();
        long began = System.nanoTime();
        Thread.sleep(Duration.ofSeconds(options.longSeconds()));
        double elapsed = (double) (System.nanoTime() - began);
        List<Double> used = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            used.add(1_000 * (processorTime(groups.get(i)).minus(before.get(i)).toNanos() / elapsed));
        }
        return used;
    }

    private static Duration processorTime(List<ProcessHandle> processes) {
        return processes.stream().map(Kernel::processorTime).reduce(Duration.ZERO, Duration::plus);
    }
}
