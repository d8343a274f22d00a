package dev.synod.admin.volume;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.node.core.HostPort;
import dev.synod.paxos.Codec;
import dev.synod.paxos.Configuration;
import dev.synod.storage.FileDisk;
import dev.synod.storage.FileDiskRenewal;
import dev.synod.storage.LostCluster;
import dev.synod.storage.NotRecoverableException;
import dev.synod.storage.ReadOnlyFileDisk;
import dev.synod.storage.VolumeInspection;
import dev.synod.storage.VolumeKeys;
import dev.synod.storage.VolumeLimits;
import dev.synod.storage.VolumeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of recover and restore, and the steps that both take after reading the source. */
public final class Target {
    /** The help of {@code --into}. */
    public static final String INTO = "The folder for the new volume, which must be empty or not exist yet.";

    private static final int JOBS_SHOWN_MAX = 20;

    /** The folder of the new volume. */
    private Path folder = Path.of("");

    private boolean unattended;

    @Mixin private OutputOption output = new OutputOption();

    @Mixin private KeyOption key = new KeyOption();

    @Mixin private RevisionOptions revision = new RevisionOptions();

    // spotless:off
    @Option(names = "--cluster-id", paramLabel = "UUID",
            description = "The id of the new cluster. It must not have been used before; default is random.")
    private @Nullable UUID clusterId;

    @Option(names = "--member-id", paramLabel = "UUID",
            description = "The id of the new member. It must not have been used before; default is random.")
    private @Nullable UUID memberId;

    @Option(names = "--address", paramLabel = "HOST:PORT",
            description = """
                    Address where peers reach the new member; default is the address of the old one, if it \
                    is known.""")
    private @Nullable String address;

    @Option(names = "--yes",
            description = "Write the new volume. Without this option, only the plan is printed.")
    private boolean confirmed;
    // spotless:on

    /** Makes the warning about repeated fencing tokens an error, because nobody would read it. */
    public void runsUnattended() {
        unattended = true;
    }

    /** The keys of the old and the new volume. */
    public VolumeKeys keys() {
        return key.keys();
    }

    /** Whether the folder has the intact volume of the new cluster, from an earlier run with the same id. */
    public boolean isWritten(Path into) {
        if (clusterId == null || !Files.isDirectory(into)) {
            return false;
        }
        var disk = ReadOnlyFileDisk.at(into);
        VolumeReport report = VolumeInspection.inspect(key.decrypted(disk), disk.holder());
        return report.verdict() == VolumeReport.Verdict.SOUND && clusterId.equals(report.cluster());
    }

    /** The id by which a repeated run finds the volume; empty if it is random, or nothing is written. */
    public Optional<UUID> repeatableId() {
        return confirmed ? Optional.ofNullable(clusterId) : Optional.empty();
    }

    /** Ends the command if the old volume is encrypted with another key. */
    public void requireKey(Path survivor) {
        key.decrypted(ReadOnlyFileDisk.at(survivor));
    }

    /** Replaces the surviving volume by the new one, or continues an interrupted replacement. */
    public int renew(Path survivor, LostCluster.Damage damage)
            throws IOException, NotRecoverableException {
        revision.check();
        if (clusterId == null) {
            throw new CommandException(ExitStatus.USAGE, """
                    --in-place needs --cluster-id: an interrupted run continues when it is repeated with \
                    the same id""");
        }
        folder = survivor;
        try (FileDiskRenewal renewal = FileDiskRenewal.open(survivor, key.keys(), clusterId)) {
            boolean begun = renewal.isDone() || renewal.isWritten();
            if (!begun) {
                LostCluster lost = renewal.lostCluster(damage);
                String reached = address(lost);
                UUID member = memberId == null ? UUID.randomUUID() : memberId;
                NewEra newEra = NewEra.of(lost, clusterId, revision);
                if (confirmed) {
                    renewal.write(lost, member, reached, newEra.content());
                }
                show(lost, newEra, clusterId, member, reached);
            }
            if (!renewal.isDone()) {
                if (!confirmed) {
                    throw new CommandException(ExitStatus.USAGE,
                            "this recovery was interrupted; repeat the command with --yes to finish it");
                }
                renewal.finish();
            }
            if (begun) {
                showFinished(clusterId);
            }
        }
        return ExitStatus.OK.status();
    }

    private void showFinished(UUID cluster) {
        Path volume = folder.toAbsolutePath().normalize();
        output.print(new Tree().with("done", true).with("volume", volume.toString())
                .with("cluster", cluster.toString()),
                () -> "%s already belongs to the new cluster %s; start a member on it\n"
                        .formatted(volume, cluster));
    }

    /**
     * Prints the plan, and with {@code --yes} also writes the new volume.
     *
     * @param into the folder for the new volume; null if the user gave {@code --in-place} instead
     */
    public int begin(LostCluster lost, @Nullable Path into) throws IOException, NotRecoverableException {
        revision.check();
        if (into == null) {
            throw new CommandException(ExitStatus.USAGE,
                    "--in-place cannot be used with a backup; use --into DIR");
        }
        folder = into;
        refuseOccupied(into);
        String reached = address(lost);
        UUID cluster = clusterId == null ? UUID.randomUUID() : clusterId;
        UUID member = memberId == null ? UUID.randomUUID() : memberId;
        NewEra newEra = NewEra.of(lost, cluster, revision);
        if (unattended && newEra.revisionBefore() > RevisionOptions.clock()
                && !revision.isChosen(newEra.revisionAfter())) {
            throw new CommandException(ExitStatus.USAGE, """
                    the revision of the backup is ahead of the clock, so fencing tokens could repeat; set \
                    spec.bootstrap.firstRevision (--first-revision) above %s and above the tokens of all \
                    earlier clusters, and raise it for each restore""".formatted(newEra.revisionAfter()));
        }
        if (confirmed) {
            try (FileDisk disk = FileDisk.open(folder)) {
                lost.begin(key.decrypted(disk), VolumeLimits.DEFAULT, cluster, member, reached,
                        newEra.content());
            }
        }
        show(lost, newEra, cluster, member, reached);
        return ExitStatus.OK.status();
    }

