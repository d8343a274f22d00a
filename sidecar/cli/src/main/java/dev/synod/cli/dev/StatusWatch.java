package dev.synod.cli.dev;

import dev.synod.admin.v1.MemberStatus;
import dev.synod.admin.v1.Role;
import dev.synod.cli.dev.LocalCluster.LocalMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports the status of a cluster: in a status line on a terminal; otherwise in a new line when the leader or
 * the number of responding members changes.
 */
final class StatusWatch implements AutoCloseable {
    private static final long PAUSE_MILLIS = 300;

    private final LocalCluster cluster;
    private final Console console;
    private final Thread thread;
    private volatile boolean closed;
    private String printed = "";

    StatusWatch(LocalCluster cluster, Console console) {
        this.cluster = cluster;
        this.console = console;
        thread = new Thread(this::watch, "status");
        thread.setDaemon(true);
        thread.start();
    }

    private void watch() {
        while (!closed) {
            refresh();
            try {
                Thread.sleep(PAUSE_MILLIS);
            } catch (InterruptedException e) {
                return; // closed
            }
        }
    }

    private void refresh() {
        Map<LocalMember, @Nullable MemberStatus> statuses = cluster.statuses();
        if (closed) {
            return;
        }
        String leader = "none";
        long round = -1;
        long revision = 0;
        int epoch = 0;
        int answering = 0;
        List<String> marks = new ArrayList<>();
        for (Map.Entry<LocalMember, @Nullable MemberStatus> entry : statuses.entrySet()) {
            MemberStatus status = entry.getValue();
            String name = entry.getKey().name();
            if (status == null) {
                marks.add(console.bad("○ " + name));
                continue;
            }
            answering++;
            revision = Math.max(revision, status.getRevision());
            epoch = Math.max(epoch, status.getConfiguration().getEpoch());
            if (status.getRole() == Role.ROLE_LEADER && status.getPromised().getRound() > round) {
                leader = name;
                round = status.getPromised().getRound();
            }
            marks.add(status.getReady() ? console.good("● " + name) : console.bad("◐ " + name));
        }
        String line =
                "leader " + console.strong(leader) + "  epoch " + epoch + "  revision " + revision + "  "
                        + String.join("  ", marks);
        console.status(line);
        String summary = "cluster: leader %s, %s of %s members respond"
                .formatted(leader, answering, statuses.size());
        if (!console.onTerminal() && !summary.equals(printed)) {
            printed = summary;
            console.say(summary);
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        console.status("");
    }
}
