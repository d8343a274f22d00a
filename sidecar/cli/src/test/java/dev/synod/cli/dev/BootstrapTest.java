package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.port.AdminPort;
import dev.synod.admin.v1.Phase;
import dev.synod.node.core.Resolver;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.paxos.Configuration;
import dev.synod.state.InitialState;
import dev.synod.state.Level;
import dev.synod.storage.FileDisk;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeLimits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The creation of a local cluster, and the decisions before it. */
final class BootstrapTest {
    private static final VolumeLimits LIMITS = VolumeLimits.withSegments(64 << 10);

    @TempDir private Path folder = Path.of("");

    private static final Plan PLAN = new Plan(new UUID(1, 1), "c", List.of(
            new MemberPlan("member-0", new UUID(1, 2), true, new Ports(1, 2, 3, 4, 5))));

    private void format(UUID cluster, boolean activated) throws Exception {
        try (FileDisk disk = FileDisk.open(folder.resolve("member-0"));
                Volume volume = Volume.open(disk, LIMITS)) {
            volume.format(cluster, new UUID(1, 2),
                    Configuration.initial(List.of(new UUID(1, 2)), List.of("a:1")), activated);
        }
    }

    private boolean check() throws Exception {
        try (StateFolder state = StateFolder.kept(folder)) {
            state.store(PLAN);
            return new Bootstrap(state, PLAN).check();
        }
    }

    @Test
    void aClusterIsCreatedInAnEmptyFolder() throws Exception {
        assertThat(check()).isTrue();
    }

    @Test
    void aClusterIsNotCreatedAgainOnceTheLatchIsSet() throws Exception {
        try (StateFolder state = StateFolder.kept(folder)) {
            state.store(PLAN);
            state.initialise(PLAN.cluster());
            assertThat(new Bootstrap(state, PLAN).check()).isFalse();
        }
    }

    @Test
    void anInterruptedBootstrapContinuesBeforeTheLatchIsSet() throws Exception {
        check();
        format(PLAN.cluster(), false);
        assertThat(check()).isTrue();
    }

    @Test
    @Tag("whole")
    void anInterruptedBootstrapGivesAllVotersTheSameRevision() throws Exception {
        List<MemberPlan> voters = new ArrayList<>();
        List<LoopbackMember> members = new ArrayList<>();
        Map<MemberPlan, AdminPort> ports = new LinkedHashMap<>();
        try (StateFolder state = StateFolder.kept(folder)) {
            for (String name : List.of("member-0", "member-1", "member-2")) {
                var member =
                        new LoopbackMember(LoopbackMember.settings(folder.resolve(name), name, "127.0.0.1"),
                                (code, message, cause) -> {}, Resolver.SYSTEM);
                members.add(member);
                voters.add(new MemberPlan(name, member.id(), true, new Ports(1, 2, 3, 4, 5),
                        member.node().ports().ofPeers()));
                ports.put(voters.getLast(), new AdminPort(member.address(Setting.LISTEN_ADMIN)));
            }
            var plan = new Plan(PLAN.cluster(), "c", voters);
            members.get(1).node().format(plan.cluster(), voters.get(1).id(),
                    Configuration.initial(voters.stream().map(MemberPlan::id).toList(),
                            voters.stream().map(MemberPlan::address).toList()),
                    new InitialState(Level.KNOWN, 77));
            members.get(1).node().close();
            members.get(1).restart();
            await().atMost(Duration.ofMinutes(1)).until(() -> ports.values().stream()
                    .map(AdminPort::statusIfAny)
                    .allMatch(status -> status != null && status.getPhase() != Phase.PHASE_STARTING));

            new Bootstrap(state, plan).run(ports);

            assertThat(ports.values()).allMatch(port -> port.status().getRevision() == 77);
        } finally {
            ports.values().forEach(AdminPort::close);
            members.forEach(LoopbackMember::close);
        }
    }

    @Test
    void aVolumeThatMayHaveVotedWithoutALatchPreventsTheBootstrap() throws Exception {
        check();
        format(PLAN.cluster(), true);
        assertThatThrownBy(this::check).isInstanceOf(CommandException.class)
                .hasMessageContaining("latch").hasMessageContaining(PLAN.cluster().toString());
    }

    @Test
    void aVolumeOfAnotherClusterPreventsTheBootstrap() throws Exception {
        check();
        format(new UUID(9, 9), false);
        assertThatThrownBy(this::check).isInstanceOf(CommandException.class);
    }

    @Test
    void aLatchOfAnotherClusterIsRefused() throws Exception {
        check();
        Files.writeString(folder.resolve("initialised"), new UUID(9, 9) + "\n");
        assertThatThrownBy(this::check).isInstanceOf(CommandException.class)
                .hasMessageContaining(new UUID(9, 9).toString());
    }

    @Test
    void aPlanIsReadAsItWasWritten() throws Exception {
        Path file = folder.resolve("plan");
        Plan plan = PLAN.withObservers(2);
        plan.write(file);
        assertThat(Plan.read(file)).isEqualTo(plan);
    }

    @Test
    void aFolderWithOtherFilesIsRefused() throws Exception {
        Files.writeString(folder.resolve("holiday.jpg"), "x");
        assertThatThrownBy(() -> StateFolder.kept(folder)).isInstanceOf(CommandException.class)
                .hasMessageContaining("holiday.jpg");
    }

    @Test
    void aFolderInUseIsRefused() throws Exception {
        try (StateFolder held = StateFolder.kept(folder)) {
            assertThat(held.isKept()).isTrue();
            assertThatThrownBy(() -> StateFolder.kept(folder)).isInstanceOf(CommandException.class)
                    .hasMessageContaining("in use");
        }
    }
}
