package dev.synod.cli.cluster;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Tree;
import dev.synod.admin.port.AdminOptions;
import dev.synod.admin.port.AdminPort;
import dev.synod.admin.v1.ConfiguredMember;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.cli.command.Spans;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows whether the cluster can return to its previous release, or finishes an upgrade. */
@Command(name = "upgrade",
        description = {"Show whether the cluster can return to its previous release, or finish an upgrade.",
            "",
            """
                    With --finish, the members begin to use the data formats of the new release. After that \
                    the cluster cannot return to the previous one.""",
            ""},
        footer = {"", "Examples:",
            "  synodctl upgrade",
            "  synodctl upgrade --finish"})
public final class UpgradeCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Option(names = "--finish",
            description = """
                    Use the newest data formats that all members support. This cannot be undone. On \
                    Kubernetes, set spec.upgrade.level instead.""")
    private boolean finish;
    // spotless:on

    @Override
    public Integer call() throws IOException {
        MemberStatus leader;
        try (AdminPort port = options.open()) {
            MemberStatus asked = port.status();
            String address = leaderOf(asked);
            if (address.isEmpty()) {
                leader = shown(port, asked);
            } else {
                try (AdminPort other = options.open(address)) {
                    leader = shown(other, other.status());
                }
            }
        }
        Tree tree = new Tree().with("level", Math.max(1, leader.getLevel()))
                .with("levelSupported", Math.max(1, leader.getLevelSupported()))
                .with("canGoBack", canGoBack(leader));
        if (leader.hasRaisesLevelIn()) {
            tree.with("raisesLevelInSeconds", leader.getRaisesLevelIn().getSeconds());
        }
        output.print(tree, () -> text(leader));
        return ExitStatus.OK.status();
    }

    private MemberStatus shown(AdminPort port, MemberStatus status) {
        if (!finish) {
            return status;
        }
        port.raiseLevel();
        return port.status();
    }

    /** The admin port of the leader; empty if the member itself leads, or does not know the leader. */
    private static String leaderOf(MemberStatus status) {
        return status.getLeader().equals(status.getMemberId())
                ? ""
                : status.getConfiguration().getMembersList().stream()
                        .filter(member -> member.getMemberId().equals(status.getLeader()))
                        .map(ConfiguredMember::getAddress).map(MembersCommand::adminAddress).findFirst()
                        .orElse("");
    }

    private static boolean canGoBack(MemberStatus status) {
        return status.getLevelSupported() > status.getLevel();
    }

    private static String text(MemberStatus status) {
        int level = Math.max(1, status.getLevel());
        if (!canGoBack(status)) {
            return "Data formats: level " + level + (level == 1
                    ? ", which every release supports."
                    : ". The cluster cannot return to a release that does not support it.") + "\n";
        }
        String until = status.hasRaisesLevelIn()
                ? "for another " + Spans.rough(Duration.ofSeconds(status.getRaisesLevelIn().getSeconds()))
                : "until the upgrade is finished";
        return String.format("""
                Data formats: level %d; all members support level %d.%nThe cluster can return to its \
                previous release %s.%n""", level, status.getLevelSupported(),
                until);
    }
}
