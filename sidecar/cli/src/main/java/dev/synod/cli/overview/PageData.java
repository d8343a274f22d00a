package dev.synod.cli.overview;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.output.Format;
import dev.synod.admin.output.Tree;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.OverviewSelection;
import java.net.URLDecoder;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Reads the data of the live page, and remembers when a quorum last confirmed it. Thread-safe. */
final class PageData {
    /** Browsers with the same view share an overview for this time. */
    private static final Duration FRESH = Duration.ofMillis(500);
    /** Enough for the longest name or error, with each byte escaped. */
    private static final int QUERY_LENGTH_MAX = 4_096;

    private final OverviewSource source;
    private final boolean mayOmitNamespace;
    private @Nullable String latestQuery;
    private byte[] latest = {};
    private long latestAtNanos;
    private @Nullable Instant confirmedTime;
    private long confirmedRevision;

    PageData(OverviewSource source, boolean mayOmitNamespace) {
        this.source = source;
        this.mayOmitNamespace = mayOmitNamespace;
    }

    /** The overview or a problem. The query is empty, or has one of filter, name and session. */
    synchronized byte[] json(String query) {
        if (!query.equals(latestQuery) || System.nanoTime() - latestAtNanos > FRESH.toNanos()) {
            Tree tree;
            try {
                tree = new Tree().with("overview", read(selection(query)).fields());
            } catch (CommandException e) {
                tree = new Tree().with("problem", e.getMessage());
            }
            latest = Format.JSON.ofMany(tree.fields(), String::new).getBytes(UTF_8);
            latestQuery = query;
            latestAtNanos = System.nanoTime();
        }
        return latest;
    }

    private OverviewSelection selection(String query) {
        var selection = OverviewSelection.newBuilder().setPrefixMayOmitNamespace(mayOmitNamespace);
        String[] parts = query.length() > QUERY_LENGTH_MAX ? new String[] {"?"} : query.split("=", 2);
        try {
            String value = parts.length == 2 ? URLDecoder.decode(parts[1], UTF_8) : "";
            return (switch (parts[0]) {
                case "" -> selection;
                case "filter" -> selection.setFilter(value);
                case "name" -> selection.setName(value);
                case "session" -> selection.setSessionId(Long.parseLong(value));
                default -> throw new IllegalArgumentException("no such view");
            }).build();
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitStatus.USAGE,
                    "this address names no view; allowed: #filter=TEXT, #name=NAME and #session=NUMBER", e);
        }
    }

    private Tree read(OverviewSelection selection) {
        GetOverviewResponse overview = source.read(selection);
        Instant time = overview.hasTime()
                ? Instant.ofEpochSecond(overview.getTime().getSeconds(), overview.getTime().getNanos())
                : Instant.now();
        if (overview.getConfirmed()) {
            confirmedTime = time;
            confirmedRevision = overview.getRevision();
        }
        // After a change of the member, the state may be older than the one that was confirmed.
        Instant confirmed = overview.getRevision() >= confirmedRevision ? confirmedTime : null;
        return OverviewViews.tree(overview, source.stuckViews()).with("time", time.toEpochMilli())
                .with("confirmedTime", confirmed == null ? null : confirmed.toEpochMilli());
    }
}
