package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.ControlGroupRequest;
import dev.synod.coordination.v1.ControlGroupResponse;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.GetGroupRequest;
import dev.synod.coordination.v1.GetGroupResponse;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupAction;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.ListGroupsRequest;
import dev.synod.coordination.v1.ListGroupsResponse;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.coordination.v1.WatchGroupResponse;
import dev.synod.group.GroupControl;
import dev.synod.group.GroupControl.Result;
import dev.synod.group.GroupReader;
import dev.synod.group.GroupScan;
import dev.synod.group.StoredGroup;
import dev.synod.member.Consistency;
import dev.synod.member.WatchTarget;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.Errors;
import dev.synod.node.rpc.GroupMessages;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.node.rpc.WorkErrors;
import dev.synod.state.Command;
import dev.synod.state.Copies;
import dev.synod.state.Reply;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The service that shows and steers groups. Their replicas run in streams of {@code Hold}. */
final class GroupService extends GroupServiceGrpc.GroupServiceImplBase {
    /** A page ends after the group that exceeds this size, which also limits the time to build it. */
    private static final int PAGE_BYTES = 32 << 10;
    /** An action is tried again if the planner has changed the plan since it was read. */
    private static final int TRIES_MAX = 16;

    private final Coordinator coordinator;
    private final UnaryCalls calls;
    private final Backlog backlog;
    /** By the index at which the watches became due, and the stored and shown names of the group. */
    private final Copies<String, WatchGroupResponse> views = new Copies<>();

    GroupService(Coordinator coordinator, UnaryCalls calls, Backlog backlog) {
        this.coordinator = coordinator;
        this.calls = calls;
        this.backlog = backlog;
    }

