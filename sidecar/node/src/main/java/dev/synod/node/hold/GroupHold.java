package dev.synod.node.hold;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import dev.synod.api.ClaimCalls;
import dev.synod.api.ScopedNames;
import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.PodStanding;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.GroupSpec;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.LockMode;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.coordination.v1.WatchGroupResponse;
import dev.synod.group.GroupClaim;
import dev.synod.group.GroupLock;
import dev.synod.group.GroupOwner;
import dev.synod.group.GroupSettings;
import dev.synod.group.GroupView;
import dev.synod.group.Replica;
import dev.synod.group.ReplicaTimes;
import dev.synod.node.core.Turns;
import dev.synod.node.rpc.GroupMessages;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import dev.synod.state.GroupNames;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** The hold of a replica: makes the calls of a {@link GroupClaim}, and passes its shards to the client. */
final class GroupHold extends Hold implements GroupOwner {
    /** The key of a replica is longer than the name of its group by at most this much. */
    static final int NAME_ADDITION_MAX = 64;

    private final String name;
    private final String key;
    private final GroupClaim claim;
    /** The holds of the blocks that run, by shard. */
    private final Map<Integer, ShardHold> blocks = new HashMap<>();
    private Turns.@Nullable Turn turn;
    private int reserved;
    /** The revision of its key, which needs the same rights as its locks, and also the right to write. */
    private long keyRevision;
    private Runnable leaveProbe = () -> {};
    /** The notice that is being passed to the claim. */
    private AttachSessionResponse.ClaimLost loss = AttachSessionResponse.ClaimLost.getDefaultInstance();

    GroupHold(HoldStream stream, LocalClient client, HoldRequest.Hold request, HoldStream.Owner owner) {
        super(stream, client, request, owner);
        GroupSpec group = request.getGroup();
        String id = Replica.id(stream.session().number(), owner.id());
        this.name = group.getName();
        this.key = ScopedNames.prefixed(GroupNames.PREFIX, name) + '/' + GroupNames.REPLICA + id;
        this.claim = new GroupClaim(stream.session(), this,
                new GroupSettings(group.getShards(), group.getMaxShards(),
                        Bytes.of(request.getValue().toByteArray()),
                        GroupMessages.shards(group.getPreviousShardsList())),
                times(group), id);
    }

    private static ReplicaTimes times(GroupSpec group) {
        ReplicaTimes usual = ReplicaTimes.DEFAULT;
        return new ReplicaTimes(
                group.hasSettleAfter() ? Durations.toNanos(group.getSettleAfter()) : usual.settleNanos(),
                Math.max(usual.finishNanos(), Durations.toNanos(group.getFinishWithin())),
                (int) Math.ceilDiv(Durations.toMillis(group.getReturnWithin()), 1_000));
    }

    private String nameOf(GroupLock lock) {
        return ScopedNames.scope(name) + lock.name(ScopedNames.local(name));
    }

    // From the stream.

    @Override
    void begin() {
        if (stream.groups().add(name, this)) {
            leaveProbe = standing().probe().add(() -> {
                String problem = claim.problem();
                return problem.isEmpty() ? "" : "in the group %s, %s".formatted(name, problem);
            });
            claim.begin();
            return;
        }
        end(Status.FAILED_PRECONDITION.withDescription(
                "this client is already a replica of the group %s; use another client for a second one"
                        .formatted(name)),
                "GROUP_ALREADY_JOINED");
    }

    boolean isLeaving() {
        return claim.isLeaving();
    }

    void asked() {
        claim.asked();
    }

    void pinged() {
        claim.pinged();
    }

    @Override
    void drop(HoldRequest.Drop drop) {
        claim.leave();
    }

    @Override
    void noticed(AttachSessionResponse.ClaimLost notice) {
        GroupLock lock = GroupLock.parse(notice.getName());
        if (lock != null) {
            loss = notice;
            claim.lost(lock, notice.getFencingToken());
            loss = AttachSessionResponse.ClaimLost.getDefaultInstance();
        }
    }

    @Override
    void revoked(Set<Long> tokens, CallError denial) {
        if (tokens.contains(keyRevision)) {
            claim.revoked(denial);
        }
    }

    @Override
    void reattached() {
        claim.reattached();
    }

    @Override
    void stop() {
        leaveProbe.run();
        claim.stop();
        if (turn != null) {
            turn.leave();
        }
    }

    // The calls of the claim.

    @Override
    public Runnable send(Claim.Call call, GroupLock lock) {
        return calls(nameOf(lock)).sendForLock(call,
                lock.isShared() ? LockMode.LOCK_MODE_SHARED : LockMode.LOCK_MODE_EXCLUSIVE, 0);
    }

    @Override
    public Runnable write(Write write, LongConsumer stored, Consumer<CallError> failed) {
        HoldSession session = stream.session();
        var id = Request.newBuilder().setRequestId(write.requestId()).setAckedBelow(write.ackedBelow());
        Consumer<Throwable> thrown = failure -> failed.accept(ClaimCalls.error(failure));
        Bytes record = write.record();
        if (record == null) {
            var delete = DeleteValueRequest.newBuilder().setNamespace(session.namespace())
                    .setSessionId(session.id()).setRequest(id).setKey(key);
            return call(ValueServiceGrpc.getDeleteValueMethod(), delete.build(), false,
                    deleted -> stored.accept(deleted.getRevision()), thrown);
        }
        var put = PutValueRequest.newBuilder().setNamespace(session.namespace()).setSessionId(session.id())
                .setRequest(id).setKey(key).setValue(ByteString.copyFrom(record.array()))
                .setBoundSessionId(session.id());
        return call(ValueServiceGrpc.getPutValueMethod(), put.build(), false, response -> {
            keyRevision = response.getRevision();
            stored.accept(keyRevision);
        }, thrown);
    }

