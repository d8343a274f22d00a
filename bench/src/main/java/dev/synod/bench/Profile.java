package dev.synod.bench;

import dev.synod.bench.cluster.Cluster;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.Certificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** Shows how a member uses its processor time under a load. {@code bench/profile} starts this. */
public final class Profile {
    private static final int USAGE = 64;
    private static final int OWN_ARGUMENTS = 2;

    private Profile() {}

    /**
     * Runs the profiler.
     *
     * @param arguments an empty working folder, a folder distribution with a JDK as its runtime,
     *     {@code leader} or {@code follower}, and options, including {@code --html}
     */
    public static void main(String[] arguments) {
        try {
            Options options =
                    Options.parse(Arrays.asList(arguments).subList(OWN_ARGUMENTS + 1, arguments.length));
            Scenario scenario = options.scenarios().iterator().next();
            Load load = scenario.load().orElseThrow(
                    () -> new UsageException("the scenario '" + scenario.id + "' is not a load"));
            Path work = Path.of(arguments[0]);
            try (Cluster cluster =
                    new SynodCluster(Report.SYNOD, Path.of(arguments[1]), work.resolve("synod"),
                            Collections.nCopies(options.members(), List.of()),
                            new SynodCluster.Settings(Certificate.make(work),
                                    Systems.zooKeeperPort(options, 0)))) {
                Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
                Path recording = work.resolve("member.jfr");
                record(cluster, load, scenario.protocol, options,
                        arguments[OWN_ARGUMENTS].equals("leader"), recording);
                String title = scenario.title + ", the " + arguments[OWN_ARGUMENTS];
                Flames.write(recording, title, options.html().orElseThrow());
                System.out.println(title + ":");
                System.out.print(tool("jfr", List.of("view", "cpu-time-hot-methods", recording.toString())));
            }
            System.exit(0);
        } catch (UsageException e) {
            System.err.println("bench/profile: " + e.getMessage() + " (bench/profile --help)");
            System.exit(USAGE);
        } catch (Exception e) {
            Main.brokeOff("bench/profile", e);
        }
    }

    private static void record(Cluster cluster, Load load, Scenario.Protocol protocol, Options options,
            boolean ofLeader, Path recording) throws Exception {
        Duration time = Duration.ofSeconds(options.seconds());
        System.err.println("starting the members");
        cluster.create();
        Outage.awaitServing(cluster);
        int leader = Outage.awaitLeader(cluster);
        int member = ofLeader ? leader : (leader + 1) % cluster.members();
        Scenario any = Scenario.LOCK_1; // its results are not used
        try (Clients clients = new Clients(cluster, protocol)) {
            clients.createValues(Load.VALUES, LoadRun.VALUE);
            System.err.println("warming up");
            new LoadRun(load.atRate(0), clients).measure(cluster, time, any, new Figures());
            System.err.println("recording for " + time.toSeconds() + " s");
            command(cluster.process(member), "JFR.start", Flames.EVENT + "#enabled=true",
                    Flames.EVENT + "#throttle=1ms", "name=member");
            new LoadRun(load, clients).measure(cluster, time, any, new Figures());
            command(cluster.process(member), "JFR.stop", "name=member", "filename=" + recording);
        }
    }

    private static void command(ProcessHandle process, String... words)
            throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(List.of(String.valueOf(process.pid())));
        arguments.addAll(List.of(words));
        tool("jcmd", arguments);
    }

    /** Runs a program of the JDK, and returns its output. */
    private static String tool(String name, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", name).toString());
        command.addAll(arguments);
        Path said = Files.createTempFile(name, "");
        try {
            int status = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(said.toFile())
                    .start()
                    .waitFor();
            if (status != 0) {
                throw new IOException(String.join(" ", command) + ": " + Files.readString(said).strip());
            }
            return Files.readString(said);
        } finally {
            Files.delete(said);
        }
    }
}
