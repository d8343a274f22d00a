package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.GetGroupRequest;
import dev.synod.coordination.v1.GetGroupResponse;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.ListGroupsRequest;
import dev.synod.coordination.v1.ListGroupsResponse;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.coordination.v1.WatchGroupResponse;
import dev.synod.group.GroupScan;
import dev.synod.member.Consistency;
import dev.synod.member.WatchTarget;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.GroupMessages;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.state.Copies;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;

/** The service that shows groups. Their replicas run in streams of {@code Hold}. */
final class GroupService extends GroupServiceGrpc.GroupServiceImplBase {
    /** A page ends after the group that exceeds this size, which also limits the time to build it. */
    private static final int PAGE_BYTES = 32 << 10;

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
            if (group.getReplicasCount() > 0) {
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
