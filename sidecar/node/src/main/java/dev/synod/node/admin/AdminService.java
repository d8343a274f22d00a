package dev.synod.node.admin;

import com.google.rpc.Code;
import dev.synod.admin.v1.ActivateRequest;
import dev.synod.admin.v1.ActivateResponse;
import dev.synod.admin.v1.AddObserverRequest;
import dev.synod.admin.v1.AddObserverResponse;
import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.ConfirmStatusRequest;
import dev.synod.admin.v1.ConfirmStatusResponse;
import dev.synod.admin.v1.ErrorReason;
import dev.synod.admin.v1.FormatRequest;
import dev.synod.admin.v1.FormatResponse;
import dev.synod.admin.v1.GetDigestRequest;
import dev.synod.admin.v1.GetDigestResponse;
import dev.synod.admin.v1.GetStatusRequest;
import dev.synod.admin.v1.GetStatusResponse;
import dev.synod.admin.v1.InitialMember;
import dev.synod.admin.v1.InstallCertificateRequest;
import dev.synod.admin.v1.InstallCertificateResponse;
import dev.synod.admin.v1.RaiseLevelRequest;
import dev.synod.admin.v1.RaiseLevelResponse;
import dev.synod.admin.v1.ReconfigureRequest;
import dev.synod.admin.v1.ReconfigureResponse;
import dev.synod.admin.v1.RemoveObserverRequest;
import dev.synod.admin.v1.RemoveObserverResponse;
import dev.synod.admin.v1.RequestCertificateRequest;
import dev.synod.admin.v1.RequestCertificateResponse;
import dev.synod.admin.v1.StreamBackupRequest;
import dev.synod.admin.v1.StreamBackupResponse;
import dev.synod.admin.v1.TransferLeadershipRequest;
import dev.synod.admin.v1.TransferLeadershipResponse;
import dev.synod.member.AgentRoom;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.node.core.HostPort;
import dev.synod.node.core.RequestFailedException;
import dev.synod.node.loop.BulkThread;
import dev.synod.node.loop.MemberHost;
import dev.synod.node.loop.NodeStatus;
import dev.synod.node.tls.PeerSecurity;
import dev.synod.paxos.Codec;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Role;
import dev.synod.state.InitialState;
import dev.synod.state.Reply;
import dev.synod.state.StateSnapshot;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.StatusException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The administration service of one member. Runs on the event loop. */
public final class AdminService extends AdminServiceGrpc.AdminServiceImplBase {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int BACKUP_FORMAT = 1;
    private static final int BACKUPS_MAX = 2;

    private final MemberHost host;
    private final Predicate<UUID> connected;
    private final BulkThread bulk;
    private final Executor loop;
    private final AdminIdentity identity;
    private final PeerSecurity security;
    private final StatusMessages statuses;
    private final BackupMemory backupMemory = new BackupMemory();
    private int backups;

    /**
     * Creates the service of one member.
     *
     * @param connected whether this member has a link to another one
     * @param loop the event loop
     * @param security security of its connections, with its own certificate
     */
    public AdminService(MemberHost host, Predicate<UUID> connected, Supplier<AgentRoom.Load> agents,
            BulkThread bulk, Executor loop, AdminIdentity identity, PeerSecurity security) {
        this.host = host;
        this.connected = connected;
        this.bulk = bulk;
        this.loop = loop;
        this.identity = identity;
        this.security = security;
        this.statuses = new StatusMessages(identity, security, connected, agents);
        host.loop().afterStep(backupMemory::check);
    }

    /** The status of a call whose client does not have a required role. */
    public static StatusException noRole(String text) {
        return AdminErrors.noRole(text);
    }

    // ---- status -------------------------------------------------------------------------------------------