    @Override
    public Runnable watch(Consumer<GroupView> changed, Consumer<CallError> failed) {
        var call = caller().stream(GroupServiceGrpc.getWatchGroupMethod(), new LocalStream.Receiver<>() {
            @Override
            public void message(WatchGroupResponse response) {
                if (response.hasGroup()) {
                    changed.accept(GroupMessages.view(response.getGroup(), response.getRevision()));
                }
            }

            @Override
            public void closed(@Nullable StatusRuntimeException error) {
                failed.accept(ClaimCalls.error(Objects.requireNonNullElseGet(error, Hold::noLeader)));
            }
        });
        call.start(WatchGroupRequest.newBuilder().setNamespace(stream.session().namespace()).setName(name)
                .setBookmarkInterval(Durations.fromSeconds(10)).build());
        return call::cancel;
    }

    @Override
    public boolean reserve(int shards) {
        boolean fits = stream.memory().changeClaims(shards - reserved, name);
        reserved = fits ? shards : reserved;
        return fits;
    }

    @Override
    public void inTurn(Runnable work) {
        if (turn == null) {
            turn = client.turn(ScopedNames.namespace(stream.session().namespace(), name));
        }
        turn.execute(work);
    }

    @Override
    public PodStanding standing() {
        return stream.service().standing();
    }

    @Override
    public boolean isAsking() {
        return stream.groups().isAsking(name);
    }

    // The events of the claim.

    @Override
    public void joined(long revision) {
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getGrantedBuilder().setId(request.getId()).setFencingToken(revision);
        stream.send(response);
    }

    @Override
    public boolean start(int shard, long token) {
        ShardHold hold = stream.groups().take(name);
        if (hold == null) {
            return false;
        }
        blocks.put(shard, hold);
        hold.grant(shard, nameOf(new GroupLock(request.getGroup().getShards(), shard)), token, end -> {
            blocks.remove(shard);
            claim.ended(shard, token, end);
        });
        return true;
    }

    @Override
    public void signalled(int shard, Signal signal) {
        ShardHold hold = blocks.get(shard);
        CallError denial = claim.denial();
        if (hold != null && denial != null) {
            hold.stopWork(denial);
        } else if (hold != null) {
            hold.sendStop("MOVED", subject(shard) + switch (signal) {
                case BALANCE -> " moves to another replica";
                case LEAVING -> " moves, because this replica leaves the group";
                case OTHER_COUNT -> " ends, because most ready replicas ask for another number of shards";
                case PAUSED -> " ends, because somebody has paused it";
            });
        }
    }

    @Override
    public void lost(int shard) {
        ShardHold hold = blocks.remove(shard);
        if (hold != null) {
            hold.lose(subject(shard), loss.getCause(), loss.getReason());
        }
    }

    private String subject(int shard) {
        return "shard %s of the group %s".formatted(shard, name);
    }

    /** The client may rely on the grant without having read its end. */
    @Override
    public void unconfirmed(CallError error) {
        if (error.isDenial()) {
            claim.revoked(error);
        } else {
            stream.fail(exception(error));
        }
    }

    @Override
    public void warn(Warning warning) {
        stream.warn(switch (warning) {
            case Warning.OtherCount other -> """
                    this replica of the group %s gets no shards: it asks for %s, and %s are in force until \
                    most ready replicas ask for another number"""
                    .formatted(name, request.getGroup().getShards(), other.inForce());
            case Warning.Stuck _ ->
                    """
                            a shard of the group %s cannot move, because its work has ignored the signal for \
                            too long; end the work when it is signalled, and see synodctl group show"""
                            .formatted(name);
            case Warning.Hindered hindered -> "this replica of the group %s takes no further shard: %s"
                    .formatted(name, hindered.obstacle().text());
            case Warning.Copy _ -> PodStanding.OF_COPY;
            case Warning.SameAddress _ -> """
                    another replica of the group %s has the same identity and the same value, so neither can \
                    locate the keys of the other; give each process its own address, or run one in each pod"""
                    .formatted(name);
            case Warning.NoPlan _ -> """
                    this replica of the group %s gets no shards, because the leading member has stored no \
                    plan; upgrade the members to the release of this sidecar, or read their log"""
                    .formatted(name);
            case Warning.Delayed delayed -> """
                    this replica of the group %s cannot take shards until the cluster is repaired or has \
                    space (%s)""".formatted(name, delayed.error().reason());
        });
    }

    @Override
    public void ended(Ending ending) {
        switch (ending) {
            case Ending.Dropped _ -> end(Status.OK, "DROPPED");
            case Ending.Full _ -> end(Status.RESOURCE_EXHAUSTED.withDescription(
                    "the group %s has %s replicas, which is the limit; use fewer replicas, or several groups"
                            .formatted(name, GroupSettings.REPLICAS_MAX)),
                    "GROUP_FULL");
            case Ending.Failed failed ->
                    end(exception(failed.error()).getStatus(), reason(exception(failed.error())));
        }
    }

    private void end(Status status, String reason) {
        leaveProbe.run();
        stream.groups().remove(name, this);
        stream.forget(this);
        stream.ended(request.getId(), status, reason);
    }
}
