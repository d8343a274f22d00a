package dev.synod.image;

import dev.synod.launcher.Await;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.Credentials;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.Distribution.Start;
import dev.synod.launcher.SidecarProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Writes the AOT caches. A cache speeds up only what happened in its training:
 *
 * <ol>
 *   <li>Three members, with TLS as in production, form a cluster. One of them gets data and is shut down.
 *   <li>This member is started again for the training. It reads its volume, follows, becomes the leader,
 *   serves an application, takes snapshots, transfers the leadership, and serves again as a follower. Then
 *   its leader is killed, and it takes part in the election.
 *   <li>An agent moves a session from that leader to this member, serves an application, and ends. This is
 *   the training of its cache.
 *   <li>synodctl acquires a lock through the member. This is the training of its cache.
 *   <li>After SIGTERM, the member shuts down, exits with 0, and its JVM writes the cache.
 * </ol>
 */
public final class Training {
    private static final List<String> FLAGS = List.of("--snapshot-entries", "500", "--segment-bytes", "1MiB",
            "--election-timeout", "3s"); // no leader change on a busy machine
    private static final int WRITES = 2_000;

    private final Distribution distribution;
    private final Path work;

    private Training(Distribution distribution, Path work) {
        this.distribution = distribution;
        this.work = work;
    }

    /**
     * The arguments are the distribution, an empty working folder, and the files for the caches of a member,
     * of an agent and of synodctl.
     */
    public static void main(String[] arguments) throws Exception {
        if (arguments.length != 5) {
            System.err.println("usage: Training DISTRIBUTION WORK SIDECAR-CACHE AGENT-CACHE SYNODCTL-CACHE");
            System.exit(64);
        }
        new Training(Distribution.in(arguments[0]), Path.of(arguments[1]).toAbsolutePath())
                .run(Path.of(arguments[2]).toAbsolutePath(), Path.of(arguments[3]).toAbsolutePath(),
                        Path.of(arguments[4]).toAbsolutePath());
    }

    private void run(Path sidecarCache, Path agentCache, Path synodctlCache)
            throws IOException, InterruptedException, GeneralSecurityException {
        Credentials credentials = Certificate.make(Files.createDirectories(work));
        try (SidecarProcess first =
                new SidecarProcess(distribution, work.resolve("first"), credentials, FLAGS);
                SidecarProcess second =
                        new SidecarProcess(distribution, work.resolve("second"), credentials, FLAGS);
                SidecarProcess third =
                        new SidecarProcess(distribution, work.resolve("third"), credentials, FLAGS);
                SidecarProcess agent = new SidecarProcess(distribution, work.resolve("agent"), credentials,
                        SidecarProcess.agentFlags(List.of(first, second)))) {
            List<SidecarProcess> members = List.of(first, second, third);
            for (SidecarProcess member : members) {
                member.start(new Start.Uncached());
            }
            members.forEach(SidecarProcess::awaitStarted);
            SidecarProcess.formCluster(members);
            try (Application application = new Application(first)) {
                application.write(WRITES);
            }
            first.end();
            agent.start(new Start.Training(agentCache));
            agent.awaitReady(); // with the second member

            say("the sidecar: it follows, leads, serves, and ends");
            first.start(new Start.Training(sidecarCache));
            first.awaitReady();
            SidecarProcess.makeLeader(first, members);
            try (Application application = new Application(first)) {
                application.useEverything();
                application.write(WRITES);
                SidecarProcess.makeLeader(second, members);
                application.useEverything();
                application.write(WRITES / 4);
            }
            say("an agent: it moves, serves, and ends");
            try (Application application = new Application(agent)) {
                application.useEverything();
                second.handle().destroyForcibly(); // or the first failure of a leader would load classes
                Await.until("another leader; see the logs in " + work, () -> first.leads() || third.leads());
                first.awaitReady();
                application.useEverything();
                application.write(WRITES / 20);
            }
            agent.handle().destroy(); // it writes its cache while the training continues
            if (!first.scrape()) {
                throw new IllegalStateException("the member returned no metrics");
            }
            say("synodctl: it acquires a lock");
            trainSynodctl(first, synodctlCache);
            say("writing the cache of the sidecar");
            first.end();
            Await.until("the agent to end; see " + agent.log(), () -> agent.exitStatus() != null);
            agent.end(); // checks its status
            for (Path cache : List.of(sidecarCache, agentCache, synodctlCache)) {
                if (!Files.isRegularFile(cache)) {
                    throw new IllegalStateException(
                            "the JVM did not write the cache " + cache + "; see the logs in " + work);
                }
            }
        }
    }

    private void trainSynodctl(SidecarProcess through, Path cache) throws IOException, InterruptedException {
        File log = work.resolve("synodctl.log").toFile();
        // With an option before the command, synodctl loads the classes of all commands.
        ProcessBuilder synodctl = distribution.synodctl(new Start.Training(cache),
                List.of("--ttl=10s", "lock", "run", "training/synodctl", "--", "true"));
        synodctl.environment().put("SYNOD_ENDPOINT", through.endpoint());
        Process running = synodctl.redirectErrorStream(true).redirectOutput(log).start();
        if (!running.waitFor(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS) || running.exitValue() != 0) {
            running.destroyForcibly();
            throw new IllegalStateException("synodctl failed; see " + log);
        }
    }

    private static void say(String what) {
        System.err.println("training: " + what);
    }
}
