package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.JobState;
import dev.synod.coordination.v1.OverviewSelection;
import dev.synod.coordination.v1.StuckWork;
import dev.synod.group.GroupScan;
import dev.synod.job.JobRecord;
import dev.synod.member.Handovers;
import dev.synod.node.rpc.GroupMessages;
import dev.synod.state.Candidate;
import dev.synod.state.Claimant;
import dev.synod.state.ElectionView;
import dev.synod.state.GroupNames;
import dev.synod.state.Holder;
import dev.synod.state.Holding;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Leader;
import dev.synod.state.LockView;
import dev.synod.state.Session;
import dev.synod.state.StateMachine;
import dev.synod.state.Validity;
import dev.synod.state.Waiter;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the items that an overview selects, on the event loop. A filter must read the whole state, so it
 * takes many turns, and an item may have ended by the last one.
 */
final class OverviewSearch {
    private static final long TURN_NANOS = 2_000_000;
    /** How many items are read between two looks at the clock. */
    private static final int BATCH = 8;
    private static final Pattern NUMBER = Pattern.compile("(session |shard |)([0-9]{1,18})");

    /** How well an item matches, the best first. */
    private enum Rank {
        WHOLE_NAME, PART_OF_NAME, OTHER
    }

    /** The best matches of one list. It keeps one more than an overview shows, to notice a cut list. */
    static final class Hits<T> {
        private final Map<Rank, Set<T>> ranks = new EnumMap<>(Rank.class);

        private void add(Rank rank, T item) {
            Set<T> items = ranks.computeIfAbsent(rank, _ -> new LinkedHashSet<>());
            if (items.size() <= Overview.ITEMS_MAX) {
                items.add(item);
            }
        }

        List<T> best() {
            return ranks.values().stream().flatMap(Set::stream).limit(Overview.ITEMS_MAX + 1L).toList();
        }
    }

    /** Reads a batch, and returns the scan of the rest; null at the end. */
    private interface Scan {
        @Nullable
        Scan advance(StateMachine state);
    }

    final Hits<String> locks = new Hits<>();
    final Hits<String> elections = new Hits<>();
    final Hits<String> jobs = new Hits<>();
    final Hits<String> groups = new Hits<>();
    final Hits<String> keys = new Hits<>();
    final Hits<Long> sessions = new Hits<>();
    /** The overview shows the stored names that begin with one of these. They are sorted and disjoint. */
    final List<String> prefixes;
    final OverviewSelection selection;

    private final String filter;
    /** The session that the selection names, and the shard that its filter names; -1 if there is none. */
    private final long session;
    private final long shard;
    private final ArrayDeque<Scan> scans = new ArrayDeque<>();

    OverviewSearch(StateMachine state, List<String> prefixes, OverviewSelection selection) {
        this.prefixes = prefixes;
        this.selection = selection;
        this.filter = lower(selection.getFilter());
        Matcher number = NUMBER.matcher(filter);
        long named = number.matches() ? Long.parseLong(number.group(2)) : -1;
        this.shard = filter.startsWith("session") ? -1 : named;
        this.session = selection.hasSessionId()
                ? selection.getSessionId()
                : filter.startsWith("shard") ? -1 : named;
        switch (selection.getSubjectCase()) {
            case FILTER -> planScans(state);
            case NAME -> selectName(selection.getName());
            case SESSION_ID -> selectSession(state);
            case SUBJECT_NOT_SET -> {}
        }
    }

    /** Whether the overview shows only what was found, and not the first items of each list. */
    boolean selects() {
        return selection.getSubjectCase() != OverviewSelection.SubjectCase.SUBJECT_NOT_SET;
    }

    /** Searches for one turn, and returns whether the search is complete. */
    boolean advance(StateMachine state) {
        long startNanos = System.nanoTime();
        while (!scans.isEmpty() && System.nanoTime() - startNanos < TURN_NANOS) {
            Scan rest = scans.removeFirst().advance(state);
            if (rest != null) {
                scans.addFirst(rest);
            }
        }
        return scans.isEmpty();
    }