    @Override
    public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> responses) {
        responses.onNext(GetStatusResponse.newBuilder().setStatus(statuses.of(status())).build());
        responses.onCompleted();
    }

    @Override
    public void confirmStatus(ConfirmStatusRequest request,
            StreamObserver<ConfirmStatusResponse> responses) {
        answer(responses, read(() -> ConfirmStatusResponse.newBuilder()
                .setStatus(statuses.of(status())).build()));
    }

    @Override
    public void getDigest(GetDigestRequest request, StreamObserver<GetDigestResponse> responses) {
        NodeStatus status = status();
        if (status.role() == null) {
            responses.onError(AdminErrors.noMember(status));
            return;
        }
        responses.onNext(GetDigestResponse.newBuilder().setAppliedIndex(status.applied())
                .setRevision(status.revision()).setDigest(status.digest()).build());
        responses.onCompleted();
    }

    private NodeStatus status() {
        return host.loop().status();
    }

    private <T> CompletableFuture<T> read(Supplier<T> answer) {
        return host.coordinator().read(Consistency.linearizable(), timeout(), state -> answer.get());
    }

    private <T> void answer(StreamObserver<T> responses, CompletableFuture<T> outcome) {
        outcome.whenComplete((response, thrown) -> {
            if (thrown == null) {
                responses.onNext(response);
                responses.onCompleted();
            } else {
                responses.onError(error(thrown));
            }
        });
    }

    private Throwable error(Throwable thrown) {
        return thrown instanceof RequestFailedException failed
                ? AdminErrors.ofRead(failed.failed(), status())
                : thrown;
    }

    /** The time until the deadline of the client, at most {@link #TIMEOUT}. */
    public static Duration timeout() {
        Deadline deadline = Context.current().getDeadline();
        if (deadline == null) {
            return TIMEOUT;
        }
        Duration left = Duration.ofNanos(Math.max(1, deadline.timeRemaining(TimeUnit.NANOSECONDS)));
        return left.compareTo(TIMEOUT) < 0 ? left : TIMEOUT;
    }

    /** This service, with the methods that front ends implement. */
    public ServerServiceDefinition with(List<ServerMethodDefinition<?, ?>> more) {
        Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
        Stream.concat(bindService().getMethods().stream(), more.stream())
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
        var service = ServerServiceDefinition.builder(AdminServiceGrpc.getServiceDescriptor());
        methods.values().forEach(service::addMethod);
        return service.build();
    }

    // ---- new members --------------------------------------------------------------------------------------

    @Override
    public void format(FormatRequest request, StreamObserver<FormatResponse> responses) {
        try {
            UUID cluster = uuid("cluster_id", request.getClusterId());
            UUID member = uuid("member_id", request.getMemberId());
            Configuration initial = initial(request.getVotersList(), member);
            host.format(cluster, member, initial, initialState(request)).thenAccept(outcome -> {
                switch (outcome) {
                    case MemberHost.Formatted.Done done -> {
                        responses.onNext(FormatResponse.newBuilder().setAlready(done.already()).build());
                        responses.onCompleted();
                    }
                    case MemberHost.Formatted.Taken taken -> responses.onError(AdminErrors.of(
                            Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_VOLUME_TAKEN, taken.text()));
                    case MemberHost.Formatted.Full full -> responses.onError(AdminErrors.of(
                            Code.RESOURCE_EXHAUSTED, ErrorReason.ERROR_REASON_DISK_FULL, full.text()));
                    case MemberHost.Formatted.TooEarly early ->
                            responses.onError(AdminErrors.noMember(status()));
                }
            });
        } catch (StatusException e) {
            responses.onError(e);
        }
    }

    private static @Nullable InitialState initialState(FormatRequest request) throws StatusException {
        if (!request.hasInitialState()) {
            if (request.getVotersCount() > 0) {
                // A member cannot choose it, because all initial voters must have the same.
                InitialState now = InitialState.ofClock(System.currentTimeMillis());
                throw AdminErrors.invalid("""
                        initial_state is not set, so the cluster could repeat the fencing tokens of an \
                        earlier one; give all initial voters the same level and the same time in \
                        microseconds as revision, such as level %s and revision %s"""
                        .formatted(now.level(), now.revision()));
            }
            return null;
        }
        if (request.getVotersCount() == 0) {
            throw AdminErrors.invalid("""
                    initial_state is set without voters; a new member of an existing cluster gets the state \
                    from the other members""");
        }
        try {
            return new InitialState(request.getInitialState().getLevel(),
                    request.getInitialState().getRevision());
        } catch (IllegalArgumentException e) {
            throw AdminErrors.invalid("initial_state." + e.getMessage());
        }
    }

    private static Configuration initial(List<InitialMember> voters, UUID self) throws StatusException {
        if (voters.isEmpty()) {
            return Configuration.NONE;
        }
        if (voters.size() % 2 == 0 || voters.size() > Configuration.VOTERS_MAX) {
            throw invalidVoters(voters.size() + " voters");
        }
        List<UUID> uuids = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        for (InitialMember voter : voters) {
            uuids.add(uuid("voters.member_id", voter.getMemberId()));
            addresses.add(address("voters.address", voter.getAddress()));
        }
        if (!uuids.contains(self)) {
            throw AdminErrors.invalid("""
                    member_id %s is not one of the voters %s; name all initial voters, or none for a new \
                    member of an existing cluster"""
                    .formatted(self, uuids));
        }
        if (new HashSet<>(uuids).size() < uuids.size()) {
            throw invalidVoters(uuids.size() + " voters " + uuids);
        }
        return Configuration.initial(uuids, addresses);
    }

    private static StatusException invalidVoters(String given) {
        return AdminErrors.invalid(given + "; allowed: 1, 3, 5 or 7 different voters");
    }

    @Override
    public void activate(ActivateRequest request, StreamObserver<ActivateResponse> responses) {
        try {
            UUID cluster = uuid("cluster_id", request.getClusterId());
            NodeStatus status = status();
            if (status.cluster() == null) {
                throw AdminErrors.noMember(status);
            }
            if (!status.cluster().equals(cluster)) {
                throw AdminErrors.of(Code.FAILED_PRECONDITION, ErrorReason.ERROR_REASON_VOLUME_TAKEN,
                        "this volume belongs to cluster " + status.cluster() + ", not to " + cluster);
            }
            changed(responses, host.activate(timeout()), done -> ActivateResponse.getDefaultInstance());
        } catch (StatusException e) {
            responses.onError(e);
        }
    }

    @Override
    public void installCertificate(InstallCertificateRequest request,
            StreamObserver<InstallCertificateResponse> responses) {
        NodeStatus status = status();
        UUID self = status.self();
        if (self == null) {
            responses.onError(AdminErrors.noMember(status));
            return;
        }
        bulk.execute(() -> {
            Throwable refusal = refusal(request.getCertificate(), self);
            loop.execute(() -> {
                if (refusal == null) {
                    responses.onNext(InstallCertificateResponse.getDefaultInstance());
                    responses.onCompleted();
                } else {
                    responses.onError(refusal);
                }
            });
        });
    }

    @Override
    public void requestCertificate(RequestCertificateRequest request,
            StreamObserver<RequestCertificateResponse> responses) {
        bulk.execute(() -> {
            try {
                RequestCertificateResponse signed = RequestCertificateResponse.newBuilder()
                        .setCertificateRequest(
                                security.request(request.getDnsNamesList(), request.getUrisList()))
                        .build();
                loop.execute(() -> {
                    responses.onNext(signed);
                    responses.onCompleted();
                });
            } catch (IllegalArgumentException e) {
                loop.execute(() -> responses.onError(
                        AdminErrors.invalid("the certificate request cannot be created: " + e.getMessage())));
            }
        });
    }

    private @Nullable Throwable refusal(String certificate, UUID self) {
        try {
            security.install(certificate, self);
            return null;
        } catch (CertificateException e) {
            return AdminErrors.invalid("the certificate is refused: " + e.getMessage());
        } catch (IOException e) {
            return AdminErrors.of(Code.UNAVAILABLE, ErrorReason.ERROR_REASON_MEMBER_UNAVAILABLE,
                    "the certificate cannot be written to the volume, so the previous one stays in use: "
                            + e);
        }
    }

    // ---- changing the cluster -----------------------------------------------------------------------------

    @Override
    public void reconfigure(ReconfigureRequest request, StreamObserver<ReconfigureResponse> responses) {
        try {
            List<UUID> voters = new ArrayList<>();
            for (String voter : request.getVotersList()) {
                voters.add(uuid("voters", voter));
            }
            Duration timeout = timeout();
            int expected = request.getExpectedEpoch();
            var outcome = host.coordinator().reconfigure(expected, voters, timeout)
                    .thenCompose(answer -> answer instanceof Answer.Changed
                            ? entered(expected, timeout).thenApply(done -> answer)
                            : CompletableFuture.completedFuture(answer));
            changed(responses, outcome,
                    status -> ReconfigureResponse.newBuilder().setStatus(statuses.of(status)).build());
        } catch (StatusException e) {
            responses.onError(e);
        }
    }

    /**
     * Waits until this member has entered the epoch after a decided change, which happens when it is durable.
     */
    private CompletableFuture<Void> entered(int before, Duration timeout) {
        return host.loop().until(() -> status().configuration().epoch() > before, timeout);
    }

    @Override
    public void addObserver(AddObserverRequest request, StreamObserver<AddObserverResponse> responses) {
        try {
            UUID member = uuid("member_id", request.getMemberId());
            String address = address("address", request.getAddress());
            changed(responses, host.coordinator().addObserver(member, address, timeout()),
                    status -> AddObserverResponse.getDefaultInstance());
        } catch (StatusException e) {
            responses.onError(e);
        }
    }

    @Override
    public void removeObserver(RemoveObserverRequest request,
            StreamObserver<RemoveObserverResponse> responses) {
        try {
            UUID member = uuid("member_id", request.getMemberId());
            changed(responses, host.coordinator().removeObserver(member, timeout()),
                    status -> RemoveObserverResponse.getDefaultInstance());
        } catch (StatusException e) {
            responses.onError(e);
        }
    }

    @Override
    public void raiseLevel(RaiseLevelRequest request, StreamObserver<RaiseLevelResponse> responses) {
        if (request.getLevel() < 0) {
            responses.onError(AdminErrors.invalid(
                    "level is %s; allowed: a level that all members support, or 0 for the highest one"
                            .formatted(request.getLevel())));
            return;
        }
        changed(responses, host.raiseLevel(request.getLevel(), timeout()),
                status -> RaiseLevelResponse.newBuilder().setLevel(status.level()).build());
    }

    @Override
    public void transferLeadership(TransferLeadershipRequest request,
            StreamObserver<TransferLeadershipResponse> responses) {
        try {
            NodeStatus status = status();
            if (status.role() == null) {
                throw AdminErrors.noMember(status);
            }
            if (status.role() != Role.LEADER) {
                throw AdminErrors.of(
                        new Answer.Failed(dev.synod.member.Failure.NO_LEADER, false, null, 0), status);
            }
            UUID target = request.getTarget().isEmpty() ? null : uuid("target", request.getTarget());
            if (target != null && (target.equals(status.self())
                    || !status.configuration().isVoter(target))) {
                throw AdminErrors.invalid(
                        "target %s is not another voter of epoch %s"
                                .formatted(target, status.configuration().epoch()));
            }
            CompletableFuture<Boolean> outcome = target == null
                    ? host.handOver(connected, timeout())
                    : host.handOver(target, timeout());
            outcome.thenAccept(handedOver -> transferred(responses, handedOver));
        } catch (StatusException e) {
            responses.onError(e);
        }
    }

    private void transferred(StreamObserver<TransferLeadershipResponse> responses, boolean handedOver) {
        if (!handedOver) {
            responses.onError(AdminErrors.of(Code.UNAVAILABLE, ErrorReason.ERROR_REASON_NO_QUORUM,
                    "no other voter has taken over in time, so this member remains the leader; try again"));
            return;
        }
        UUID leader = status().leader();
        responses.onNext(TransferLeadershipResponse.newBuilder()
                .setLeader(leader == null ? "" : leader.toString()).build());
        responses.onCompleted();
    }

    private <T> void changed(StreamObserver<T> responses, CompletableFuture<Answer> outcome,
            Function<NodeStatus, T> response) {
        outcome.thenAccept(answer -> {
            if (answer instanceof Answer.Changed
                    || answer instanceof Answer.Replied(long _, Reply reply) && reply instanceof Reply.Done) {
                responses.onNext(response.apply(status()));
                responses.onCompleted();
            } else {
                responses.onError(AdminErrors.of(answer, status()));
            }
        });
    }

    // ---- backup -------------------------------------------------------------------------------------------

    @Override
    public void streamBackup(StreamBackupRequest request, StreamObserver<StreamBackupResponse> responses) {
        var stream = (ServerCallStreamObserver<StreamBackupResponse>) responses;
        if (backups == BACKUPS_MAX) {
            stream.onError(AdminErrors.busy("""
                    this member is already sending %s backups; try again later, or ask another member"""
                    .formatted(backups)));
            return;
        }
        backups++;
        CompletableFuture<BackupStream> begun = new CompletableFuture<>();
        stream.setOnReadyHandler(() -> begun.thenAccept(BackupStream::pump));
        stream.setOnCloseHandler(() -> backups--);
        stream.setOnCancelHandler(() -> {
            backups--;
            begun.thenAccept(BackupStream::pump);
        });
        host.coordinator().read(Consistency.linearizable(), timeout(), state -> {
            NodeStatus status = status();
            StateSnapshot snapshot = state.capture();
            stream.onNext(StreamBackupResponse.newBuilder()
                    .setHeader(StreamBackupResponse.Header.newBuilder().setFormat(BACKUP_FORMAT)
                            .setClusterId(String.valueOf(status.cluster()))
                            .setMemberId(String.valueOf(status.self()))
                            .setAppliedIndex(state.appliedIndex()).setRevision(state.revision())
                            .setDigest(state.digest()).setLengthBytes(snapshot.lengthBytes())
                            .setConfiguration(StatusMessages.of(status.configuration()))
                            .setVersion(identity.version()).setVolumeKeyId(identity.volumeKeyId()))
                    .build());
            var backup = new BackupStream(stream, bulk, loop, snapshot);
            backupMemory.add(backup, state);
            return backup;
        }).whenComplete((backup, thrown) -> {
            if (thrown != null) {
                stream.onError(error(thrown));
                return;
            }
            begun.complete(backup);
            backup.pump();
        });
    }

    // ---- fields -------------------------------------------------------------------------------------------

    private static UUID uuid(String field, String text) throws StatusException {
        try {
            UUID uuid = UUID.fromString(text);
            if (uuid.toString().equalsIgnoreCase(text)) {
                return uuid;
            }
        } catch (IllegalArgumentException e) {
            // the same message as for a wrong form, below
        }
        throw AdminErrors.invalid(field + " is \"" + AdminErrors.shortened(text)
                + "\"; allowed: a UUID such as 7d4cbe29-2b1f-4d3e-9a54-0c6a1d5a7f10");
    }

    private static String address(String field, String text) throws StatusException {
        HostPort address = HostPort.parse(text);
        if (address == null || address.port() == 0 || !Codec.isAddress(text)) {
            throw AdminErrors.invalid(
                    "%s is \"%s\"; allowed: host:port of the member's peer port, at most %s bytes"
                            .formatted(field, AdminErrors.shortened(text), Configuration.ADDRESS_BYTES_MAX));
        }
        return text;
    }
}
