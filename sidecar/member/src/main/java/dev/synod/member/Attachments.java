package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.member.MemberEffects.SessionNotice;
import dev.synod.member.PeerMessage.SessionRef;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Role;
import dev.synod.state.Applied;
import dev.synod.state.Cause;
import dev.synod.state.Command;
import dev.synod.state.Holder;
import dev.synod.state.KeyRange;
import dev.synod.state.Leader;
import dev.synod.state.LockView;
import dev.synod.state.Reply;
import dev.synod.state.Session;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of the applications beside this member: renews them with the leader in one message, and
 * notifies their applications when their {@link Guarantee} changes.
 */
final class Attachments extends Part {
    private static final class Attachment {
        final long session;
        final long generation;
        /** Shared by all pending renewals, which pile up while the leader does not answer. */
        final SessionRef ref;
        final long ttlNanos;
        /** The entry that attached the session. The reply of the leader may arrive long before it. */
        final long index;
        /**
         * Grants up to this revision are older than the attachment, and may have been reported by another
         * process.
         */
        final long sinceRevision;
        final Guarantee guarantee;
        SessionStatus status = SessionStatus.ACTIVE;
        /** Why the session ended, if it did. */
        Cause ended = Cause.SESSION_EXPIRED;
        /** Whether the application was notified about the session. */
        boolean told;
        /** When an absent application is considered gone. */
        long leavesAtNanos = Long.MAX_VALUE;

        Attachment(Reply.Attached reply, long index, long sinceRevision, MemberOptions options) {
            this.session = reply.session();
            this.generation = reply.attachGeneration();
            this.ref = new SessionRef(session, generation);
            this.ttlNanos = reply.ttlMillis() * MILLISECOND_NANOS;
            this.index = index;
            this.sinceRevision = sinceRevision;
            this.guarantee = new Guarantee(ttlNanos, options);
        }

        boolean isOver() {
            return status == SessionStatus.EXPIRED || status == SessionStatus.MOVED;
        }

        /** When the status changes unless something happens before. */
        long changesAtNanos() {
            return switch (status) {
                case ACTIVE -> Math.min(leavesAtNanos,
                        Math.min(guarantee.suspendedAtNanos(), guarantee.untilNanos()));
                case SUSPENDED -> Math.min(leavesAtNanos, guarantee.untilNanos());
                case JEOPARDY, EXPIRED, MOVED -> leavesAtNanos;
            };
        }
    }

    /** A renewal that was sent and not acknowledged. */
    private record Sent(Moment at, List<SessionRef> sessions) {}

    private static final long MILLISECOND_NANOS = 1_000_000;
    /**
     * Maximum number of pending renewals; older ones are dropped, because newer acknowledgements replace
     * theirs.
     */
    private static final int SENT_MAX = 64;
    /**
     * For each session, the least time until a renewal that is not due yet. When a member fails, thousands of
     * sessions arrive here one after the other, and each of them may ask for a renewal of all.
     */
    private static final long RENEWAL_SPACING_NANOS = 20_000;

    private final MemberContext context;
    private final Proposals proposals;
    private final Leases leases;
    private final List<Part> parts;
    private final TreeMap<Long, Attachment> attachments = new TreeMap<>();
    /**
     * Sessions whose applications are gone, until they end, each with the time after which the leader is no
     * longer notified.
     */
    private final TreeMap<Long, Departure> departed = new TreeMap<>();
    private final TreeMap<Long, Sent> sent = new TreeMap<>();
    private long lastRenewId;
    private long renewAtNanos = Long.MAX_VALUE;
    /** The leader and its term at the last renewal. */
    private @Nullable UUID renewedWith;
    private Ballot renewedInTerm = Ballot.BOTTOM;
    /**
     * No session changes its status by itself before this time, so that a step does not look at all of them.
     */
    private long lookAtNanos = Long.MAX_VALUE;
    /** How far the time of day is ahead of the monotonic clock. */
    private long wallAheadNanos = Moment.UNKNOWN;

    private long renewedAtNanos = Long.MIN_VALUE;
    /** The number of attachments for each interval of renewals. */
    private final TreeMap<Long, Integer> intervals = new TreeMap<>();
    /** The attachments that are over, until they are removed. */
    private final List<Attachment> over = new ArrayList<>();

    /** Number of requests on this member to attach a session whose outcome is not known yet, by session. */
    private final TreeMap<Long, Integer> attaching = new TreeMap<>();

    private record Departure(long generation, long forgottenAtNanos) {}

