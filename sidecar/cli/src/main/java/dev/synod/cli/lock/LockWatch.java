package dev.synod.cli.lock;

import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.Claims;
import dev.synod.cli.sidecar.WatchCommand;
import dev.synod.coordination.v1.Lock;
import dev.synod.coordination.v1.LockEvent;
import dev.synod.coordination.v1.LockHolder;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Watches one lock. */
@Command(name = "watch",
        description = {"Show who holds a lock, and every change, until interrupted.",
            "",
            "With -o json, each event is one line.",
            ""},
        footer = {"", "Examples:",
            "  synodctl lock watch orders/42",
            "  synodctl lock watch orders/42 --count 1 -o json"})
final class LockWatch extends WatchCommand<WatchLockRequest, WatchLockResponse> {
    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the lock.")
    private String name = "";
    // spotless:on

    LockWatch() {
        super(LockServiceGrpc.getWatchLockMethod());
    }

    @Override
    protected WatchLockRequest request(String namespace) {
        return WatchLockRequest.newBuilder().setNamespace(namespace).setName(name).build();
    }

    @Override
    protected void show(WatchLockResponse response) {
        long revision = response.getRevision();
        if (response.hasState()) {
            Lock lock = response.getState();
            String holders = lock.getHoldersList().stream().map(LockWatch::words)
                    .collect(Collectors.joining("; "));
            printState(revision, LockViews.tree(lock.toBuilder().setName(name).build()),
                    (holders.isEmpty() ? "free" : holders) + ", " + lock.getQueueCount()
                            + " waiting");
        }
        for (LockEvent event : response.getEventsList()) {
            print(event, revision);
        }
    }

    private void print(LockEvent event, long revision) {
        switch (event.getEventCase()) {
            case QUEUED -> printQueued(revision, event.getQueued().getClaimant());
            case GRANTED -> print(revision, new Tree().with("event", "granted")
                    .with("holder", LockViews.tree(event.getGranted()).fields()), words(event.getGranted()));
            case LEFT -> {
                LockEvent.Left left = event.getLeft();
                String cause = Claims.word(left.getCause(), "CAUSE_");
                print(revision, new Tree().with("event", "left")
                        .with("claimant", Claims.tree(left.getClaimant()))
                        .with("fencingToken", left.getFencingToken())
                        .with("cause", cause)
                        .with("reason", left.getReason()),
                        Claims.text(left.getClaimant())
                                + (left.getFencingToken() == 0
                                        ? " no longer waits: "
                                        : " no longer holds it: ")
                                + cause + (left.getReason().isEmpty() ? "" : ", " + left.getReason()));
            }
            case EVENT_NOT_SET -> reportGap(revision); // an event that only newer sidecars know
        }
    }

    private static String words(LockHolder holder) {
        return Claims.text(holder.getClaimant()) + " holds it, token " + holder.getFencingToken();
    }
}
