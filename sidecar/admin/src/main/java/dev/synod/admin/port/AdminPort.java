package dev.synod.admin.port;

import com.google.protobuf.ByteString;
import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.failure.Unanswered;
import dev.synod.admin.v1.ActivateRequest;
import dev.synod.admin.v1.AddObserverRequest;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.AdminServiceGrpc.AdminServiceBlockingStub;
import dev.synod.admin.v1.ConfirmStatusRequest;
import dev.synod.admin.v1.FormatRequest;
import dev.synod.admin.v1.GetDigestRequest;
import dev.synod.admin.v1.GetDigestResponse;
import dev.synod.admin.v1.GetStatusRequest;
import dev.synod.admin.v1.ImportNodesRequest;
import dev.synod.admin.v1.InitialMember;
import dev.synod.admin.v1.MemberStatus;
import dev.synod.admin.v1.RaiseLevelRequest;
import dev.synod.admin.v1.StreamBackupRequest;
import dev.synod.admin.v1.StreamBackupResponse;
import dev.synod.admin.v1.TransferLeadershipRequest;
import dev.synod.bytes.ByteWriter;
import dev.synod.node.core.StartException;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.OwnerProof;
import dev.synod.state.InitialState;
import dev.synod.state.tree.TreeForms;
import dev.synod.state.tree.TreeImport;
import io.grpc.Channel;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptors;
import io.grpc.CompositeChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The admin port of one member. Thread-safe. */
public final class AdminPort implements AutoCloseable {
    private static final Duration QUICK = Duration.ofSeconds(1);
    private static final Duration PATIENT = Duration.ofSeconds(10);
    /** Longer than a member tries to reach a quorum, so that its own error arrives before the timeout. */
    private static final Duration QUORUM = Duration.ofSeconds(15);
    /** A backup arrives only as fast as its reader stores it. */
    private static final Duration BACKUP = Duration.ofMinutes(30);

    private final ManagedChannel channel;
    private final Channel calls;
    private final String address;
    private final Duration callTimeout;

    private AdminPort(String address, ManagedChannel channel, Duration callTimeout) {
        this.callTimeout = callTimeout;
        this.address = address;
        this.channel = channel;
        this.calls = ClientInterceptors.intercept(channel, Unanswered.ofMember(address));
    }

    /**
     * Connects when it is first used, without encryption. A local cluster of this user gets its secret.
     *
     * @param address host:port
     */
    public AdminPort(String address) {
        this(address, PATIENT);
    }

    /** Like {@link #AdminPort(String)}, with another time limit for ordinary calls. */
    public AdminPort(String address, Duration callTimeout) {
        this(address, channel(address,
                CompositeChannelCredentials.create(InsecureChannelCredentials.create(), OwnerProof.ifKnown()),
                null), callTimeout);
    }

    /**
     * Connects when it is first used, with mutual TLS.
     *
     * @param serverName the name that the member's certificate must contain; null for the host of the address
     * @throws CommandException if a file cannot be read, or its content is invalid; the message names it
     */
    public static AdminPort withTls(String address, Path certificate, Path key, Path authorities,
            @Nullable String serverName) {
        List.of(certificate, key, authorities).forEach(AdminPort::requireReadable);
        try {
            ChannelCredentials credentials =
                    new CertificateFiles(certificate, key, authorities).forClient();
            return new AdminPort(address, channel(address, credentials, serverName), PATIENT);
        } catch (StartException e) {
            throw new CommandException(ExitStatus.CONFIGURATION, String.valueOf(e.getMessage()), e);
        }
    }

    private static void requireReadable(Path file) {
        if (Files.isReadable(file) && !Files.isDirectory(file)) {
            return;
        }
        String reason = Files.notExists(file)
                ? "it does not exist"
                : Files.isDirectory(file) ? "it is a folder" : "this user has no permission";
        throw new CommandException(ExitStatus.IO,
                "%s cannot be read, because %s; check the path".formatted(file, reason));
    }