    /** @param firstRenewId higher than all ids of earlier runs of this member */
    Attachments(MemberContext context, Proposals proposals, Leases leases, List<Part> parts,
            long firstRenewId) {
        this.context = context;
        this.proposals = proposals;
        this.leases = leases;
        this.parts = parts;
        this.lastRenewId = firstRenewId;
    }

    // ---- views --------------------------------------------------------------------------------------------

    boolean hasSessions() {
        return !attachments.isEmpty() || !departed.isEmpty();
    }

    int size() {
        return attachments.size();
    }

    @Nullable
    SessionStatus status(long session) {
        Attachment attachment = attachments.get(session);
        return attachment == null ? null : attachment.status;
    }

    /** Attach generation of the session on this member; 0 when it is not attached here. */
    long generation(long session) {
        Attachment attachment = attachments.get(session);
        return attachment == null || attachment.isOver() ? 0 : attachment.generation;
    }

    /** The revision at which it was attached here; 0 when it is not. */
    long sinceRevision(long session) {
        Attachment attachment = attachments.get(session);
        return attachment == null || attachment.isOver() ? 0 : attachment.sinceRevision;
    }

    boolean isActive(long session) {
        Attachment attachment = attachments.get(session);
        return attachment != null && attachment.status == SessionStatus.ACTIVE
                && context.nowNanos() < attachment.guarantee.untilNanos();
    }

    long guaranteedForNanos(long session, long nowNanos) {
        Attachment attachment = attachments.get(session);
        return attachment == null || attachment.isOver() ? 0 : attachment.guarantee.untilNanos() - nowNanos;
    }

    @Override
    public long nextDeadlineNanos() {
        return hasSessions() ? Math.min(renewAtNanos, lookAtNanos) : Long.MAX_VALUE;
    }

    // ---- coming and going ---------------------------------------------------------------------------------

    /** Proposes the command of {@code event}, which opens a session or attaches one here. */
    void attach(MemberEvent.Attach event, Bytes encoded, Proposal.Outcome answering) {
        Moment sentAt = now();
        long known = event.command() instanceof Command.AttachSession again ? again.session() : 0;
        boolean lags = context.lags();
        if (lags && known == 0) {
            answering.onFailure().failed(Failure.UNAVAILABLE, false); // it could claim nothing here
            return;
        }
        attaching.merge(known, 1, Integer::sum);
        proposals.submit(encoded, Proposal.Kind.REPEATABLE, event.timeoutNanos(), event.limitNanos(),
                new Proposal.Outcome((index, revision, reply) -> {
                    attachEnded(known);
                    answering.onReply().replied(index, revision, reply);
                    if (reply instanceof Reply.Attached attached) {
                        attached(index, revision, attached, sentAt, lags);
                    }
                }, (reason, maybeApplied) -> {
                    attachEnded(known);
                    answering.onFailure().failed(reason, maybeApplied);
                }));
    }

    private void attachEnded(long session) {
        attaching.computeIfPresent(session, (id, count) -> count == 1 ? null : count - 1);
    }

    boolean isAttaching(long session) {
        return attaching.containsKey(session);
    }

    /**
     * A session was attached here, by a command that was sent at {@code sentAt}. If this member lagged then,
     * the session may have a loss that only the leader knows, so only a renewal gives it a guarantee.
     */
    private void attached(long index, long revision, Reply.Attached reply, Moment sentAt, boolean lagged) {
        Attachment attachment = new Attachment(reply, index, revision, context.options);
        if (!lagged) {
            attachment.guarantee.acknowledged(sentAt, now());
        }
        Attachment before = attachments.get(reply.session());
        if (before != null && before.generation >= attachment.generation) {
            return;
        }
        if (before != null) {
            become(before, SessionStatus.MOVED);
            remove(before);
        }
        departed.remove(reply.session());
        attachments.put(reply.session(), attachment);
        intervals.merge(attachment.guarantee.intervalNanos(), 1, Integer::sum);
        // On slow disks, the command has used up a part of the guarantee.
        renewBy(sentAt.nanos() + intervalNanos());
        become(attachment, statusNow(attachment));
        compare(attachment, context.state());
        removeOver();
    }

    void detach(long session, long generation, long graceNanos) {
        Attachment attachment = attachments.get(session);
        if (attachment != null && attachment.generation == generation) {
            attachment.leavesAtNanos = Deadlines.after(context.nowNanos(), graceNanos);
            lookAtNanos = Math.min(lookAtNanos, attachment.leavesAtNanos);
        }
    }

    private void depart(Attachment attachment) {
        remove(attachment);
        departed.put(attachment.session, new Departure(attachment.generation,
                Deadlines.after(context.nowNanos(), attachment.ttlNanos)));
    }

