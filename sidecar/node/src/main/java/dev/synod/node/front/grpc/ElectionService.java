package dev.synod.node.front.grpc;

import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.Election;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GetLeaderRequest;
import dev.synod.coordination.v1.GetLeaderResponse;
import dev.synod.coordination.v1.ListCandidatesRequest;
import dev.synod.coordination.v1.ListCandidatesResponse;
import dev.synod.coordination.v1.ListElectionsRequest;
import dev.synod.coordination.v1.ListElectionsResponse;
import dev.synod.coordination.v1.ObserveElectionRequest;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.coordination.v1.ProclaimRequest;
import dev.synod.coordination.v1.ProclaimResponse;
import dev.synod.coordination.v1.ResignRequest;
import dev.synod.coordination.v1.ResignResponse;
import dev.synod.coordination.v1.TransferLeadershipRequest;
import dev.synod.coordination.v1.TransferLeadershipResponse;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.WatchTarget;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.Backlog;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Leader;
import dev.synod.state.Refusal;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The service for elections. */
final class ElectionService extends ElectionServiceGrpc.ElectionServiceImplBase {
    private final Coordinator coordinator;
    private final UnaryCalls calls;
    private final Backlog backlog;

    ElectionService(Coordinator coordinator, UnaryCalls calls, Backlog backlog) {
        this.coordinator = coordinator;
        this.calls = calls;
        this.backlog = backlog;
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> out) {
        // The handlers of the stream must be set before this method returns; gRPC does not accept them later.
        var candidacy = new CampaignCall((ServerCallStreamObserver<CampaignResponse>) out, backlog, calls);
        CompletableFuture<Boolean> begun = calls.ask(fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String name = fields.name(namespace, "name", request.getName());
            String candidate = fields.name("candidate_id", request.getCandidateId());
            Bytes value = fields.value("value", request.getValue());
            Request of = fields.request(request.getSessionId(), request.getRequest());
            candidacy.begin(coordinator, fields.checked(new Command.Campaign(of, name, candidate, value)));
            return CompletableFuture.completedFuture(true);
        });
        Uncaught.whenDone(begun, (done, error) -> {
            if (error != null) {
                candidacy.fail(UnaryCalls.status(error));
            }
        });
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String name = fields.name(namespace, "name", request.getName());
            String candidate = fields.name("candidate_id", request.getCandidateId());
            long token = fields.natural("fencing_token", request.getFencingToken());
            Bytes value = fields.value("value", request.getValue());
            Request of = fields.request(request.getSessionId(), request.getRequest());
            return calls.submit(fields, new Command.Proclaim(of, name, candidate, token, value),
                    replied -> ProclaimResponse.newBuilder().setRevision(replied.revision()).build());
        });
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String name = fields.name(namespace, "name", request.getName());
            String candidate = fields.name("candidate_id", request.getCandidateId());
            Request of = request.getForce()
                    ? fields.forced(request.getSessionId(), request.getRequest())
                    : fields.request(request.getSessionId(), request.getRequest());
            var command = fields.checked(new Command.Resign(of, name, candidate));
            return coordinator.submit(command, calls.timeout()).thenApply(ElectionService::resigned);
        });
    }

    /** A candidate that no longer takes part has resigned successfully. */
    private static ResignResponse resigned(Answer answer) {
        if (answer instanceof Answer.Replied(long revision, Reply.Refused refused)
                && refused.reason() == Refusal.CANDIDATE_NOT_FOUND) {
            return ResignResponse.newBuilder().setRevision(revision).build();
        }
        Answer.Replied replied = UnaryCalls.replied(answer);
        return ResignResponse.newBuilder()
                .setResigned(UnaryCalls.as(Reply.Done.class, replied).changed())
                .setRevision(replied.revision())
                .build();
    }

    @Override
    public void transferLeadership(TransferLeadershipRequest request,
            StreamObserver<TransferLeadershipResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String name = fields.name(namespace, "name", request.getName());
            String target = fields.name("target_candidate_id", request.getTargetCandidateId());
            long token = fields.natural("fencing_token", request.getFencingToken());
            Request of = fields.requestOrNone(request.getSessionId(), request.getRequest());
            return calls.submit(fields, new Command.TransferLeadership(of, name, target, token),
                    replied -> TransferLeadershipResponse.newBuilder()
                            .setFencingToken(UnaryCalls.as(Reply.Granted.class, replied).token())
                            .setRevision(replied.revision())
                            .build());
        });
    }

    @Override
    public void getLeader(GetLeaderRequest request, StreamObserver<GetLeaderResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace());
            String name = fields.name(namespace, "name", request.getName());
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            return calls.read(fields, consistency, state -> {
                var response = GetLeaderResponse.newBuilder().setRevision(state.revision());
                Leader leader = state.election(name).leader();
                if (leader != null) {
                    response.setLeader(Views.leader(leader, state, fields.keyFilter(), true));
                }
                return response.build();
            });
        });
    }

    @Override
    public void listCandidates(ListCandidatesRequest request,
            StreamObserver<ListCandidatesResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getName());
            String name = fields.name(namespace, "name", request.getName());
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            return calls.read(fields, consistency, state -> ListCandidatesResponse.newBuilder()
                    .setElection(Views.election(namespace, state.election(name), state, fields.keyFilter(),
                            true))
                    .setRevision(state.revision())
                    .build());
        });
    }

    @Override
    public void listElections(ListElectionsRequest request, StreamObserver<ListElectionsResponse> out) {
        calls.answer(out, fields -> {
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getPrefix());
            KeyRange range = fields.prefix(namespace, "prefix", request.getPrefix());
            int size = fields.pageSize(request.getPageSize());
            String listed = "elections " + range;
            KeyRange rest = fields.rest(range, fields.page(request.getPageToken(), listed));
            Consistency consistency = fields.consistency(request.getRead());
            fields.check();
            return calls.read(fields, consistency, state -> elections(state, namespace, rest, size, listed,
                    fields.keyFilter()));
        });
    }

    private static ListElectionsResponse elections(StateMachine state, Namespace namespace, KeyRange range,
            int size, String listed, SessionKeyFilter keyFilter) {
        var response = ListElectionsResponse.newBuilder().setRevision(state.revision());
        var limit = new PageLimit(size);
        for (String name : state.elections(range, size + 1)) {
            Election election = Views.election(namespace, state.election(name), state, keyFilter, false);
            if (!limit.takes(name, election)) {
                response.setNextPageToken(new Page(0, limit.last()).token(listed));
                break;
            }
            response.addElections(election);
        }
        return response.build();
    }

    @Override
    public void observeElection(ObserveElectionRequest request,
            StreamObserver<ObserveElectionResponse> out) {
        Watch.open((ServerCallStreamObserver<ObserveElectionResponse>) out, backlog, coordinator, () -> {
            var fields = calls.fields();
            Namespace namespace = fields.namespace(request.getNamespace()).resolve(request.getName());
            String name = fields.name(namespace, "name", request.getName());
            Duration bookmarks = fields.duration("bookmark_interval", request.getBookmarkInterval());
            fields.check();
            return new Watch.Plan<>(new WatchTarget.OfElection(name), new ElectionWords(namespace, name),
                    fields, bookmarks);
        });
    }

    /** The messages of an observed election. */
    private record ElectionWords(Namespace namespace, String name)
            implements Watch.Words<ObserveElectionResponse> {
        @Override
        public ObserveElectionResponse started(StateMachine state, long revision,
                SessionKeyFilter keyFilter) {
            return ObserveElectionResponse.newBuilder().setRevision(revision)
                    .setState(Views.election(namespace, state.election(name), state, keyFilter, true))
                    .build();
        }

        @Override
        public ObserveElectionResponse changes(StateMachine state, long revision, Iterable<StateEvent> events,
                SessionKeyFilter keyFilter) {
            var response = ObserveElectionResponse.newBuilder().setRevision(revision);
            for (StateEvent event : events) {
                if (event instanceof StateEvent.OfElection of) {
                    response.addEvents(Views.electionEvent(of, state, keyFilter));
                }
            }
            return response.build();
        }

        @Override
        public ObserveElectionResponse bookmark(long revision) {
            return ObserveElectionResponse.newBuilder().setRevision(revision).build();
        }
    }
}