    private static ManagedChannel channel(String address, ChannelCredentials credentials,
            @Nullable String serverName) {
        try {
            ManagedChannelBuilder<?> builder = Grpc.newChannelBuilder("dns:///" + address, credentials);
            return (serverName == null ? builder : builder.overrideAuthority(serverName)).build();
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitStatus.USAGE,
                    "the admin port is '" + address + "'; allowed: host:port", e);
        }
    }

    /** The address, as host:port. */
    public String address() {
        return address;
    }

    private AdminServiceBlockingStub stub(Duration patience) {
        return AdminServiceGrpc.newBlockingStub(calls)
                .withDeadlineAfter(patience.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** The status of the member; null if it does not answer, or if this port was closed. */
    public @Nullable MemberStatus statusIfAny() {
        try {
            return stub(QUICK).getStatus(GetStatusRequest.getDefaultInstance()).getStatus();
        } catch (StatusRuntimeException e) {
            if (isSilence(e)) {
                channel.resetConnectBackoff(); // a member starts faster than gRPC's back-off expects
                return null;
            }
            throw e;
        }
    }

    private static boolean isSilence(StatusRuntimeException e) {
        Status.Code code = e.getStatus().getCode();
        return switch (code) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED -> true; // the last if this port was closed
            default -> false;
        };
    }

    /** The status of the member. */
    public MemberStatus status() {
        return stub(callTimeout).getStatus(GetStatusRequest.getDefaultInstance()).getStatus();
    }

    /** The status of the member, which a quorum has confirmed to be current. */
    public MemberStatus confirmedStatus() {
        return stub(QUORUM).confirmStatus(ConfirmStatusRequest.getDefaultInstance()).getStatus();
    }

    /** The digest of the state up to the last applied entry. */
    public GetDigestResponse digest() {
        return stub(callTimeout).getDigest(GetDigestRequest.getDefaultInstance());
    }

    /**
     * Formats the empty volume of a member. Does nothing if the volume already has this identity.
     *
     * @param voters the voters of the first configuration; empty for a member that joins later
     */
    public void format(UUID cluster, UUID member, List<InitialMember> voters) {
        stub(callTimeout).format(formatRequest(cluster, member, voters).build());
    }

    /** Formats the volume of an initial voter, with the state that all of them get. */
    public void format(UUID cluster, UUID member, List<InitialMember> voters, InitialState state) {
        FormatRequest.Builder request = formatRequest(cluster, member, voters);
        request.getInitialStateBuilder().setLevel(state.level()).setRevision(state.revision());
        stub(callTimeout).format(request.build());
    }

    private static FormatRequest.Builder formatRequest(UUID cluster, UUID member,
            List<InitialMember> voters) {
        return FormatRequest.newBuilder().setClusterId(cluster.toString()).setMemberId(member.toString())
                .addAllVoters(voters);
    }

    /** Allows the member to vote. */
    public void activate(UUID cluster) {
        stub(callTimeout).activate(ActivateRequest.newBuilder().setClusterId(cluster.toString()).build());
    }

    /** Adds an observer. Only the leader accepts this. */
    public void addObserver(UUID member, String peerAddress) {
        stub(callTimeout).addObserver(AddObserverRequest.newBuilder()
                .setMemberId(member.toString()).setAddress(peerAddress).build());
    }

    /**
     * Transfers the leadership of the cluster. Only the leader accepts this.
    *
     * @param target the id of the next leader; empty for the first member that answers
    */
    public String transferLeadership(String target) {
        return stub(callTimeout)
                .transferLeadership(TransferLeadershipRequest.newBuilder().setTarget(target).build())
                .getLeader();
    }

    /**
     * Makes all members use the newest data formats that all of them support. Only the leader accepts this.
     */
    public void raiseLevel() {
        stub(callTimeout).raiseLevel(RaiseLevelRequest.getDefaultInstance());
    }

    /** Writes nodes of another tree, all or none. */
    public void importNodes(TreeImport nodes) {
        ByteWriter encoded = new ByteWriter(1_024);
        TreeForms.writeImport(encoded, nodes);
        var _ = stub(QUORUM).importNodes(ImportNodesRequest.newBuilder()
                .setNodes(ByteString.copyFrom(encoded.toArray())).build());
    }

    /** A backup of the whole state, in chunks. */
    public Iterator<StreamBackupResponse> backup() {
        return stub(BACKUP).streamBackup(StreamBackupRequest.getDefaultInstance());
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
