package dev.synod.node.front.grpc;

import com.google.protobuf.MessageLite;
import com.google.protobuf.StringValue;
import com.google.protobuf.util.Timestamps;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.Claimant;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.GetOverviewResponse.Age;
import dev.synod.coordination.v1.GetOverviewResponse.Entry;
import dev.synod.coordination.v1.GetOverviewResponse.Grant;
import dev.synod.coordination.v1.GetOverviewResponse.Handover;
import dev.synod.coordination.v1.Group;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.Session;
import dev.synod.coordination.v1.StuckWork;
import dev.synod.group.GroupScan;
import dev.synod.member.Handovers;
import dev.synod.member.Member;
import dev.synod.member.Usage;
import dev.synod.node.rpc.GroupMessages;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.MemberRef;
import dev.synod.state.Candidate;
import dev.synod.state.Claim;
import dev.synod.state.Domain;
import dev.synod.state.ElectionView;
import dev.synod.state.GroupNames;
import dev.synod.state.Holder;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Label;
import dev.synod.state.Leader;
import dev.synod.state.LockMode;
import dev.synod.state.LockView;
import dev.synod.state.StateMachine;
import dev.synod.state.Waiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds one overview of a member, on the event loop. */
final class Overview {
    static final int ITEMS_MAX = 2_000;
    private static final int CLAIMANTS_MAX = 16;
    private static final int SCOPE_MAX = 16;
    /** Each list gets one or more shares of a response. */
    private static final int SHARE_BYTES = 128 << 10;
    /** A shard needs few bytes, but its lock must be read. */
    private static final int GROUP_ITEMS_MAX = 16_384;

    private final Member member;
    private final StateMachine state;
    private final OverviewSearch search;
    private final List<String> prefixes;
    private final long nowNanos = System.nanoTime();
    private final long nowMillis = System.currentTimeMillis();

    /** Shows the result of a search that is complete. */
    Overview(Member member, OverviewSearch search) {
        this.member = member;
        this.state = member.state();
        this.search = search;
        this.prefixes = search.prefixes;
    }

    GetOverviewResponse.Builder build(Predicate<UUID> connected, Function<UUID, String> slowness,
            boolean withSessions) {
        var view = GetOverviewResponse.newBuilder().setRevision(state.revision())
                .setTime(Timestamps.fromMillis(nowMillis))
                .addAllScope(prefixes.stream().limit(SCOPE_MAX).toList()).setScopeSize(prefixes.size());
        Configuration configuration = member.replica().configuration();
        configuration.voters().forEach(it -> view.addMembers(member(it, connected, slowness).setVoter(true)));
        configuration.observers().forEach(it -> view.addMembers(member(it, connected, slowness)));
        view.setMoreLocks(fill(search.selects() ? search.locks.best() : names(this::locksOutsideGroups),
                this::lock, 4 * SHARE_BYTES, view::addLocks));
        view.setMoreElections(fill(search.selects() ? search.elections.best() : names(state::elections),
                this::election, SHARE_BYTES, view::addElections));
        addJobs(view);
        addGroups(view);
        addStuckWork(view);
        view.setMoreBoundKeys(fill(search.keys.best(), StringValue::of, SHARE_BYTES,
                key -> view.addBoundKeys(key.getValue())));
        view.setSessionsDenied(!withSessions);
        if (withSessions) {
            view.setMoreSessions(search.selects()
                    ? fill(search.sessions.best(), id -> session(state.session(id)), 2 * SHARE_BYTES,
                            view::addSessions)
                    : fill(state.sessions(), Overview::session, 2 * SHARE_BYTES, view::addSessions));
        }
        fill(member.part(Handovers.class).recent().stream().filter(search::shows).toList(), this::handover,
                SHARE_BYTES, view::addHandovers);
        return view;
    }

    private void addJobs(GetOverviewResponse.Builder view) {
        var stored = new StoredJobs(state);
        Iterator<KeyValue> values = (search.selects()
                ? search.jobs.best().stream().map(name -> OverviewSearch.job(state, name))
                        .filter(Objects::nonNull)
                : Stream.generate(stored.inTurns(prefixes)::next).takeWhile(Objects::nonNull)).iterator();
        List<Job> jobs = new ArrayList<>();
        long bytes = 0;
        for (int read = 0; values.hasNext() && read < ITEMS_MAX; read++) {
            KeyValue value = values.next();
            StoredJobs.Entry entry = stored.entry(value);
            Job job = entry == null ? null : StoredJobs.view(entry, entry.name());
            bytes += Math.max(value.value().length(), job == null ? 0 : job.getSerializedSize());
            if (bytes > 2 * SHARE_BYTES) {
                view.setMoreJobs(true);
                break;
            }
            if (job != null) {
                jobs.add(job);
            }
        }
        if (!search.selects()) {
            jobs.sort(Comparator.comparing(job -> job.getSpec().getName()));
        }
        view.addAllJobs(jobs).setMoreJobs(view.getMoreJobs() || values.hasNext()
                || search.jobs.best().size() > ITEMS_MAX);
    }