    private void show(LostCluster lost, NewEra newEra, UUID cluster, UUID member, String reached) {
        Tree tree = tree(lost, newEra, cluster, member, reached);
        output.print(tree, () -> text(lost, newEra, cluster, member, reached));
        if (!confirmed) {
            throw new CommandException(ExitStatus.USAGE, """
                    nothing was written yet; first stop all members of the old cluster permanently, then \
                    repeat the command with --yes""");
        }
    }

    /** Rejects a folder with a volume early, before {@link LostCluster#begin} would. */
    private void refuseOccupied(Path into) throws IOException {
        if (!Files.isDirectory(into)) {
            return;
        }
        try (Stream<Path> entries = Files.list(into)) {
            boolean holdsVolume = entries.anyMatch(entry -> entry.endsWith("identity"));
            if (holdsVolume && !isEmptyVolume(into)) {
                throw new CommandException(ExitStatus.CANNOT_CREATE,
                        "%s already contains a volume; choose an empty folder, or one that does not exist yet"
                                .formatted(into));
            }
        }
    }

    private static boolean isEmptyVolume(Path into) {
        var disk = ReadOnlyFileDisk.at(into);
        return VolumeInspection.inspect(disk, disk.holder())
                .verdict() == VolumeReport.Verdict.EMPTY;
    }

    private String address(LostCluster lost) {
        String reached = address == null ? lost.address() : address;
        if (reached == null) {
            throw new CommandException(ExitStatus.USAGE, """
                    the %s does not contain an address for the new member; set one with --address, such as \
                    127.0.0.1:7401"""
                    .formatted(lost.source()));
        }
        HostPort parsed = HostPort.parse(reached);
        if (parsed == null || parsed.port() == 0 || reached.contains("/") || !Codec.isAddress(reached)) {
            throw new CommandException(ExitStatus.USAGE,
                    "--address is '%s'; allowed: HOST:PORT of at most %s bytes, such as 127.0.0.1:7401"
                            .formatted(reached, Configuration.ADDRESS_BYTES_MAX));
        }
        return reached;
    }

    private Tree tree(LostCluster lost, NewEra newEra, UUID cluster, UUID member, String reached) {
        return new Tree()
                .with("done", confirmed)
                .with("source", lost.source())
                .with("oldCluster", lost.cluster().toString())
                .with("snapshotIndex", lost.index())
                .with("decidedIndex", lost.decided())
                .with("lastIndex", lost.last())
                .with("revisionBefore", newEra.revisionBefore())
                .with("revisionAfter", newEra.revisionAfter())
                .with("sessions", newEra.sessions())
                .with("locks", newEra.locks())
                .with("elections", newEra.elections())
                .with("jobsInDoubt", newEra.jobsInDoubt())
                .with("losses", List.copyOf(lost.losses()))
                .with("volume", folder.toAbsolutePath().normalize().toString())
                .with("cluster", cluster.toString())
                .with("member", member.toString())
                .with("address", reached);
    }

    private String text(LostCluster lost, NewEra newEra, UUID cluster, UUID member, String reached) {
        StringBuilder text = new StringBuilder();
        text.append("from       ").append(lost.source()).append(", cluster ").append(lost.cluster())
                .append('\n');
        text.append("holds      entries up to ").append(lost.last());
        if (lost.decided() < lost.last()) {
            text.append("; those after ").append(lost.decided())
                    .append(" are not known to have been decided, and are kept");
        }
        text.append("\n           ").append(newEra.sessions()).append(" sessions, ").append(newEra.locks())
                .append(" locks and ").append(newEra.elections())
                .append(" elections in use; sessions not renewed will expire\n");
        for (String loss : lost.losses()) {
            text.append("LOST       ").append(loss).append('\n');
        }
        List<String> jobs = newEra.jobsInDoubt();
        if (!jobs.isEmpty()) {
            text.append("""
                    jobs       %s%s
                               may have run since, and do not repeat those runs; see synodctl job show
                    """.formatted(String.join(", ", jobs.stream().limit(JOBS_SHOWN_MAX).toList()),
                    jobs.size() > JOBS_SHOWN_MAX ? " and " + (jobs.size() - JOBS_SHOWN_MAX) + " more" : ""));
        }
        text.append("revision   ").append(newEra.revisionBefore()).append(" -> ")
                .append(newEra.revisionAfter()).append(": every fencing token will be greater\n");
        if (newEra.revisionBefore() > RevisionOptions.clock()) {
            text.append("""
                    WARNING    the old revision is ahead of the clock, so a second cluster from this source \
                    would repeat these tokens: give it --era 2
                    """);
        }
        text.append(confirmed ? "wrote      " : "would be   ").append(folder.toAbsolutePath().normalize())
                .append('\n');
        if (confirmed) {
            text.append("cluster    ").append(cluster).append(", new\n");
            text.append("member     ").append(member).append(", its only voter, at ").append(reached)
                    .append('\n');
            text.append("""
                    next       start a member on this volume, then add others; never start an old member \
                    again
                    """);
        }
        return text.toString();
    }
}
