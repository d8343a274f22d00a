package dev.synod.bench;

import dev.synod.bench.cluster.Cluster;
import dev.synod.bench.cluster.EtcdCluster;
import dev.synod.bench.cluster.Network;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.bench.cluster.ZooKeeperCluster;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.Credentials;
import dev.synod.launcher.SlowDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Creates clusters of the systems that are measured. Their members end with this process. */
final class Systems {
    private static final int ZOOKEEPER_PORT = 13_181;
    private static final int AGENTS_DEFAULT = 2_048;
    private static final int SPARE_AGENTS_PART = 20;

    private interface Creation {
        Cluster with(List<List<String>> prefixes) throws IOException;
    }

    private final Options options;
    private final Path work;
    private final Path synod;
    private final Path etcd;
    private final Path slowDisk;
    private final Map<Cluster, List<SlowDisk>> disks = new HashMap<>();
    private final Credentials credentials;
    private final Network network;
    private final List<Cluster> created = new CopyOnWriteArrayList<>();

    /**
     * Creates nothing yet.
     *
     * @param work an empty folder
     * @param synod a folder distribution
     * @param etcd the program
     * @param slowDisk the program that delays syncs; only used for scenarios with slow disks
     */
    Systems(Options options, Path work, Path synod, Path etcd, Path slowDisk) throws Exception {
        this.options = options;
        this.work = work;
        this.synod = synod;
        this.etcd = etcd;
        this.slowDisk = slowDisk;
        network = options.cloud()
                ? Network.DISTANT
                : options.fleet().isEmpty() ? Network.LOOPBACK : Network.ENCRYPTED;
        credentials = options.tls() ? Certificate.make(work) : new Credentials.None();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> created.forEach(Cluster::close)));
    }

    /**
     * Creates a cluster of each system, with empty volumes, whose members do not run yet. Members of two
     * clusters of the same system cannot run at the same time, because they have the same ports.
     *
     * @param name the folder for all of them in the working folder
     * @param stateMib the size of Synod's state; 0 for the default
     * @param slowDisks whether the syncs of the members can be delayed
     */
    List<Cluster> create(String name, int stateMib, boolean slowDisks) throws Exception {
        return createWith(name, stateMib == 0 ? List.of() : List.of("SYNOD_STATE_SIZE=" + stateMib + "MiB"),
                slowDisks);
    }

    /** Like {@link #create}, with members of Synod that hold these agents also after one has failed. */
    List<Cluster> createForAgents(String name, int agents) throws Exception {
        int ofMember = Math.ceilDiv(agents + agents / SPARE_AGENTS_PART, options.members() - 1);
        return createWith(name, List.of("SYNOD_MAX_AGENTS=" + Math.max(ofMember, AGENTS_DEFAULT)), false);
    }

    /** @param variables the environment of Synod's members */
    private List<Cluster> createWith(String name, List<String> variables, boolean slowDisks)
            throws Exception {
        Path folder = work.resolve(name);
        List<Cluster> clusters = new ArrayList<>();
        if (options.systems().contains("synod")) {
            clusters.add(synod(Report.SYNOD, synod, folder.resolve("synod"), 0, variables, slowDisks));
        }
        if (options.against().isPresent()) {
            clusters.add(synod(Report.OTHER_BUILD, options.against().get(), folder.resolve("other"), 1,
                    variables, slowDisks));
        }
        if (options.rules()) {
            clusters.add(synod(Report.WITH_RULES, synod, folder.resolve("rules"), 2, variables, slowDisks));
        }
        if (options.optimizingCompiler()) {
            clusters.add(
                    synod(Report.OPTIMIZING, synod, folder.resolve("optimizing"), 3, variables, slowDisks));
        }
        if (options.uncached()) {
            clusters.add(synod(Report.UNCACHED, synod, folder.resolve("uncached"), 4, variables, slowDisks));
        }
        if (options.systems().contains("etcd")) {
            clusters.add(onDisks(folder.resolve("etcd"), slowDisks,
                    prefixes -> new EtcdCluster(etcd, folder.resolve("etcd"), prefixes, credentials,
                            network)));
        }
        if (options.systems().contains("zookeeper")) {
            clusters.add(onDisks(folder.resolve("zookeeper"), slowDisks,
                    prefixes -> new ZooKeeperCluster(folder.resolve("zookeeper"), prefixes, credentials,
                            network)));
        }
        created.addAll(clusters);
        return clusters;
    }

    private Cluster synod(String name, Path home, Path folder, int number, List<String> variables,
            boolean slowDisks) throws Exception {
        boolean rules = name.equals(Report.WITH_RULES);
        int port = rules ? 0 : zooKeeperPort(options, number);
        var settings = new SynodCluster.Settings(credentials, rules, name.equals(Report.OPTIMIZING),
                name.equals(Report.UNCACHED), port, variables, network);
        return onDisks(folder, slowDisks,
                prefixes -> new SynodCluster(name, home, folder, prefixes, settings));
    }

    private Cluster onDisks(Path folder, boolean slowDisks, Creation creation) throws IOException {
        if (!slowDisks) {
            return creation.with(Collections.nCopies(options.members(), List.of()));
        }
        List<SlowDisk> own = new ArrayList<>();
        for (int i = 0; i < options.members(); i++) {
            own.add(new SlowDisk(slowDisk, folder.resolve("disk-" + i)));
        }
        Cluster cluster = creation.with(own.stream().map(SlowDisk::prefix).toList());
        disks.put(cluster, own);
        return cluster;
    }

    /** The slow disks of the members of a cluster, if it has any. */
    List<SlowDisk> disksOf(Cluster cluster) {
        return disks.getOrDefault(cluster, List.of());
    }

    /** The first port for clients of ZooKeeper of a cluster of Synod; 0 if no scenario has such clients. */
    static int zooKeeperPort(Options options, int number) {
        boolean wanted = options.scenarios().stream()
                .anyMatch(scenario -> scenario.protocol == Scenario.Protocol.ZOOKEEPER);
        return wanted ? ZOOKEEPER_PORT + number * options.members() : 0;
    }
}