    private void addGroups(GetOverviewResponse.Builder view) {
        List<String> names = search.selects() ? search.groups.best() : inTurns(names((range, limit) -> {
            var scan = new GroupScan(state, range.from(), "");
            List<String> found =
                    Stream.generate(scan::next).takeWhile(Objects::nonNull).limit(limit).toList();
            view.setMoreGroups(view.getMoreGroups() || !scan.isComplete());
            return found;
        }));
        List<Group> groups = new ArrayList<>();
        long bytes = 0;
        int items = 0;
        for (String name : names.subList(0, Math.min(names.size(), ITEMS_MAX))) {
            // The last group may exceed the limits, so that each one can be seen with its prefix.
            if (bytes > 2 * SHARE_BYTES || items >= GROUP_ITEMS_MAX) {
                view.setMoreGroups(true);
                break;
            }
            Group whole = GroupMessages.read(state, name, name);
            bytes += whole.getSerializedSize();
            items += GroupSurvey.items(whole);
            Group.Builder group = whole.toBuilder().clearStoppedShards();
            group.getReplicasBuilderList()
                    .forEach(replica -> replica.clearValue().clearPreviousShards().clearAssignedShards());
            if (GroupMessages.exists(whole)) {
                groups.add(group.build());
            }
        }
        if (!search.selects()) {
            groups.sort(Comparator.comparing(Group::getName));
        }
        view.addAllGroups(groups).setMoreGroups(view.getMoreGroups() || names.size() > ITEMS_MAX);
    }

    private void addStuckWork(GetOverviewResponse.Builder view) {
        var records = new StuckRecords(state);
        List<StuckWork> found = new ArrayList<>();
        for (Namespace namespace : prefixes.stream().flatMap(it -> records.namespaces(it).stream()).distinct()
                .toList()) {
            if (found.size() > ITEMS_MAX) {
                break;
            }
            records.of(namespace).stream().filter(work -> search.shows(state, work)).forEach(found::add);
        }
        view.setMoreStuckWork(fill(found, work -> work, SHARE_BYTES, view::addStuckWork));
    }

    /** The first name of each team, then the second, and so on: a list that is cut has some of each. */
    private static List<String> inTurns(List<String> names) {
        Map<String, Integer> counts = new HashMap<>();
        Map<String, Integer> turns = new HashMap<>();
        names.forEach(name -> turns.put(name, counts.merge(NamedSeries.team(name), 1, Integer::sum)));
        return names.stream().sorted(Comparator.comparingInt(name -> turns.getOrDefault(name, 0))).toList();
    }

    /** Jumps over the locks of groups, because a namespace may have any number of them. */
    private List<String> locksOutsideGroups(KeyRange range, int limit) {
        List<String> names = new ArrayList<>();
        for (KeyRange rest = range; names.size() < limit;) {
            List<String> next = state.locks(rest, 1);
            if (next.isEmpty()) {
                break;
            }
            String name = next.getFirst();
            KeyRange ofGroups = KeyRange.prefix(Namespace.of(name).stored(GroupNames.PREFIX));
            if (ofGroups.contains(name)) {
                rest = new KeyRange(ofGroups.end(), range.end());
            } else {
                names.add(name);
                rest = range.after(name);
            }
        }
        return names;
    }

    /**
     * Adds the messages of the first items, and returns whether items were left out. The last message may
     * exceed the limit, so that each one can be seen by its name.
     *
     * @param message returns null for an item that has ended since the search
     */
    private static <T, M extends MessageLite> boolean fill(List<T> items, Function<T, @Nullable M> message,
            int bytesMax, Consumer<M> add) {
        long bytes = 0;
        for (T item : items.subList(0, Math.min(items.size(), ITEMS_MAX))) {
            if (bytes > bytesMax) {
                return true;
            }
            M next = message.apply(item);
            if (next != null) {
                bytes += next.getSerializedSize();
                add.accept(next);
            }
        }
        return items.size() > ITEMS_MAX;
    }

    private List<String> names(BiFunction<KeyRange, Integer, List<String>> list) {
        List<String> names = new ArrayList<>();
        for (String prefix : prefixes) {
            names.addAll(list.apply(KeyRange.prefix(prefix), ITEMS_MAX + 1 - names.size()));
        }
        return names;
    }

