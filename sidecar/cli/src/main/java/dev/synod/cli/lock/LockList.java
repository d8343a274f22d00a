package dev.synod.cli.lock;

import dev.synod.admin.output.Table;
import dev.synod.admin.output.Tree;
import dev.synod.cli.sidecar.Claims;
import dev.synod.cli.sidecar.ListCommand;
import dev.synod.cli.sidecar.Pages;
import dev.synod.cli.sidecar.SidecarConnection;
import dev.synod.cli.sidecar.StuckViews;
import dev.synod.coordination.v1.ListLocksRequest;
import dev.synod.coordination.v1.ListLocksResponse;
import dev.synod.coordination.v1.Lock;
import dev.synod.coordination.v1.LockHolder;
import dev.synod.coordination.v1.StuckWork;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Lists locks. */
@Command(name = "list",
        description = {"List the locks in use, with their holders and the length of their queues.",
            "",
            "The locks of groups are listed only with a PREFIX that begins with _synod-group/.",
            ""},
        footer = {"", "Examples:",
            "  synodctl lock list",
            "  synodctl lock list orders/ -o json"})
final class LockList extends ListCommand<Lock> {
    // spotless:off
    @Parameters(paramLabel = "PREFIX", arity = "0..1",
            description = "List only locks whose names begin with PREFIX.")
    private String prefix = "";
    // spotless:on

    LockList() {
        super("locks", "lock", "mode", "holder", "token", "waiting");
    }

    @Override
    protected Page<Lock> page(SidecarConnection sidecar, String namespace, String token) {
        ListLocksResponse page = sidecar.locks().listLocks(ListLocksRequest.newBuilder()
                .setNamespace(namespace).setPrefix(prefix).setPageSize(Pages.SIZE).setPageToken(token)
                .build());
        List<Lock> locks = page.getLocksList().stream()
                .filter(lock -> Claims.isOfGroup(prefix) || !Claims.isOfGroup(lock.getName())).toList();
        return new Page<>(locks, page.getNextPageToken(), page.getRevision());
    }

    @Override
    protected List<StuckWork> stuck(SidecarConnection sidecar, String namespace) {
        return StuckViews.read(sidecar, namespace, prefix,
                work -> !work.getLock().isEmpty() && work.getLock().startsWith(prefix));
    }

    @Override
    protected Tree add(Lock lock, Table rows) {
        if (lock.getHoldersList().isEmpty()) {
            rows.row(lock.getName(), "", "", "", lock.getQueueCount());
        }
        for (LockHolder holder : lock.getHoldersList()) {
            rows.row(lock.getName(), LockViews.mode(holder.getMode(), holder.getMaxHolders()),
                    Claims.text(holder.getClaimant()), holder.getFencingToken(), lock.getQueueCount());
        }
        return LockViews.tree(lock);
    }
}
