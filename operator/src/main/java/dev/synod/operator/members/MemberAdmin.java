package dev.synod.operator.members;

import dev.synod.admin.v1.ActivateRequest;
import dev.synod.admin.v1.AddObserverRequest;
import dev.synod.admin.v1.FormatRequest;
import dev.synod.admin.v1.InitialMember;
import dev.synod.admin.v1.InstallCertificateRequest;
import dev.synod.admin.v1.RaiseLevelRequest;
import dev.synod.admin.v1.ReconfigureRequest;
import dev.synod.admin.v1.RemoveObserverRequest;
import dev.synod.admin.v1.RequestCertificateRequest;
import dev.synod.admin.v1.TransferLeadershipRequest;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Confirmed;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.ObservedMember;
import dev.synod.operator.plan.Slot;
import dev.synod.operator.tls.KeyMaterial;
import dev.synod.operator.tls.MemberCertificates.Applicant;
import dev.synod.operator.tls.Subject;
import io.grpc.ClientInterceptor;
import java.io.IOException;
import java.io.Writer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Administers the members of all clusters. Every command may be repeated, and throws {@link MemberException}
 * if it fails. Thread-safe; calls block for at most {@link #LOOK_MAX} or {@link #COMMAND_MAX}.
 */
public final class MemberAdmin implements AutoCloseable {
    /** The maximum time to observe a cluster. */
    public static final Duration LOOK_MAX = Duration.ofSeconds(3);
    /** The maximum time for a command, which is longer than a member tries to reach a quorum. */
    public static final Duration COMMAND_MAX = Duration.ofSeconds(15);

    private final List<ClientInterceptor> interceptors;
    private final Channels channels;
    /** How each cluster was last reached. */
    private final Map<Names, Target> known = new ConcurrentHashMap<>();
    private final Semaphore metricReads = new Semaphore(MemberMetrics.READS_MAX, true);

    /**
     * What the operator needs to reach the members of one cluster.
     *
     * @param names the names of the cluster
     * @param cluster its identity in the bootstrap record, so that members of another cluster are ignored;
     *     null if there is no record, and then every member counts
     * @param adminPort the administration port of all members
     * @param peerPort the peer port of all members
     * @param operator certificate and key of the operator
     * @param trusted PEM of the authorities that may have issued the members' certificates
     * @param hosts IP addresses of pods by place; names are never resolved
     */
    public record Target(
            Names names, @Nullable UUID cluster, int adminPort, int peerPort, KeyMaterial operator,
            String trusted, SortedMap<Slot, String> hosts) {
        public Target {
            hosts = new TreeMap<>(hosts);
        }

        /** Returns the same with other certificates. */
        public Target with(KeyMaterial shown, String trusting) {
            return new Target(names, cluster, adminPort, peerPort, shown, trusting, hosts);
        }
    }

    /**
     * The result of one observation.
     *
     * @param members members that responded
     * @param confirmed what a quorum confirmed after the observation started; null if no member could confirm
     *     anything
     * @param silent why the other members of the target did not respond, for messages
     * @param unlinked the problem of each member that responds, but does not reach another such member
     * @param applicants members that may have certificates of their own: members of the configuration, and
     *     new members
     */
    public record ObservedMembers(
            SortedMap<Slot, ObservedMember> members, @Nullable Confirmed confirmed,
            SortedMap<Slot, String> silent, SortedMap<Slot, String> unlinked,
            SortedMap<Slot, Applicant> applicants) {
        public ObservedMembers {
            members = new TreeMap<>(members);
            silent = new TreeMap<>(silent);
            unlinked = new TreeMap<>(unlinked);
            applicants = new TreeMap<>(applicants);
        }
    }

    /** Without interceptors. */
    public MemberAdmin() {
        this(List.of());
    }

    /**
     * @param interceptors the interceptors for all calls to members
     */
    public MemberAdmin(List<ClientInterceptor> interceptors) {
        this.interceptors = List.copyOf(interceptors);
        this.channels = new Channels(this.interceptors);
    }

    /**
     * Asks all members for their status at the same time, and then for what a quorum confirms. Never throws
     * because of a missing response.
     */
    public ObservedMembers look(Target target) {
        known.put(target.names(), target);
        channels.keepOnly(target);
        return new MemberReader(channels, target).observation();
    }

    /**
     * The places whose members accept exactly these certificates, over separate connections. With a
     * certificate of a new authority, this shows which members trust that authority. With only the new
     * authority trusted, it shows which members already use it.
     */
    public SortedSet<Slot> answering(Target target) {
        try (Channels own = new Channels(interceptors)) {
            return new TreeSet<>(new MemberReader(own, target).observationOfEach().members().keySet());
        }
    }

    /**
     * Formats an empty volume for an initial voter or a new member. Returns when this is durable.
     *
     * @param initialVoters the initial voters in the order of their pods; empty for a new member
     * @param start the state that all initial voters get; null for none, and for a new member
     */
    public void format(Target target, Slot slot, UUID cluster, UUID member, List<UUID> initialVoters,
            Latch.@Nullable Start start) {
        FormatRequest.Builder request = FormatRequest.newBuilder()
                .setClusterId(cluster.toString()).setMemberId(member.toString());
        for (int ordinal = 0; ordinal < initialVoters.size(); ordinal++) {
            request.addVoters(InitialMember.newBuilder().setMemberId(initialVoters.get(ordinal).toString())
                    .setAddress(target.names().address(Slot.voter(ordinal), target.peerPort())));
        }
        if (start != null) {
            request.getInitialStateBuilder().setLevel(start.level()).setRevision(start.revision());
        }
        FormatRequest built = request.build();
        new MemberCommand(channels, target, "format the volume").at(slot, stub -> stub.format(built));
    }

    /** Allows an initial voter to vote. Returns when this is durable. */
    public void activate(Target target, Slot slot, UUID cluster) {
        ActivateRequest request = ActivateRequest.newBuilder().setClusterId(cluster.toString()).build();
        new MemberCommand(channels, target, "activate the member").at(slot,
                stub -> stub.activate(request));
    }

    /** Installs the certificate that a member requested. Returns when this is durable. */
    public void installCertificate(Target target, Slot slot, String certificate) {
        InstallCertificateRequest request =
                InstallCertificateRequest.newBuilder().setCertificate(certificate).build();
        new MemberCommand(channels, target, "install the certificate of the member").at(slot,
                stub -> stub.installCertificate(request));
    }

    /**
     * Makes a member sign a certificate request (PKCS#10, PEM) with this subject, for the same key as the
     * request in its status.
     */
    public String requestCertificate(Target target, Slot slot, Subject subject) {
        RequestCertificateRequest request = RequestCertificateRequest.newBuilder()
                .addAllDnsNames(subject.dnsNames()).addAllUris(subject.allUris()).build();
        return new MemberCommand(channels, target, "get a certificate request from the member").at(slot,
                stub -> stub.requestCertificate(request)).getCertificateRequest();
    }

    /** Adds a new member as an observer. Returns when this is decided. */
    public void addObserver(Target target, UUID member, Slot slot) {
        AddObserverRequest request = AddObserverRequest.newBuilder().setMemberId(member.toString())
                .setAddress(target.names().address(slot, target.peerPort())).build();
        new MemberCommand(channels, target, "add observer " + member)
                .atLeader(stub -> stub.addObserver(request));
    }

    /** Removes an observer. Returns when this is decided. */
    public void removeObserver(Target target, UUID member) {
        RemoveObserverRequest request =
                RemoveObserverRequest.newBuilder().setMemberId(member.toString()).build();
        new MemberCommand(channels, target, "remove observer " + member)
                .atLeader(stub -> stub.removeObserver(request));
    }

    /**
     * Changes the voters, if the configuration still has the expected epoch. Returns when this is decided.
     */
    public void reconfigure(Target target, int expectedEpoch, List<UUID> voters) {
        ReconfigureRequest request = ReconfigureRequest.newBuilder().setExpectedEpoch(expectedEpoch)
                .addAllVoters(voters.stream().map(UUID::toString).toList()).build();
        new MemberCommand(channels, target, "change the voters of epoch " + expectedEpoch + " to " + voters)
                .atLeader(stub -> stub.reconfigure(request));
    }

    /** Transfers the leadership to a voter. Returns when it leads, and immediately if it already does. */
    public void transferLeadership(Target target, UUID to) {
        TransferLeadershipRequest request =
                TransferLeadershipRequest.newBuilder().setTarget(to.toString()).build();
        new MemberCommand(channels, target, "transfer the leadership to " + to).atLeaderUnlessItIs(to,
                stub -> stub.transferLeadership(request));
    }

    /** Raises the level of the data formats to at least this one. Returns when this is decided. */
    public void raiseLevel(Target target, int level) {
        RaiseLevelRequest request = RaiseLevelRequest.newBuilder().setLevel(level).build();
        new MemberCommand(channels, target, "raise the level of the data formats to " + level)
                .atLeader(stub -> stub.raiseLevel(request));
    }

    /**
     * Writes the metrics with names of all observed clusters, in Prometheus' text format. It takes a few
     * seconds at most, unless {@code out} blocks. Members that do not respond are left out.
     */
    public void writeMetrics(Writer out) throws IOException {
        List<Target> targets = List.copyOf(known.values());
        try {
            new MemberMetrics(channels, metricReads, out).write(targets);
        } finally {
            // This may have opened connections to a cluster that was deleted meanwhile.
            targets.stream().map(Target::names).filter(names -> !known.containsKey(names))
                    .forEach(channels::forget);
        }
    }

    /** The clusters that were observed, and not forgotten since. */
    public Set<Names> observed() {
        return Set.copyOf(known.keySet());
    }

    /** Asks the members of an observed cluster for the troubles of its teams. Silence causes no exception. */
    public ReportedTroubles troubles(Names cluster) {
        Target target = known.get(cluster);
        if (target == null) {
            return new ReportedTroubles(List.of(), false, false);
        }
        ReportedTroubles reported = ReportedTroubles.read(channels, target);
        if (!known.containsKey(cluster)) { // it was deleted, and this may have opened connections again
            channels.forget(cluster);
        }
        return reported;
    }

    /** Closes the connections to a deleted cluster. */
    public void forget(Names names) {
        known.remove(names);
        channels.forget(names);
    }

    /** The number of open connections. */
    int connections() {
        return channels.size();
    }

    /** Closes all connections; calls fail from now on. */
    @Override
    public void close() {
        channels.close();
    }
}