    @Override
    public void getGroup(GetGroupRequest request, StreamObserver<GetGroupResponse> out) {
        calls.answer(out, fields -> {
            String name = fields.name(fields.namespace(request.getNamespace()), "name", request.getName());
            fields.check();
            return calls.read(fields, Consistency.linearizable(), state -> GetGroupResponse.newBuilder()
                    .setGroup(GroupMessages.read(state, name, request.getName()))
                    .setRevision(state.revision()).build());
        });
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getPrefix());
            String prefix = fields.storedPrefix(namespace, "prefix", request.getPrefix());
            int size = fields.pageSize(request.getPageSize());
            Page page = fields.page(request.getPageToken(), "groups " + prefix);
            fields.check();
            return calls.read(fields, Consistency.linearizable(),
                    state -> page(state, namespace, prefix, page == null ? "" : page.after(), size));
        });
    }

    private static ListGroupsResponse page(StateMachine state, Namespace namespace, String prefix,
            String from, int size) {
        var scan = new GroupScan(state, prefix, from);
        var response = ListGroupsResponse.newBuilder().setRevision(state.revision());
        int bytes = 0;
        for (int count = 0; count < size && bytes <= PAGE_BYTES; count++) {
            String name = scan.next();
            if (name == null) {
                break;
            }
            Group group = GroupMessages.read(state, name, namespace.shown(name));
            bytes += group.getSerializedSize();
            if (GroupMessages.exists(group)) {
                response.addGroups(group);
            }
        }
        var next = new Page(0, scan.position());
        if (scan.next() != null || !scan.isComplete()) {
            response.setNextPageToken(next.token("groups " + prefix));
        }
        return response.build();
    }

    @Override
    public void controlGroup(ControlGroupRequest request, StreamObserver<ControlGroupResponse> out) {
        calls.answer(out, fields -> {
            String name = fields.name(fields.namespace(request.getNamespace()), "name", request.getName());
            if (request.getAction() == GroupAction.GROUP_ACTION_UNSPECIFIED
                    || request.getAction() == GroupAction.UNRECOGNIZED) {
                fields.invalid("action", "is %s; allowed: 1 to 3".formatted(request.getActionValue()));
            }
            fields.check();
            return control(fields, name, request, TRIES_MAX);
        });
    }

    private record Decided(Result.Change change, long revision) {}

    private CompletableFuture<ControlGroupResponse> control(RequestFields fields, String name,
            ControlGroupRequest request, int triesLeft) {
        return calls.read(fields, Consistency.linearizable(),
                state -> new Decided(decide(GroupReader.read(state, name), request), state.revision()))
                .thenCompose(decided -> {
                    var response = ControlGroupResponse.newBuilder().setRevision(decided.revision);
                    decided.change.shards().stream().forEach(response::addShards);
                    Command.Commit write = decided.change.write();
                    if (write == null) {
                        return CompletableFuture.completedFuture(response.build());
                    }
                    return calls.submit(fields, write,
                            replied -> UnaryCalls.as(Reply.Committed.class, replied))
                            .thenCompose(committed -> {
                                if (committed.succeeded()) {
                                    return CompletableFuture.completedFuture(
                                            response.setRevision(committed.revision()).build());
                                }
                                if (triesLeft == 1) {
                                    throw WorkErrors.groupChanged();
                                }
                                return control(fields, name, request, triesLeft - 1);
                            });
                });
    }

    private static Result.Change decide(StoredGroup group, ControlGroupRequest request) {
        var action = GroupControl.Action
                .valueOf(request.getAction().name().substring("GROUP_ACTION_".length()));
        String name = request.getName();
        return switch (GroupControl.apply(group, action, request.hasShard() ? request.getShard() : null)) {
            case Result.Change change -> change;
            case Result.NoPlan _ when group.replicas().isEmpty() ->
                    throw WorkErrors.groupNotFound(name, Namespace.of(group.name()).name());
            case Result.NoPlan _ -> throw WorkErrors.groupRefuses(name, group.status().shardCount() == 0
                    ? "it has no shards"
                    : "it has no plan yet; try again");
            case Result.NoShard(int count) -> throw Errors.invalid(ErrorReason.ERROR_REASON_ARGUMENT_INVALID,
                    List.of(Errors.violation("shard",
                            "shard is %s; allowed: 0 to %s".formatted(request.getShard(), count - 1))));
        };
    }

    @Override
    public void watchGroup(WatchGroupRequest request, StreamObserver<WatchGroupResponse> out) {
        Watch.open((ServerCallStreamObserver<WatchGroupResponse>) out, backlog, coordinator, () -> {
            var fields = calls.fields();
            String name = fields.name(fields.namespace(request.getNamespace()), "name", request.getName());
            Duration bookmarks = fields.duration("bookmark_interval", request.getBookmarkInterval());
            fields.check();
            return new Watch.Plan<>(new WatchTarget.OfGroup(name),
                    new GroupWords(name, request.getName(), views), fields, bookmarks);
        });
    }

    /** The messages of a watch of one group. The watches that became due together share one. */
    private record GroupWords(String name, String shown, Copies<String, WatchGroupResponse> views)
            implements Watch.Words<WatchGroupResponse> {
        @Override
        public WatchGroupResponse started(StateMachine state, long revision, SessionKeyFilter keyFilter) {
            return WatchGroupResponse.newBuilder().setRevision(revision)
                    .setGroup(GroupMessages.read(state, name, shown)).build();
        }

        @Override
        public WatchGroupResponse due(StateMachine state, long index, long revision,
                SessionKeyFilter keyFilter) {
            return views.share(index + " " + name + " " + shown, () -> started(state, revision, keyFilter));
        }

        @Override
        public WatchGroupResponse changes(StateMachine state, long revision, Iterable<StateEvent> events,
                SessionKeyFilter keyFilter) {
            throw new IllegalStateException("a watch of a group gets no events");
        }

        @Override
        public WatchGroupResponse bookmark(long revision) {
            return WatchGroupResponse.newBuilder().setRevision(revision).build();
        }
    }
}