    private void remove(Attachment attachment) {
        if (attachments.remove(attachment.session, attachment)) {
            intervals.computeIfPresent(attachment.guarantee.intervalNanos(),
                    (_, count) -> count == 1 ? null : count - 1);
        }
    }

    @Override
    public void applied(Applied applied) {
        if (attachments.isEmpty() && departed.isEmpty()) {
            return;
        }
        for (StateEvent event : applied.events()) {
            switch (event) {
                case StateEvent.SessionAttached attached -> {
                    Attachment here = attachments.get(attached.session());
                    if (here != null && attached.attachGeneration() > here.generation) {
                        become(here, SessionStatus.MOVED);
                    }
                }
                case StateEvent.SessionEnded ended -> {
                    departed.remove(ended.session());
                    Attachment here = attachments.get(ended.session());
                    if (here != null) {
                        here.ended = ended.cause();
                        become(here, SessionStatus.EXPIRED);
                    }
                }
                case StateEvent.LockLeft left -> lost(left.claimant().session(), false, left.name(),
                        left.claimant().owner(), left.token(), left.cause(), left.reason());
                case StateEvent.ElectionLeft left -> lost(left.claimant().session(), true, left.name(),
                        left.claimant().owner(), left.token(), left.cause(), "");
                default -> {}
            }
        }
        removeOver();
    }

    private void lost(long session, boolean election, String name, String owner, long token, Cause cause,
            String reason) {
        boolean unasked = cause == Cause.BROKEN || cause == Cause.TRANSFERRED;
        if (token != 0 && unasked && attachments.containsKey(session)) {
            context.out()
                    .tell(new SessionNotice.ClaimLost(session, election, name, owner, token, cause, reason));
        }
    }

    @Override
    public void restored(StateMachine before) {
        StateMachine now = context.state();
        for (Attachment attachment : attachments.values()) {
            compare(attachment, now);
        }
        for (String name : before.locks(KeyRange.ALL, Integer.MAX_VALUE)) {
            Set<Holder> holders = holdersHere(now.lock(name));
            for (Holder holder : holdersHere(before.lock(name))) {
                if (!holders.contains(holder)) {
                    lost(holder.claimant().session(), false, name, holder.claimant().owner(), holder.token(),
                            Cause.BROKEN, "");
                }
            }
        }
        for (String name : before.elections(KeyRange.ALL, Integer.MAX_VALUE)) {
            Leader led = before.election(name).leader();
            Leader leads = now.election(name).leader();
            if (led != null && isHereStill(led.claimant().session())
                    && (leads == null || leads.token() != led.token())) {
                lost(led.claimant().session(), true, name, led.claimant().owner(), led.token(),
                        Cause.TRANSFERRED, "");
            }
        }
        removeOver();
    }

    private Set<Holder> holdersHere(LockView lock) {
        Set<Holder> holders = new TreeSet<>(Comparator.comparingLong(Holder::token));
        for (Holder holder : lock.holders()) {
            if (isHereStill(holder.claimant().session())) {
                holders.add(holder);
            }
        }
        return holders;
    }

    private boolean isHereStill(long session) {
        Attachment attachment = attachments.get(session);
        return attachment != null && !attachment.isOver();
    }

    private void compare(Attachment attachment, StateMachine state) {
        if (state.appliedIndex() < attachment.index) {
            return; // the session may be missing because it is newer than this state
        }
        Session session = state.session(attachment.session);
        if (session == null) {
            become(attachment, SessionStatus.EXPIRED);
        } else if (session.attachGeneration() > attachment.generation) {
            become(attachment, SessionStatus.MOVED);
        }
    }

    private void removeOver() {
        over.forEach(this::remove);
        over.clear();
    }

    // ---- renewing -----------------------------------------------------------------------------------------

    /** All sessions are renewed together, at the interval of the shortest TTL. */
    private long intervalNanos() {
        return intervals.isEmpty() ? context.options.renewalNanosMax() : intervals.firstKey();
    }

    private void renewBy(long nanos) {
        renewAtNanos = Math.min(renewAtNanos,
                Math.max(nanos, renewedAtNanos + RENEWAL_SPACING_NANOS * attachments.size()));
    }

    /** The current moment. The time of day comes from {@link MemberEvent.WallClock}. */
    Moment now() {
        return new Moment(context.nowNanos(), wallAheadNanos);
    }

    /** Ends the guarantees that the machine overslept, and renews the sessions at once. */
    void compare(long wallMillis) {
        Moment now = Moment.of(context.nowNanos(), wallMillis);
        wallAheadNanos = now.aheadNanos();
        for (Attachment attachment : List.copyOf(attachments.values())) {
            if (!attachment.isOver() && attachment.guarantee.compare(now)) {
                become(attachment, SessionStatus.JEOPARDY);
                renewAtNanos = now.nanos();
            }
        }
        lookAtNanos = now.nanos(); // short sleeps have shortened the guarantees
    }

