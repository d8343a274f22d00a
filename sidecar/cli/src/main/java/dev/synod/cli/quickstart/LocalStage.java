package dev.synod.cli.quickstart;

import dev.synod.admin.v1.GetDigestResponse;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.cli.command.Spans;
import dev.synod.cli.dev.LocalCluster;
import dev.synod.cli.dev.LocalCluster.LocalMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Runs the quickstart with members that are processes on this machine. */
final class LocalStage implements Stage {
    private static final int APPLICATIONS = 3;

    private final LocalCluster cluster;

    LocalStage(LocalCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public String title() {
        return "Three members start, each as its own process";
    }

    @Override
    public Duration start(Figures figures, Report report) throws IOException, InterruptedException {
        long began = System.nanoTime();
        cluster.start();
        Duration took = Duration.ofNanos(System.nanoTime() - began);
        figures.started.addAll(footprints());
        for (Figures.Footprint process : figures.started) {
            report.say("%-9s process %-7d started in %-6s %4d MiB resident", process.name(), process.pid(),
                    Spans.rough(process.start()), process.residentKib() / 1_024);
        }
        return took;
    }

    @Override
    public List<String> endpoints() {
        return cluster.members().stream().limit(APPLICATIONS).map(member -> member.plan().endpoint())
                .toList();
    }

    @Override
    public @Nullable String leader() {
        LocalMember leader = cluster.leader();
        return leader == null ? null : leader.name();
    }

    private LocalMember member(String name) {
        return cluster.members().stream().filter(member -> member.name().equals(name)).findFirst()
                .orElseThrow();
    }

    @Override
    public String weapon(String name) {
        ProcessHandle handle = member(name).process().handle();
        return "process " + (handle == null ? 0 : handle.pid()) + " is killed (SIGKILL)";
    }

    @Override
    public void kill(String name) {
        member(name).process().kill();
    }

    @Override
    public void bringBack(String name) throws InterruptedException {
        LocalMember member = member(name);
        member.process().startAgain();
        cluster.awaitReady(member);
    }

    @Override
    public List<Figures.Footprint> footprints() {
        List<Figures.Footprint> processes = new ArrayList<>();
        for (Map.Entry<LocalMember, @Nullable MemberStatus> entry : cluster.statuses().entrySet()) {
            ProcessHandle handle = entry.getKey().process().handle();
            if (handle != null) {
                processes.add(new Figures.Footprint(entry.getKey().name(), handle.pid(),
                        cluster.startTime(entry.getKey()), ResidentMemory.kibOf(handle.pid())));
            }
        }
        return processes;
    }

    @Override
    public boolean comparesStates() {
        return true;
    }

    @Override
    public List<Digest> digests() {
        List<Digest> digests = new ArrayList<>();
        for (LocalMember member : cluster.members()) {
            GetDigestResponse digest = member.admin().digest();
            digests.add(new Digest(member.name(), digest.getAppliedIndex(), digest.getRevision(),
                    digest.getDigest()));
        }
        return digests;
    }

    @Override
    public String whereLogsAre() {
        return cluster.keepLogs();
    }
}
