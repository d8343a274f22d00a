package dev.synod.cli.dev;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.port.AdminPort;
import dev.synod.admin.v1.InitialMember;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.admin.v1.Phase;
import dev.synod.state.InitialState;
import dev.synod.state.Level;
import dev.synod.storage.ReadOnlyFileDisk;
import dev.synod.storage.VolumeInspection;
import dev.synod.storage.VolumeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Creates a cluster once. The order of the steps prevents that one cluster becomes two:
 *
 * <ol>
 *   <li>Before any process starts ({@link #check}): if the latch is set, the cluster exists. If not, no
 *   volume may have been used by a voter that voted, because then the latch was lost, and perhaps other data
 *   too.
 *   <li>The empty volume of every voter is formatted with the same initial configuration and state. No voter
 *   votes yet.
 *   <li>The latch, a durable file, is written.
 *   <li>Every voter is activated and starts to vote. After a crash this step is repeated.
 * </ol>
 *
 * Once the latch is set, an empty volume is never formatted again, because the earlier votes of its member
 * are lost.
 */
final class Bootstrap {
    private final StateFolder state;
    private final Plan plan;

    Bootstrap(StateFolder state, Plan plan) {
        this.state = state;
        this.plan = plan;
    }

    /** Whether the cluster must be created; throws if the files do not show that safely. */
    boolean check() throws IOException {
        if (state.isInitialised(plan.cluster())) {
            return false;
        }
        for (MemberPlan member : plan.members()) {
            checkUnused(member, state.volume(member));
        }
        return true;
    }

    private void checkUnused(MemberPlan member, Path volume) {
        if (!Files.exists(volume)) {
            return;
        }
        ReadOnlyFileDisk disk = ReadOnlyFileDisk.at(volume);
        VolumeReport report = VolumeInspection.inspect(disk, disk.holder());
        if (report.verdict() == VolumeReport.Verdict.EMPTY) {
            return;
        }
        VolumeReport.Log log = report.log();
        boolean formattedForThis =
                plan.cluster().equals(report.cluster()) && member.id().equals(report.member());
        if (formattedForThis && log != null && !log.activated()) {
            return; // interrupted between formatting and latch: no voter has voted
        }
        throw new CommandException(ExitStatus.DATA, """
                the volume %s was in use (%s), but the latch %s is missing, so the cluster is not created \
                again. If only this file was lost, write %s into it. Otherwise use another folder, and see \
                synodctl volume recover"""
                .formatted(volume, log == null ? report.verdict() : "it holds entries up to " + log.last(),
                        state.latch(), plan.cluster()));
    }

    /** Creates the cluster. The processes of all members must answer already. */
    void run(Map<MemberPlan, AdminPort> ports) throws IOException {
        List<InitialMember> voters = plan.voters().stream()
                .map(voter -> InitialMember.newBuilder()
                        .setMemberId(voter.id().toString()).setAddress(voter.address()).build())
                .toList();
        // After an interruption, the other volumes must get the revision of those that are formatted.
        InitialState initial = plan.voters().stream().map(voter -> port(ports, voter).status())
                .filter(status -> status.getPhase() == Phase.PHASE_RUNNING).findFirst()
                .map(status -> new InitialState(Level.KNOWN, status.getRevision()))
                .orElseGet(() -> InitialState.ofClock(System.currentTimeMillis()));
        for (MemberPlan voter : plan.voters()) {
            port(ports, voter).format(plan.cluster(), voter.id(), voters, initial);
        }
        // Another release may have formatted some volumes before it was interrupted.
        if (plan.voters().stream().map(voter -> port(ports, voter).digest()).distinct().count() > 1) {
            throw new CommandException(ExitStatus.DATA, """
                    another release began to create the cluster in %s, and the volumes have different \
                    initial states. They contain no data: delete the folder, or use another one"""
                    .formatted(state.path()));
        }
        state.initialise(plan.cluster());
        activate(ports);
    }

    /**
     * Continues a cluster that exists. The processes of all members must answer already.
     *
     * @return voters with empty volumes; they are left out, because their earlier votes are lost
     * @throws CommandException if a volume belongs to another member, or too few voters are left
     */
    List<MemberPlan> resume(Map<MemberPlan, AdminPort> ports) {
        List<MemberPlan> empty = new ArrayList<>();
        for (MemberPlan member : plan.members()) {
            MemberStatus status = port(ports, member).status();
            checkOwned(member, status);
            if (status.getPhase() == Phase.PHASE_EMPTY && member.voter()) {
                empty.add(member);
            }
        }
        int voters = plan.voters().size();
        if (voters - empty.size() <= voters / 2) {
            throw new CommandException(ExitStatus.DATA, """
                    the cluster in %s exists, but %s of the volumes of its %s voters are empty, and the \
                    other voters have no quorum. Restore the volumes, use another folder for a new cluster, \
                    or create one from a remaining volume with synodctl volume recover"""
                    .formatted(state.path(), empty.size(), voters));
        }
        if (empty.isEmpty()) {
            activate(ports); // the previous start may have crashed before the activation
        }
        return empty;
    }

    private void checkOwned(MemberPlan member, MemberStatus status) {
        boolean known = !status.getClusterId().isEmpty() && !status.getMemberId().isEmpty();
        if (known && !(status.getClusterId().equals(plan.cluster().toString())
                && status.getMemberId().equals(member.id().toString()))) {
            throw new CommandException(ExitStatus.DATA, """
                    the volume %s belongs to member %s of cluster %s, not to %s, %s of cluster %s: restore \
                    the right volume, or use another folder"""
                    .formatted(state.volume(member), status.getMemberId(), status.getClusterId(),
                            member.name(), member.id(), plan.cluster()));
        }
    }

    private void activate(Map<MemberPlan, AdminPort> ports) {
        for (MemberPlan voter : plan.voters()) {
            port(ports, voter).activate(plan.cluster());
        }
    }

    private static AdminPort port(Map<MemberPlan, AdminPort> ports, MemberPlan member) {
        AdminPort port = ports.get(member);
        if (port == null) {
            throw new IllegalStateException("no admin port of " + member.name());
        }
        return port;
    }
}