    private GetOverviewResponse.Member.Builder member(MemberRef other, Predicate<UUID> connected,
            Function<UUID, String> slowness) {
        boolean self = other.uuid().equals(member.self());
        return GetOverviewResponse.Member.newBuilder().setAddress(other.address())
                .setLeader(other.uuid().equals(member.leader()))
                .setAnswering(self).setConnected(self || connected.test(other.uuid()))
                .setSlowness(slowness.apply(other.uuid()));
    }

    private static @Nullable Session session(dev.synod.state.@Nullable Session session) {
        return session == null ? null : Views.session(session, session.id());
    }

    private @Nullable Entry lock(String name) {
        LockView lock = state.lock(name);
        if (lock.holders().isEmpty()) {
            return null;
        }
        Claim claim = lock.holders().getFirst().claim();
        var view = Entry.newBuilder().setName(name).setMode(Views.mode(claim.mode()))
                .setMaxHolders(claim.mode() == LockMode.PERMIT ? state.permits(name) : claim.holdersMax())
                .setHolderCount(lock.holders().size()).setQueueLength(lock.queue().size());
        fill(shown(lock.holders(), Holder::claimant), it -> grant(it.claimant(), it.token()).build(),
                SHARE_BYTES, view::addHolders);
        fill(shown(lock.queue(), Waiter::claimant), it -> claimant(state, it.claimant()).build(), SHARE_BYTES,
                view::addQueue);
        return view.build();
    }

    private @Nullable Entry election(String name) {
        ElectionView election = state.election(name);
        Leader leader = election.leader();
        if (leader == null) {
            return null;
        }
        var view = Entry.newBuilder().setName(name).setQueueLength(election.candidates().size())
                .setHolderCount(1).addHolders(grant(leader.claimant(), leader.token()));
        fill(shown(election.candidates(), Candidate::claimant), it -> claimant(state, it.claimant()).build(),
                SHARE_BYTES, view::addQueue);
        return view.build();
    }

    /** All claims on a selected name; otherwise the first ones, and those of a selected session. */
    private <T> List<T> shown(List<T> claims, Function<T, dev.synod.state.Claimant> claimant) {
        long session = search.selection.getSessionId();
        int read = session == 0 ? Math.min(claims.size(), CLAIMANTS_MAX) : claims.size();
        return search.selection.hasName()
                ? claims
                : IntStream.range(0, read)
                        .filter(i -> i < CLAIMANTS_MAX || claimant.apply(claims.get(i)).session() == session)
                        .mapToObj(claims::get).toList();
    }

    private Grant.Builder grant(dev.synod.state.Claimant claimant, long token) {
        Usage.Age age = member.part(Usage.class).age(claimant.session(), token, nowNanos);
        return Grant.newBuilder().setClaimant(claimant(state, claimant)).setFencingToken(token)
                .setAge(age(age.nanos(), age.exact()));
    }

    private Handover handover(Handovers.Handover handover) {
        var view = Handover.newBuilder().setName(handover.name()).setFencingToken(handover.token())
                .setKind(handover.domain() == Domain.LOCK
                        ? ClaimKind.CLAIM_KIND_LOCK
                        : ClaimKind.CLAIM_KIND_ELECTION)
                .setAge(age(nowNanos - handover.atNanos(), handover.exact()));
        if (handover.previous() != null && handover.cause() != null) {
            view.setPrevious(client(handover.previous())).setCause(Views.cause(handover.cause()));
        }
        if (handover.next() != null) {
            view.setNext(client(handover.next()));
        }
        return view.build();
    }

    /** A claimant without the key of its session, and with only the labels that name its pod. */
    static Claimant.Builder claimant(StateMachine state, dev.synod.state.Claimant claimant) {
        return client(Handovers.Client.of(Objects.requireNonNull(state.session(claimant.session()))))
                .setOwnerId(claimant.owner());
    }

    private static Claimant.Builder client(Handovers.Client client) {
        var view = Claimant.newBuilder().setSessionId(client.session()).setIdentity(client.identity());
        if (!client.namespace().isEmpty()) {
            view.putLabels(Label.KUBERNETES_NAMESPACE, client.namespace());
        }
        return client.pod().isEmpty() ? view : view.putLabels("pod", client.pod());
    }

    private static Age.Builder age(long nanos, boolean exact) {
        return Age.newBuilder().setDuration(Views.duration(Duration.ofNanos(nanos))).setAtLeast(!exact);
    }
}
