package dev.synod.cli.election;

import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.Claims;
import dev.synod.cli.sidecar.WatchCommand;
import dev.synod.coordination.v1.Election;
import dev.synod.coordination.v1.ElectionEvent;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.Leader;
import dev.synod.coordination.v1.ObserveElectionRequest;
import dev.synod.coordination.v1.ObserveElectionResponse;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Watches one election. */
@Command(name = "watch",
        description = {"Show the leader of an election, and every change, until interrupted.",
            "",
            "With -o json, each event is one line.",
            ""},
        footer = {"", "Examples:",
            "  synodctl election watch scheduler",
            "  synodctl election watch scheduler --count 1 -o json"})
final class ElectionWatch extends WatchCommand<ObserveElectionRequest, ObserveElectionResponse> {
    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the election.")
    private String name = "";
    // spotless:on

    ElectionWatch() {
        super(ElectionServiceGrpc.getObserveElectionMethod());
    }

    @Override
    protected ObserveElectionRequest request(String namespace) {
        return ObserveElectionRequest.newBuilder().setNamespace(namespace).setName(name).build();
    }

    @Override
    protected void show(ObserveElectionResponse response) {
        long revision = response.getRevision();
        if (response.hasState()) {
            Election election = response.getState();
            String leads = election.hasLeader() ? words(election.getLeader()) : "no leader";
            printState(revision, ElectionViews.tree(election.toBuilder().setName(name).build()),
                    leads + ", " + election.getCandidatesCount() + " waiting");
        }
        for (ElectionEvent event : response.getEventsList()) {
            print(event, revision);
        }
    }

    private void print(ElectionEvent event, long revision) {
        switch (event.getEventCase()) {
            case QUEUED -> printQueued(revision, event.getQueued().getClaimant());
            case ELECTED -> print(revision, new Tree().with("event", "elected")
                    .with("leader", ElectionViews.tree(event.getElected())), words(event.getElected()));
            case PROCLAIMED -> print(revision, new Tree().with("event", "proclaimed")
                    .with("leader", ElectionViews.tree(event.getProclaimed())),
                    words(event.getProclaimed()) + ", and proclaims a new text");
            case LEFT -> {
                ElectionEvent.Left left = event.getLeft();
                String cause = Claims.word(left.getCause(), "CAUSE_");
                print(revision, new Tree().with("event", "left")
                        .with("claimant", Claims.tree(left.getClaimant()))
                        .with("fencingToken", left.getFencingToken())
                        .with("cause", cause),
                        Claims.text(left.getClaimant()) + (left.getFencingToken() == 0
                                ? " no longer waits"
                                : " no longer leads") + ": " + cause);
            }
            case EVENT_NOT_SET -> reportGap(revision); // an event that only newer sidecars know
        }
    }

    private static String words(Leader leader) {
        return Claims.text(leader.getClaimant()) + " leads as " + leader.getClaimant().getOwnerId()
                + ", token "
                + leader.getFencingToken();
    }
}