    /** Updates the status of all sessions, and renews them when it is time. */
    void update() {
        if (context.nowNanos() >= lookAtNanos) {
            look();
        }
        if (hasSessions() && (context.nowNanos() >= renewAtNanos || hasAnotherLeader())) {
            renewedWith = context.replica.leader();
            renewedInTerm = context.state().term();
            renewAtNanos = context.nowNanos() + intervalNanos();
            renewedAtNanos = context.nowNanos();
            renew();
            departed.values().removeIf(departure -> departure.forgottenAtNanos <= context.nowNanos());
            tellDepartures();
        }
    }

    /** An election has used up a part of the guarantees, so they do not wait for the next interval. */
    private boolean hasAnotherLeader() {
        return !Objects.equals(context.replica.leader(), renewedWith)
                || !context.state().term().equals(renewedInTerm);
    }

    private void look() {
        lookAtNanos = Long.MAX_VALUE;
        int known = departed.size();
        for (Attachment attachment : List.copyOf(attachments.values())) {
            if (attachment.leavesAtNanos <= context.nowNanos()) {
                depart(attachment);
            } else {
                become(attachment, statusNow(attachment));
            }
        }
        if (departed.size() > known) {
            tellDepartures();
        }
    }

    private SessionStatus statusNow(Attachment attachment) {
        return attachment.isOver() ? attachment.status : attachment.guarantee.status(context.nowNanos());
    }

    private void renew() {
        if (attachments.isEmpty()) {
            return;
        }
        List<SessionRef> sessions = new ArrayList<>();
        attachments.values().forEach(a -> sessions.add(a.ref));
        long id = ++lastRenewId;
        sent.put(id, new Sent(now(), sessions));
        if (sent.size() > SENT_MAX) {
            sent.pollFirstEntry();
        }
        if (context.replica.role() == Role.LEADER) {
            leases.renew(sessions, context.state().appliedIndex(),
                    withheld -> onRenewed(new PeerMessage.Renewed(context.nonce, id, withheld)));
        } else {
            sendToLeader(new PeerMessage.Progress(context.nonce, context.state().appliedIndex()));
            sendToLeader(new PeerMessage.Renew(context.nonce, id, sessions));
        }
    }

    private void tellDepartures() {
        if (departed.isEmpty()) {
            return;
        }
        List<SessionRef> sessions = new ArrayList<>();
        departed.forEach((session, departure) -> sessions.add(new SessionRef(session, departure.generation)));
        if (context.replica.role() == Role.LEADER) {
            leases.onDeparted(sessions);
        } else {
            sendToLeader(new PeerMessage.Departed(sessions));
        }
    }

    private void sendToLeader(PeerMessage message) {
        UUID leader = context.replica.leader();
        if (leader != null && !leader.equals(context.self)) {
            context.send(leader, message);
        }
    }

    void onRenewed(PeerMessage.Renewed message) {
        Sent renewal = message.nonce() == context.nonce ? sent.remove(message.id()) : null;
        if (renewal == null) {
            return;
        }
        sent.headMap(message.id()).clear();
        for (SessionRef ref : renewal.sessions()) {
            Attachment attachment = attachments.get(ref.session());
            if (attachment != null && attachment.generation == ref.attachGeneration()
                    && !message.withheld().contains(ref.session())) {
                attachment.guarantee.acknowledged(renewal.at(), now());
                become(attachment, statusNow(attachment));
            }
        }
    }

    private void become(Attachment attachment, SessionStatus status) {
        boolean first = !attachment.told && attachments.get(attachment.session) == attachment;
        boolean changed = attachment.status != status || first;
        attachment.status = status;
        if (changed && attachment.isOver()) {
            over.add(attachment);
        }
        lookAtNanos = Math.min(lookAtNanos, attachment.changesAtNanos());
        if (!changed) {
            return;
        }
        attachment.told = true;
        context.out().tell(new SessionNotice.Status(attachment.session, attachment.generation, status,
                attachment.guarantee.untilNanos()));
        if (status != SessionStatus.ACTIVE) {
            parts.forEach(part -> part.sessionNotActive(attachment.session));
        }
        if (status == SessionStatus.ACTIVE) {
            parts.forEach(part -> part.sessionActive(attachment.session));
        } else if (attachment.isOver()) {
            parts.forEach(part -> part.sessionOver(attachment.session, status, attachment.ended));
        }
    }
}
