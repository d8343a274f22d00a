package dev.synod.cli.lock;

import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.OutputOption;
import dev.synod.admin.output.Table;
import dev.synod.cli.sidecar.Claims;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.SidecarOptions;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetLockResponse;
import dev.synod.coordination.v1.Lock;
import dev.synod.coordination.v1.LockHolder;
import dev.synod.coordination.v1.LockWaiter;
import dev.synod.coordination.v1.StuckWork;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Shows one lock. */
@Command(name = "show",
        description = "Show the holders of a lock and the clients that wait for it, in order.",
        exitCodeListHeading = "Exit status:%n",
        exitCodeList = {"0:the lock is held", "1:nobody holds the lock"},
        footer = {"", "Examples:",
            "  synodctl lock show orders/42",
            "  synodctl lock show orders/42 -o json"})
final class LockShow implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();

    @Mixin private SidecarOptions options = new SidecarOptions();

    @Mixin private OutputOption output = new OutputOption();

    // spotless:off
    @Parameters(paramLabel = "NAME", description = "The name of the lock.")
    private String name = "";
    // spotless:on

    @Override
    public Integer call() {
        GetLockResponse response;
        List<StuckWork> stuck;
        try (SidecarConnection sidecar = options.open()) {
            response = sidecar.locks().getLock(
                    GetLockRequest.newBuilder().setNamespace(options.namespace()).setName(name).build());
            stuck = StuckViews.read(sidecar, options.namespace(), name,
                    work -> work.getLock().equals(name));
        }
        Lock lock = response.getLock().toBuilder().setName(name).build();
        StuckViews views = StuckViews.of(spec);
        output.print(LockViews.tree(lock).with("revision", response.getRevision())
                .withIf(!stuck.isEmpty(), "stuckWork", views.trees(stuck)),
                () -> text(lock) + views.text(stuck));
        return (lock.getHoldersCount() > 0 ? ExitStatus.OK : ExitStatus.NO).status();
    }

    private static String text(Lock lock) {
        if (lock.getHoldersCount() == 0 && lock.getQueueCount() == 0) {
            return "the lock " + lock.getName() + " is free\n";
        }
        Table table = new Table("place", "mode", "client", "token");
        for (LockHolder holder : lock.getHoldersList()) {
            table.row("holds", LockViews.mode(holder.getMode(), holder.getMaxHolders()),
                    Claims.text(holder.getClaimant()), holder.getFencingToken());
        }
        for (LockWaiter waiter : lock.getQueueList()) {
            table.row("waits " + waiter.getPosition(),
                    LockViews.mode(waiter.getMode(), waiter.getMaxHolders()),
                    Claims.text(waiter.getClaimant()), "");
        }
        return table.toString();
    }
}