    private boolean isReadable(String name) {
        return prefixes.stream().anyMatch(name::startsWith);
    }

    private void selectName(String name) {
        if (Validity.name("name", name) == null && name.contains("/") && isReadable(name)) {
            Stream.of(locks, elections, jobs, groups).forEach(hits -> hits.add(Rank.WHOLE_NAME, name));
        }
    }

    private void selectSession(StateMachine state) {
        if (state.session(session) == null) {
            return;
        }
        sessions.add(Rank.WHOLE_NAME, session);
        for (Holding holding : state.holdings(session, (_, _) -> true, Integer.MAX_VALUE)) {
            String group = GroupNames.groupOf(holding.name());
            String name = Objects.requireNonNullElse(group, holding.name());
            Hits<String> hits = switch (holding.kind()) {
                case LOCK -> locks;
                case ELECTION -> elections;
                case KEY -> keys;
            };
            if (isReadable(name)) {
                (group == null ? hits : groups).add(Rank.OTHER, name);
            }
        }
        locks.best().stream().filter(name -> job(state, name) != null)
                .forEach(name -> jobs.add(Rank.OTHER, name));
    }

    /** The value of the job with a stored name; null if there is none. */
    static @Nullable KeyValue job(StateMachine state, String name) {
        Namespace namespace = Namespace.of(name);
        KeyRange key = KeyRange.of(namespace.stored(JobRecord.KEY_PREFIX + namespace.shown(name)));
        return new StoredJobs(state).values(key, 1).stream().findFirst().orElse(null);
    }

    private void planScans(StateMachine state) {
        for (String prefix : prefixes) {
            scans.add(scanLocks(KeyRange.prefix(prefix)));
            scans.add(scanElections(KeyRange.prefix(prefix)));
            new StoredJobs(state).keyPrefixes(prefix).forEach(it -> scans.add(scanJobs(KeyRange.prefix(it))));
            scans.add(scanGroups(prefix, ""));
        }
        scans.add(scanSessions(state.sessions().iterator()));
    }

    private Scan scanLocks(KeyRange range) {
        return state -> {
            List<String> names = state.locks(range, BATCH);
            names.stream().filter(name -> !GroupNames.isOfGroup(name))
                    .forEach(name -> offer(locks, name, name, () -> matches(state, state.lock(name))));
            return names.isEmpty() ? null : scanLocks(range.after(names.getLast()));
        };
    }

    private Scan scanElections(KeyRange range) {
        return state -> {
            List<String> names = state.elections(range, BATCH);
            names.forEach(name -> offer(elections, name, name, () -> matches(state, state.election(name))));
            return names.isEmpty() ? null : scanElections(range.after(names.getLast()));
        };
    }

    private Scan scanJobs(KeyRange range) {
        return state -> {
            var stored = new StoredJobs(state);
            List<KeyValue> values = stored.values(range, BATCH);
            values.stream().map(stored::entry).filter(Objects::nonNull).forEach(job -> offer(jobs, job.name(),
                    job.name(), () -> matches(StoredJobs.view(job, job.name()))));
            return values.isEmpty() ? null : scanJobs(range.after(values.getLast().key()));
        };
    }

    private Scan scanGroups(String prefix, String position) {
        return state -> {
            var scan = new GroupScan(state, prefix, position);
            Stream.generate(scan::next).takeWhile(Objects::nonNull).limit(BATCH).forEach(
                    name -> offer(groups, name, name, () -> matches(GroupMessages.read(state, name, name))));
            return scan.isComplete() ? null : scanGroups(prefix, scan.position());
        };
    }

    private Scan scanSessions(Iterator<Session> rest) {
        return _ -> {
            if (!rest.hasNext()) {
                return null;
            }
            Session next = rest.next();
            offer(sessions, next.id(), next.identity(), () -> matches(Handovers.Client.of(next))
                    || next.labels().stream().anyMatch(label -> matches(label.key() + '=' + label.value())));
            return scanSessions(rest);
        };
    }

