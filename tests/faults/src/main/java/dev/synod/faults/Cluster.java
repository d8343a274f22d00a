package dev.synod.faults;

import dev.synod.admin.port.AdminPort;
import dev.synod.admin.v1.InitialMember;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.admin.v1.Role;
import dev.synod.faults.Sidecar.Port;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.Patience;
import dev.synod.testkit.link.LinkProxy;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Three members and two agents with TLS, the proxies before some of them, and their network. */
final class Cluster implements AutoCloseable {
    private static final int MEMBERS = 3;
    private static final int AGENTS = 2;
    private static final Duration LOOK = Duration.ofMillis(100);
    /** A member that misses a second of the log needs a snapshot. All timeouts have their defaults. */
    private static final List<String> FREQUENT_SNAPSHOTS =
            List.of("--snapshot-entries=100", "--keep-entries=0", "--segment-bytes=256KiB");
    private static final Set<Status.Code> TOO_EARLY = EnumSet.of(Status.Code.FAILED_PRECONDITION,
            Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED);

    final PacketFilter network = new PacketFilter();
    final List<Sidecar> members = new ArrayList<>();
    final List<Sidecar> agents = new ArrayList<>();
    final List<LinkProxy> proxies = new ArrayList<>();
    private final List<AdminPort> admins = new ArrayList<>();

    /** Starts no process yet. All files go to {@code folder}. */
    Cluster(Distribution distribution, Path folder)
            throws IOException, InterruptedException, GeneralSecurityException {
        Certificate certificate = Certificate.make(folder);
        for (int i = 0; i < MEMBERS; i++) {
            List<String> flags = new ArrayList<>(certificate.flags());
            flags.addAll(FREQUENT_SNAPSHOTS);
            flags.add("--volume=" + folder.resolve("member-" + i + ".volume"));
            members.add(new Sidecar("member-" + i, i, distribution, folder, flags));
            admins.add(certificate.adminPort(members.getLast().address(Port.ADMIN)));
        }
        List<String> flags = new ArrayList<>(certificate.flags());
        flags.add("--form=agent");
        flags.add("--members=" + members.stream().map(Sidecar::peerAddress).collect(Collectors.joining(",")));
        for (int i = 0; i < AGENTS; i++) {
            agents.add(new Sidecar("agent-" + i, MEMBERS + i, distribution, folder, flags));
        }
    }

    List<Sidecar> sidecars() {
        return Stream.concat(members.stream(), agents.stream()).toList();
    }

    /** Starts the processes, and creates the cluster. */
    void start() throws IOException {
        for (Sidecar sidecar : sidecars()) {
            sidecar.start();
        }
        UUID cluster = UUID.randomUUID();
        List<InitialMember> voters = members.stream().map(member -> InitialMember.newBuilder()
                .setMemberId(UUID.randomUUID().toString()).setAddress(member.peerAddress()).build()).toList();
        for (int i = 0; i < MEMBERS; i++) {
            AdminPort admin = admins.get(i);
            UUID id = UUID.fromString(voters.get(i).getMemberId());
            await("a volume to be formatted",
                    () -> admin.statusIfAny() != null && isDone(() -> admin.format(cluster, id, voters)));
        }
        admins.forEach(
                admin -> await("a member to be activated", () -> isDone(() -> admin.activate(cluster))));
        // On a slow machine, the first leader may not hear from every member in time to start at this level.
        await("the newest level", () -> admins.stream().anyMatch(admin -> isDone(admin::raiseLevel)));
        awaitReady();
    }

    private static boolean isDone(Runnable call) {
        try {
            call.run();
            return true;
        } catch (StatusRuntimeException e) {
            if (TOO_EARLY.contains(e.getStatus().getCode())) {
                return false;
            }
            throw e;
        }
    }

    /** Waits for a condition while no fault is active. Throws at once if a process has ended. */
    void await(String what, BooleanSupplier condition) {
        Patience.await(what, LOOK, () -> {
            sidecars().forEach(Sidecar::running);
            return condition.getAsBoolean();
        });
    }

    void awaitListening() {
        sidecars().forEach(sidecar -> await(sidecar + " to listen", sidecar::listens));
    }

    void awaitReady() {
        members.forEach(
                member -> await(member + " to be ready", () -> reports(member, MemberStatus::getReady)));
    }

    private boolean reports(Sidecar member, Predicate<MemberStatus> condition) {
        MemberStatus status = admins.get(members.indexOf(member)).statusIfAny();
        return status != null && condition.test(status);
    }

    Optional<Sidecar> leader() {
        return members.stream().filter(each -> reports(each, status -> status.getRole() == Role.ROLE_LEADER))
                .findFirst();
    }

    /** The number of entries that snapshots have replaced in the log of the first member. */
    long entriesInSnapshots() {
        return admins.getFirst().status().getBaseIndex();
    }

    /** Returns the address of a new proxy to a port. */
    String forwarded(Sidecar sidecar, Port port) throws IOException {
        proxies.add(new LinkProxy(sidecar.port(port)));
        return "127.0.0.1:" + proxies.getLast().port();
    }

    @Override
    public void close() throws IOException {
        admins.forEach(AdminPort::close);
        for (LinkProxy proxy : proxies) {
            proxy.close();
        }
        sidecars().forEach(Sidecar::kill);
    }
}
