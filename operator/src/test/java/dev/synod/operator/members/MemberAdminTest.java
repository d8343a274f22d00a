package dev.synod.operator.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.synod.operator.members.MemberAdmin.ObservedMembers;
import dev.synod.operator.members.MemberAdmin.Target;
import dev.synod.operator.members.MemberException.Reason;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.plan.Confirmed;
import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.ObservedMember;
import dev.synod.operator.plan.ObservedMember.Phase;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.tls.CertificateAuthority;
import dev.synod.operator.tls.Holder;
import dev.synod.operator.tls.KeyMaterial;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("whole")
@Timeout(120)
final class MemberAdminTest {
    private static final Slot FIRST = Slot.voter(0);
    private static final Slot SECOND = Slot.voter(1);
    private static final Slot THIRD = Slot.voter(2);

    /** Three voters for the tests that leave the configuration as it is. The others start their own. */
    private static RealMembers shared;

    @TempDir Path folder;

    @BeforeAll
    static void start(@TempDir Path folderOfShared) throws Exception {
        shared = RealMembers.running(folderOfShared, 3);
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    private static Confirmed confirmed(RealMembers members) {
        return await().atMost(RealMembers.PATIENCE)
                .until(() -> members.admin.look(members.target()).confirmed(), Objects::nonNull);
    }

    private static MemberException refused(ThrowingCallable call) {
        return catchThrowableOfType(MemberException.class, call);
    }

    private static Slot other(Slot than) {
        return than.equals(FIRST) ? SECOND : FIRST;
    }

    private static boolean has(RealMembers members, UUID id, boolean voter) {
        Confirmed confirmed = members.admin.look(members.target()).confirmed();
        return confirmed != null && confirmed.established()
                && confirmed.members().stream().anyMatch(one -> one.id().equals(id) && one.voter() == voter);
    }

    private static UUID newcomer(RealMembers members, Slot slot) throws Exception {
        UUID id = UUID.randomUUID();
        members.start(slot);
        members.admin.format(members.target(), slot, members.cluster, id, List.of(), null);
        members.admin.addObserver(members.target(), id, slot);
        await().atMost(RealMembers.PATIENCE).until(() -> {
            ObservedMembers observation = members.admin.look(members.target());
            ObservedMember there = observation.members().get(slot);
            return there != null && there.ready() && observation.confirmed() != null
                    && there.applied() >= observation.confirmed().decided();
        });
        return id;
    }

    @Test
    void theTroublesOfAnObservedClusterComeFromAllMembersAndItsLeader() {
        confirmed(shared);

        await().atMost(RealMembers.PATIENCE)
                .untilAsserted(() -> assertThat(shared.admin.troubles(shared.target().names()))
                        .isEqualTo(new ReportedTroubles(List.of(), true, true)));
    }

    @Test
    void membersBeginWhenTheyAreFormattedAndActivated() throws Exception {
        try (RealMembers members = new RealMembers(folder)) {
            members.startVoters(3);
            ObservedMembers empty = members.admin.look(members.target());
            assertThat(empty.members()).containsOnlyKeys(FIRST, SECOND, THIRD);
            assertThat(empty.members().values()).extracting(ObservedMember::phase).containsOnly(Phase.EMPTY);
            assertThat(empty.members().values()).extracting(ObservedMember::startLevelMax)
                    .containsOnly(RealMembers.START.level());
            assertThat(empty.confirmed()).isNull();
            members.begin();
            Confirmed confirmed = confirmed(members);
            assertThat(confirmed.epoch()).isZero();
            assertThat(confirmed.members()).containsExactlyInAnyOrder(
                    new Configured(members.initial.get(0), true, FIRST),
                    new Configured(members.initial.get(1), true, SECOND),
                    new Configured(members.initial.get(2), true, THIRD));
            ObservedMember there = Objects.requireNonNull(
                    members.admin.look(members.target()).members().get(SECOND));
            assertThat(there.id()).isEqualTo(members.initial.get(1));
            assertThat(there.cluster()).isEqualTo(members.cluster);
            assertThat(there.activated()).isTrue();
            assertThat(there.version()).isNotEmpty();
        }
    }

    @Test
    void formattingAndActivatingTwiceChangesNothing() {
        Confirmed before = confirmed(shared);
        shared.begin();
        assertThat(confirmed(shared).members()).isEqualTo(before.members());
    }

    @Test
    void aNewMemberCatchesUpAndReplacesAVoter() throws Exception {
        try (RealMembers members = RealMembers.running(folder, 3)) {
            UUID newcomer = newcomer(members, Slot.voter(3));
            List<UUID> voters = List.of(members.initial.get(0), members.initial.get(1), newcomer);
            members.admin.reconfigure(members.target(), confirmed(members).epoch(), voters);
            await().atMost(RealMembers.PATIENCE).until(() -> has(members, newcomer, true));
            assertThat(confirmed(members).epoch()).isOne();
            UUID observer = newcomer(members, Slot.observer(0));
            await().atMost(RealMembers.PATIENCE).until(() -> has(members, observer, false));
            members.admin.removeObserver(members.target(), observer);
            assertThat(confirmed(members).members()).extracting(Configured::id)
                    .containsExactlyInAnyOrderElementsOf(voters);
        }
    }

    @Test
    void aChangeDecidedInAnotherEpochIsRefused() {
        MemberException refusal =
                refused(() -> shared.admin.reconfigure(shared.target(), 7, shared.initial));
        assertThat(refusal.reason()).isEqualTo(Reason.NOT_ALLOWED);
        assertThat(refusal.maybeApplied()).isFalse();
        assertThat(refusal).hasMessageContaining("orders-");
    }

    @Test
    void leadershipIsTransferredAndATransferToTheLeaderDoesNothing() {
        UUID heir = shared.initial.get(other(shared.leader()).ordinal());
        shared.admin.transferLeadership(shared.target(), heir);
        await().atMost(RealMembers.PATIENCE).until(() -> heir.equals(confirmed(shared).leader()));
        shared.admin.transferLeadership(shared.target(), heir);
        assertThat(confirmed(shared).leader()).isEqualTo(heir);
    }

    @Test
    void aFollowerNamesTheLeader() {
        Slot leader = shared.leader();
        UUID self = shared.initial.get(other(leader).ordinal());
        try (Channels channels = new Channels(List.of())) {
            MemberException refusal = refused(() -> new MemberCommand(channels, shared.target(), "ask")
                    .at(other(leader), stub -> stub.transferLeadership(
                            dev.synod.admin.v1.TransferLeadershipRequest.newBuilder()
                                    .setTarget(self.toString()).build())));
            assertThat(refusal.reason()).isEqualTo(Reason.NOT_LEADER);
            assertThat(refusal.leader()).isEqualTo(leader);
        }
    }

    @Test
    void anObservationEndsEvenIfAMemberIsDownAndAnotherDoesNotRespond() throws Exception {
        try (RealMembers members = RealMembers.running(folder, 3)) {
            Slot down = members.leader();
            members.crash(down);
            InetAddress elsewhere = InetAddress.ofLiteral(OwnAddress.of(248)); // the port is free there
            try (ServerSocket mute = new ServerSocket(members.target().adminPort(), 5, elsewhere)) {
                members.hosts.put(Slot.voter(9), mute.getInetAddress().getHostAddress());
                assertThat(confirmed(members).leader()).isNotEqualTo(members.initial.get(down.ordinal()));
                ObservedMembers observation = members.admin.look(members.target());
                assertThat(observation.members()).hasSize(2).doesNotContainKey(down);
                assertThat(observation.silent()).containsOnlyKeys(down, Slot.voter(9));
                assertThat(observation.silent().get(down)).contains("refused", "NetworkPolicy");
            }
        }
    }

    @Test
    void withoutAQuorumMembersAreObservedButNothingIsConfirmed() throws Exception {
        try (RealMembers members = RealMembers.running(folder, 3)) {
            members.crash(FIRST);
            members.crash(SECOND);
            ObservedMembers observation = members.admin.look(members.target());
            assertThat(observation.members()).containsOnlyKeys(THIRD);
            assertThat(observation.confirmed()).isNull();
        }
    }

    @Test
    void membersThatCannotReachEachOtherAreReportedWithThePortUntilTheyCan() throws Exception {
        try (RealMembers members = new RealMembers(folder)) {
            members.resolves = false;
            members.startVoters(3);
            Target target = members.target();
            for (int ordinal = 0; ordinal < 3; ordinal++) {
                members.admin.format(target, Slot.voter(ordinal), members.cluster,
                        members.initial.get(ordinal), members.initial, RealMembers.START);
            }
            await().atMost(RealMembers.PATIENCE).untilAsserted(
                    () -> assertThat(members.admin.look(target).unlinked().values()).hasSize(3)
                            .allMatch(it -> it.contains("the other members on port " + target.peerPort())));
            members.resolves = true;
            await().atMost(RealMembers.PATIENCE).untilAsserted(() -> {
                ObservedMembers observation = members.admin.look(target);
                assertThat(observation.members()).hasSize(3);
                assertThat(observation.unlinked()).isEmpty();
            });
        }
    }

    @Test
    void membersOfAnotherClusterConfirmAndChangeNothing() {
        Target ours = shared.target();
        Target other = new Target(ours.names(), UUID.randomUUID(), ours.adminPort(), ours.peerPort(),
                ours.operator(), ours.trusted(), ours.hosts());
        ObservedMembers observation = shared.admin.look(other);
        assertThat(observation.members()).containsOnlyKeys(FIRST, SECOND, THIRD);
        assertThat(observation.confirmed()).isNull();
        MemberException refusal =
                refused(() -> shared.admin.addObserver(other, UUID.randomUUID(), SECOND));
        assertThat(refusal.reason()).isEqualTo(Reason.UNREACHABLE);
        assertThat(refused(() -> shared.admin.activate(other, FIRST, UUID.randomUUID())).reason())
                .isEqualTo(Reason.VOLUME_TAKEN);
    }

    @Test
    void certificatesOfAnotherAuthorityAreRejected() {
        CertificateAuthority foreign =
                CertificateAuthority.create("orders", Instant.now(), new SecureRandom());
        KeyMaterial stranger = Clusters.issue(Holder.OPERATOR, shared.names, foreign, Instant.now());
        Target unknown = shared.target().with(stranger, shared.target().trusted());
        assertThat(shared.admin.look(unknown).members()).isEmpty();
        Target distrustful = shared.target().with(shared.operator, foreign.material().certificate());
        assertThat(shared.admin.look(distrustful).silent().get(FIRST))
                .contains("certificates", "orders-member-tls", "orders-operator-tls");
        // The new connections may take longer than one look waits.
        await().atMost(RealMembers.PATIENCE).untilAsserted(() -> assertThat(
                shared.admin.look(shared.target()).members()).containsOnlyKeys(FIRST, SECOND, THIRD));
    }

    @Test
    void callersWithoutTheOperatorRoleAreRefused() {
        KeyMaterial agent = Clusters.issue(Holder.CLIENTS, shared.names, shared.authority, Instant.now());
        Target asAgent = shared.target().with(agent, shared.target().trusted());
        assertThat(refused(() -> shared.admin.activate(asAgent, FIRST, shared.cluster)).reason())
                .isEqualTo(Reason.ROLE_MISSING);
    }

    @Test
    void invalidCertificatesAreReportedWithoutAnException() throws Exception {
        KeyMaterial broken = new KeyMaterial("broken", "broken");
        try (RealMembers members = new RealMembers(folder)) {
            members.hosts.put(FIRST, "127.0.0.1");
            Target target = members.target().with(broken, "broken");
            assertThat(members.admin.look(target).silent().get(FIRST)).contains("Secret orders-operator-tls");
        }
    }

    @Test
    void connectionsAreKeptUntilTheirPodOrTheirClusterIsGone() {
        shared.admin.forget(shared.names);
        shared.admin.look(shared.target());
        assertThat(shared.admin.connections()).isEqualTo(3);
        TreeMap<Slot, String> fewer = new TreeMap<>(shared.hosts);
        fewer.remove(THIRD);
        Target ours = shared.target();
        shared.admin.look(new Target(ours.names(), ours.cluster(), ours.adminPort(), ours.peerPort(),
                ours.operator(), ours.trusted(), fewer));
        assertThat(shared.admin.connections()).isEqualTo(2);
        shared.admin.forget(shared.names);
        assertThat(shared.admin.connections()).isZero();
    }
}
