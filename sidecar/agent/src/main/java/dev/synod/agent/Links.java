package dev.synod.agent;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds a member that works, and keeps it until it fails or the {@link Survey} finds a better one.
 *
 * <ol>
 *   <li>In a round, the agent tries the known addresses one after the other, and uses the first member that
 *   is ready. It looks the names up beside that, and new addresses join the round. If no member is ready,
 *   another round follows after a growing delay.
 *   <li>A link that is slow or not ready stays open while the agent tries others, and is used if it becomes
 *   ready first. When a member fails, all its agents connect at once. If they gave up and began again, the
 *   other members would spend their time on handshakes for which nobody waits.
 *   <li>The previous link stays open too, and is used again if it recovers first. After an election, all
 *   members are not ready for a moment, and a starved member needs seconds for a new connection.
 *   <li>An agent that has never had a member leaves one that is full, and then begins rounds rarely, so that
 *   its handshakes do not starve the agents that are served. The room that remains is for those, so an agent
 *   that was served ignores {@link Roster#full}.
 * </ol>
 */
final class Links {
    private final AgentCore agent;
    private final LinkTimes times;
    private final AddressBook book;
    private final Survey survey;
    private final TreeMap<Long, Link> open = new TreeMap<>();
    private final Timer nextRound;
    private final Timer turn;
    private final Timer refresh;
    /** The targets that have had their turn in this round. */
    private final List<Target> tried = new ArrayList<>();
    /** The link that is in use, or was last. */
    private @Nullable Link used;
    private boolean isConnected;
    private boolean isInRound;
    /** Whether a member has had no room for this new agent since the last round began. */
    private boolean isRefused;
    private boolean wasAccepted;
    /** The link whose turn it is. */
    private @Nullable Link trying;
    private long lastLink;
    private long delayNanos;
    /** The earliest time for the first round after the loss of a member, until that round is due. */
    private long restEndsNanos = Long.MAX_VALUE;
    /** Since when no new call has reached a member. */
    private long cutOffNanos = Long.MAX_VALUE;

    Links(AgentCore agent, List<String> members) {
        this.agent = agent;
        this.times = agent.times();
        this.book = new AddressBook(agent, members);
        this.survey = new Survey(agent, this, book);
        this.nextRound = agent.timer(this::beginRound);
        this.turn = agent.timer(this::endTurn);
        this.refresh = agent.timer(this::refresh);
        this.delayNanos = times.roundDelayNanosMin();
        nextRound.set(0);
    }

    /** The link for new requests. */
    @Nullable
    Link current() {
        return isConnected ? used : null;
    }

    Survey survey() {
        return survey;
    }

    /** Whether new calls have reached no member for this time. */
    boolean isCutOffFor(long nanos) {
        return agent.now().nanos() - nanos >= cutOffNanos;
    }

    // ---- events -------------------------------------------------------------------------------------------

    void take(LinkEvent event) {
        switch (event) {
            case LinkEvent.Resolved e -> resolved(e);
            case LinkEvent.Connected e -> {
                if (trying != null && trying.number == e.link()) {
                    turn.set(agent.now().nanos() + times.answerTurnNanos() + crowdNanos());
                }
            }
            case LinkEvent.Reported e -> ifOpen(e.link(), link -> link.reported(e.ready()));
            case LinkEvent.Listed e when isNew() && e.roster().full() -> ifOpen(e.link(), link -> {
                book.met(e.roster());
                refused(link, null);
            });
            case LinkEvent.Listed e -> ifOpen(e.link(), link -> link.listed(e.roster()));
            case LinkEvent.Refused e when isNew() -> ifOpen(e.link(), link -> refused(link, e.status()));
            case LinkEvent.Refused e -> ifOpen(e.link(), link -> link.failed(e.status(), true));
            case LinkEvent.ProbeAnswered e -> ifOpen(e.link(), link -> link.answered(e.probe()));
            case LinkEvent.Echoed e -> survey.echoed(e);
            case LinkEvent.ProbeFailed e -> ifOpen(e.link(), link -> link.failed(e.status(), false));
            case LinkEvent.Broke e -> ifOpen(e.link(), link -> link.failed(e.status(), true));
        }
    }

    void ifOpen(long number, Consumer<Link> action) {
        Link link = open.get(number);
        if (link != null) {
            action.accept(link);
        }
    }

    private boolean isNew() {
        return used == null;
    }

    private void accepted() {
        if (!wasAccepted) {
            wasAccepted = true;
            agent.emit(new LinkEffect.Accepted());
        }
    }

    /** A busy member may refuse after the round has ended. So the round continues, and ends again. */
    private void refused(Link link, @Nullable Opaque status) {
        close(link);
        agent.emit(new LinkEffect.Unusable(link.target.name(), Obstacle.FULL, status));
        isRefused = true;
        isInRound = true;
        nextRound.clear();
        if (link == trying) {
            turn.clear();
            trying = null;
        }
        tryNext();
    }

    private void resolved(LinkEvent.Resolved result) {
        book.resolved(result.name(), result.addresses());
        for (Link link : List.copyOf(open.values())) {
            if (!isConnected && obstacle(link) == null) {
                use(link); // the name leads to another cluster now
            }
        }
        survey.reconsider();
        tryNext();
    }

    /** The state of an open link may have changed. */
    void changed(Link link) {
        if (link.hasReported() && !book.isOfOtherCluster(link)) {
            accepted();
        }
        if (link == used) {
            cutOffNanos = link.isInDoubt()
                    ? Math.min(cutOffNanos, agent.now().nanos() - times.beatNanos())
                    : Long.MAX_VALUE;
            if (link.hasFailed()) {
                hurry();
            }
        }
        if (link.isBroken() || link.hasFailed() && link != used) {
            close(link);
        }
        if (link == current()) {
            book.adopt(link);
            if (link.obstacle() != null) {
                lose(link);
            }
            survey.reconsider();
        } else if (isConnected) {
            survey.linkChanged();
        } else if (obstacle(link) == null) {
            use(link);
        } else {
            if (!link.isInDoubt()) {
                book.learn(link);
            }
            if (link == trying && (link.hasReported() || link.hasFailed())) {
                endTurn();
            } else if (link.isBroken()) {
                reportUnusable(link);
            }
        }
    }

    private @Nullable Obstacle obstacle(Link link) {
        return book.isOfOtherCluster(link) && !isRestored(link) ? Obstacle.OTHER_CLUSTER : link.obstacle();
    }

    /**
     * Pods reuse addresses, and DNS may answer from a cache. So another cluster replaces the known one only
     * in a lasting outage, in which the names lead to it and no longer to the known one.
     */
    private boolean isRestored(Link stranger) {
        for (Link link : open.values()) {
            if (book.isOfKnownCluster(link) && book.isNamed(link) && !link.hasFailed()) {
                return false;
            }
        }
        return outageLasts() && book.isNamed(stranger);
    }

    /** In the first rounds, a link that is still opening is no failure. */
    private void reportUnusable(Link link) {
        Obstacle obstacle = obstacle(link);
        if (obstacle != null && (link.hasReported() || link.hasFailed() || outageLasts())) {
            agent.emit(new LinkEffect.Unusable(link.target.name(), obstacle, link.status()));
        }
    }

    // ---- rounds -------------------------------------------------------------------------------------------

    private void lose(Link link) {
        isConnected = false;
        book.memberLost();
        tried.addAll(book.all()); // they wait for the round
        reportUnusable(link);
        restEndsNanos = agent.afterAbout(link.hasFailed() ? times.roundDelayNanosMin() : times.restNanos());
        nextRound.set(
                restEndsNanos + (link.hasFailed() ? 0 : times.crowdNanos(link.roster().agents()) / 4));
        agent.linkChanged();
        if (link.obstacle() == Obstacle.NO_ANSWER) {
            agent.calls().silent(link.number);
        }
    }

    /** A call waits, or the member will not return. So the agent rests no longer than in a small cluster. */
    void hurry() {
        if (restEndsNanos != Long.MAX_VALUE) {
            nextRound.set(restEndsNanos);
            restEndsNanos = Long.MAX_VALUE;
        }
    }

    /** The next member may be dead too, so sessions must keep enough time for a further one. */
    private long crowdNanos() {
        return used == null
                ? 0
                : Math.min(times.crowdNanos(used.roster().agents()), agent.leastGuaranteeNanos() / 4);
    }

    private void beginRound() {
        restEndsNanos = Long.MAX_VALUE;
        if (isRefused) {
            book.memberLost(); // earlier lookups are too old to show that the cluster was restored
        }
        isInRound = true;
        isRefused = false;
        tried.clear();
        book.lookUp();
        tryNext();
    }

    /** Also runs between two rounds, for an address that is new. */
    private void tryNext() {
        if (isConnected || trying != null) {
            return;
        }
        for (Target target : untried()) {
            tried.add(target);
            Link earlier = candidateAt(target.address());
            if (earlier == null) {
                trying = open(target);
                turn.set(agent.now().nanos() + times.connectTurnNanos() + crowdNanos() / 2);
                return;
            }
            reportUnusable(earlier);
        }
        if (isInRound) {
            endRound();
        }
    }

    /** The previous member comes last. */
    private List<Target> untried() {
        String lost = used == null ? "" : used.target.address();
        List<Target> targets = book.all();
        targets.removeAll(tried);
        targets.sort((a, b) -> Boolean.compare(a.address().equals(lost), b.address().equals(lost)));
        return targets;
    }

    private @Nullable Link candidateAt(String address) {
        for (Link link : open.values()) {
            if (link.target.address().equals(address) && !link.hasFailed()) {
                return link;
            }
        }
        return null;
    }

    private void endTurn() {
        turn.clear();
        if (trying != null) {
            reportUnusable(trying);
        }
        trying = null;
        tryNext();
    }

    private void endRound() {
        isInRound = false;
        book.unresolved()
                .forEach(name -> agent.emit(new LinkEffect.Unusable(name, Obstacle.NO_ADDRESS, null)));
        agent.emit(new LinkEffect.RoundFailed(isRefused || outageLasts()));
        delayNanos = Math.min(2 * delayNanos, times.roundDelayNanosMax());
        nextRound.set(isRefused
                ? agent.within(times.refusedNanos()) + times.refusedNanos()
                : agent.afterAbout(delayNanos));
    }

    private boolean outageLasts() {
        return delayNanos == times.roundDelayNanosMax();
    }

    // ---- the member in use --------------------------------------------------------------------------------

    /** Sends new requests over a link that works, and ends all others. */
    void use(Link link) {
        if (used != null && used != link && open.remove(used.number) != null) {
            used.stop();
            agent.emit(new LinkEffect.Retire(used.number));
            agent.calls().left(used.number, used.hasFailed());
        }
        used = link;
        accepted();
        closeOthers();
        isConnected = true;
        cutOffNanos = Long.MAX_VALUE;
        endSearch();
        book.adopt(link);
        refresh.set(agent.afterAbout(times.refreshNanos()));
        agent.linkChanged();
        survey.reconsider();
    }

    private void endSearch() {
        restEndsNanos = Long.MAX_VALUE;
        nextRound.clear();
        turn.clear();
        tried.clear();
        trying = null;
        isInRound = false;
        isRefused = false;
        delayNanos = times.roundDelayNanosMin();
    }

    /** Without reports, only lookups keep the addresses current for the time when DNS fails. */
    private void refresh() {
        if (!book.followsReports()) {
            book.lookUp();
        }
        refresh.set(agent.afterAbout(times.refreshNanos()));
    }

    Link open(Target target) {
        var link = new Link(agent, ++lastLink, target);
        open.put(link.number, link);
        agent.emit(new LinkEffect.Open(link.number, target));
        return link;
    }

    void close(Link link) {
        if (open.remove(link.number) != null) {
            link.stop();
            agent.emit(new LinkEffect.Close(link.number));
        }
    }

    private void closeOthers() {
        for (Link link : List.copyOf(open.values())) {
            if (link != used) {
                close(link);
            }
        }
    }

    void stop() {
        isConnected = false;
        used = null;
        closeOthers();
        endSearch();
        refresh.clear();
        survey.reconsider();
        agent.linkChanged();
    }
}