    private <T> void offer(Hits<T> hits, T item, String name, BooleanSupplier matchesOtherwise) {
        if (matches(name)) {
            boolean isWhole = name.equalsIgnoreCase(filter)
                    || name.substring(name.indexOf('/') + 1).equalsIgnoreCase(filter);
            hits.add(isWhole ? Rank.WHOLE_NAME : Rank.PART_OF_NAME, item);
        } else if (matchesOtherwise.getAsBoolean()) {
            hits.add(Rank.OTHER, item);
        }
    }

    boolean shows(StateMachine state, StuckWork work) {
        Session holder = state.session(work.getClaimant().getSessionId());
        return shows(work.getNamespace() + '/' + work.getName(),
                holder == null ? Stream.empty() : Stream.of(Handovers.Client.of(holder)));
    }

    boolean shows(Handovers.Handover handover) {
        return shows(handover.name(),
                Stream.concat(Stream.ofNullable(handover.previous()), Stream.ofNullable(handover.next())))
                || selection.hasFilter() && handover.cause() != null && isReadable(handover.name())
                        && matches(word(Views.cause(handover.cause()), "CAUSE_"));
    }

    private boolean shows(String name, Stream<Handovers.Client> clients) {
        return isReadable(name) && switch (selection.getSubjectCase()) {
            case FILTER -> matches(name) || clients.anyMatch(this::matches);
            case NAME -> name.equals(selection.getName());
            case SESSION_ID -> clients.anyMatch(client -> client.session() == session);
            case SUBJECT_NOT_SET -> true;
        };
    }

    private boolean matches(StateMachine state, LockView lock) {
        return !lock.queue().isEmpty() && filter.equals("waiting")
                || matches(state, Stream.concat(lock.holders().stream().map(Holder::claimant),
                        lock.queue().stream().map(Waiter::claimant)));
    }

    private boolean matches(StateMachine state, ElectionView election) {
        return matches(state, Stream.concat(Stream.ofNullable(election.leader()).map(Leader::claimant),
                election.candidates().stream().map(Candidate::claimant)));
    }

    private boolean matches(StateMachine state, Stream<Claimant> claimants) {
        return claimants.map(claimant -> Objects.requireNonNull(state.session(claimant.session())))
                .map(Handovers.Client::of).anyMatch(this::matches);
    }

    private boolean matches(Handovers.Client client) {
        String namespace = client.namespace().isEmpty() ? "" : client.namespace() + '/';
        return client.session() == session || matches(namespace + client.identity())
                || matches(namespace + client.pod());
    }

    private boolean matches(Job job) {
        // One word finds failing jobs and groups.
        return job.getState() == JobState.JOB_STATE_FAILED && matches("failing")
                || matches(word(job.getState(), "JOB_STATE_")) || matches(job.getProblem())
                || job.getRunsList().stream()
                        .anyMatch(run -> matches(run.getIdentity()) || matches(run.getError()));
    }

    /** A number alone would match almost every group, so it matches only shards that do not simply run. */
    private boolean matches(Group group) {
        return filter.startsWith("shard") && shard >= 0 && shard < group.getShards()
                || group.getExceptionsList().stream()
                        .anyMatch(set -> matches(word(set.getState(), "SHARD_STATE_"))
                                || set.getShardsList().stream().anyMatch(number -> number == shard))
                || group.getShardDetailsList().stream()
                        .anyMatch(detail -> matches(detail.getError()) || matches(detail.getFailedAt()))
                || group.getReplicasList().stream().anyMatch(this::matches);
    }

    private boolean matches(GroupReplica replica) {
        return matches(replica.getIdentity()) || matches(replica.getError());
    }

    private boolean matches(String text) {
        return lower(text).contains(filter);
    }

    /** A constant as people see it, such as {@code NO-CAPACITY}, apart from the case. */
    private static String word(Enum<?> constant, String prefix) {
        return constant.name().substring(prefix.length()).replace('_', '-');
    }

    private static String lower(String text) {
        return text.toLowerCase(Locale.ROOT);
    }
}
