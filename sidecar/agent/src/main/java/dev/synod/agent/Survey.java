package dev.synod.agent;

import dev.synod.member.AgentRoom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Moves the agent voluntarily: to the nearest member, and among equals to the one with the fewest agents.
 *
 * <ol>
 *   <li>A survey runs soon after the start, when the cluster has become healthy again, and otherwise once an
 *   hour. One without a clear result is repeated, with a delay that doubles.
 *   <li>It first measures the link in use. If no member can be nearer, and none has clearly fewer agents, it
 *   ends there. That spares the members thousands of handshakes.
 *   <li>Otherwise it opens a new link to each voter, also to its own member, so that all are measured alike.
 *   It measures them in turn. Every member that answers must be ready, and must report a healthy cluster.
 *   <li>A move fails no call. New calls pause until the earlier ones have ended. Only those may remain
 *   whose clients resume them. Otherwise the agent stays, and tries again.
 * </ol>
 */
final class Survey {
    /** Behind proxies, a name may have many addresses. */
    private static final int CHOICES_MAX = 16;
    /** After this many attempts to move, the measurements are too old, and the survey is repeated. */
    private static final int ATTEMPTS_MAX = 10;

    private enum Stage {
        /** The survey has no links, and waits for its next start. */
        IDLE,
        /** One echo is under way, on the link in use. */
        CHECKING,
        /** It waits for the first report on each new link. */
        OPENING,
        /** One echo is under way, on the first link of the list. */
        MEASURING,
        /** A better member is known, and the agent waits for a moment to move. */
        CHOSEN,
        /** New calls wait, so that the earlier ones can end before the move. */
        PAUSING
    }

    private final AgentCore agent;
    private final Links links;
    private final AddressBook book;
    private final LinkTimes times;
    private final Timer timer;
    private final List<Distance> distances = new ArrayList<>();
    /** Empty unless the agent is connected and the cluster is healthy. */
    private List<Target> choices = List.of();
    private Stage stage = Stage.IDLE;
    private boolean isNewAgent = true;
    private long delayNanos;
    private @Nullable Distance inUse;
    private long echo;
    private long echoSentNanos;
    private long ownTripNanos;
    private int attempts;

    Survey(AgentCore agent, Links links, AddressBook book) {
        this.agent = agent;
        this.links = links;
        this.book = book;
        this.times = agent.times();
        this.timer = agent.timer(this::due);
    }

    /** Whether new calls must wait. */
    boolean pausesCalls() {
        return stage == Stage.PAUSING;
    }

    /** Starts again if the members or their health have changed. */
    void reconsider() {
        Link own = links.current();
        List<Target> now = own != null && own.roster().healthy() ? book.choices(own.target) : List.of();
        if (!now.equals(choices)) {
            isNewAgent &= !now.isEmpty();
            choices = now;
            delayNanos = times.calmNanos();
            endAndWait(isNewAgent ? times.beatNanos() : delayNanos);
        }
    }

    private void endAndWait(long nanos) {
        distances.forEach(distance -> links.close(distance.link));
        distances.clear();
        stage = Stage.IDLE;
        timer.clear();
        if (choices.size() > 1 && choices.size() <= CHOICES_MAX) {
            timer.set(agent.within(times.spreadNanos(own().roster().agents())) + nanos);
        }
        agent.calls().resume();
    }

    private void repeatLater() {
        endAndWait(delayNanos);
        delayNanos = Math.min(2 * delayNanos, times.surveyNanosMax());
    }

    private Link own() {
        return Objects.requireNonNull(links.current(), "a survey needs a member");
    }

    private void enter(Stage next, long forNanos) {
        stage = next;
        timer.set(agent.now().nanos() + forNanos);
    }

    private void require(boolean condition, String violation) {
        if (!condition) {
            throw new IllegalStateException("survey in the stage %s: %s".formatted(stage, violation));
        }
    }

    private void due() {
        switch (stage) {
            case IDLE -> {
                require(distances.isEmpty(), "the previous survey still has links");
                isNewAgent = false;
                inUse = new Distance(own());
                enter(Stage.CHECKING, times.beatNanos());
                sendEcho(inUse);
            }
            case CHECKING -> open();
            case OPENING -> measure();
            case MEASURING -> repeatLater();
            case CHOSEN -> attempt();
            case PAUSING -> {
                enter(Stage.CHOSEN, times.beatNanos());
                agent.calls().resume();
            }
        }
    }

    // ---- measuring ----------------------------------------------------------------------------------------

    private void check(Distance here, boolean isEven) {
        if (isEven && here.isNearest()) {
            endAndWait(times.surveyNanosMax());
        } else if (isEven && !here.isMeasured()) {
            sendEcho(here);
        } else {
            open();
        }
    }

    private void open() {
        agent.shuffled(choices).forEach(target -> distances.add(new Distance(links.open(target))));
        enter(Stage.OPENING, times.answerTurnNanos());
    }

    /** One of the links of this survey has changed. */
    void linkChanged() {
        boolean areOpen = true;
        boolean areWell = true;
        for (Distance distance : distances) {
            areOpen &= distance.link.hasReported() || distance.link.hasFailed();
            areWell &= distance.link.obstacle() == null && distance.link.roster().healthy();
        }
        if (stage == Stage.OPENING && areOpen) {
            measure();
        } else if (stage != Stage.OPENING && !areWell) {
            // During a rollout or a failure, a move could lead to the member that stops next.
            repeatLater();
        }
    }

    /** A network policy may hide a member, which must not prevent a move to another one. */
    private void measure() {
        for (Distance distance : List.copyOf(distances)) {
            Link link = distance.link;
            if (!link.hasReported() || link.hasFailed() || !book.isOfKnownCluster(link)) {
                links.close(link);
                distances.remove(distance);
            }
        }
        if (distances.size() < 2) {
            repeatLater();
            return;
        }
        enter(Stage.MEASURING, times.openNanos());
        sendEcho(distances.getFirst());
        linkChanged();
    }

    private void sendEcho(Distance over) {
        echoSentNanos = agent.now().nanos();
        echo = agent.nextNumber();
        agent.emit(new LinkEffect.Echo(over.link.number, echo));
    }

    void echoed(LinkEvent.Echoed answer) {
        if (answer.echo() != echo) {
            return;
        }
        long tripNanos = agent.now().nanos() - echoSentNanos;
        if (stage == Stage.CHECKING && inUse != null) {
            inUse.add(tripNanos);
            check(inUse, answer.isEven());
        } else if (stage == Stage.MEASURING) {
            distances.getFirst().add(tripNanos);
            measureNext();
        }
    }

    private void measureNext() {
        Collections.rotate(distances, -1);
        if (!distances.getFirst().isMeasured()) {
            sendEcho(distances.getFirst());
            return;
        }
        for (Distance distance : distances) {
            if (isOwn(distance)) {
                choose(distance);
                return;
            }
        }
        repeatLater();
    }

    private boolean isOwn(Distance distance) {
        return distance.link.roster().member().equals(own().roster().member());
    }

    // ---- moving -------------------------------------------------------------------------------------------

    private void choose(Distance here) {
        distances.forEach(distance -> require(distance.isMeasured(), "a link is not measured yet"));
        Distance best = bestAlternativeTo(here);
        if (best != null) {
            distances.remove(best);
            distances.forEach(distance -> links.close(distance.link));
            distances.clear();
            distances.add(best);
            ownTripNanos = here.shortestNanos();
            attempts = 0;
            attempt();
        } else if (isClearlyBest(here)) {
            endAndWait(times.surveyNanosMax());
        } else {
            repeatLater();
        }
    }

    /** Of the members that are worth a move, the one with the fewest agents; null if there is none. */
    private @Nullable Distance bestAlternativeTo(Distance here) {
        Distance nearest = Collections.min(distances, Comparator.comparingLong(Distance::shortestNanos));
        Distance best = null;
        for (Distance other : alternativesTo(here)) {
            // A farther member is no gain even if it is emptier, because each call would cross a zone.
            boolean isNearEnough = other.isAsNearAs(nearest);
            boolean isGain = isEmptier(other, here) || other.isNearerThan(here);
            if (isNearEnough && isGain && (best == null || agents(other) < agents(best))) {
                best = other;
            }
        }
        return best;
    }

    /**
     * Whether the next survey can wait for an hour. Otherwise, a member that did not answer, or the noise of
     * a busy moment, would keep the agent in the wrong zone for that long.
     */
    private boolean isClearlyBest(Distance here) {
        for (Distance other : alternativesTo(here)) {
            if (!isRuledOut(other, here)) {
                return false;
            }
        }
        return distances.size() == choices.size(); // all members have answered
    }

    /** An emptier member must be clearly farther away. Any other one must only not seem nearer. */
    private static boolean isRuledOut(Distance other, Distance here) {
        return isEmptier(other, here) ? here.isNearerThan(other) : !other.mayBeNearerThan(here);
    }

    private List<Distance> alternativesTo(Distance here) {
        List<Distance> alternatives = new ArrayList<>(distances);
        alternatives.removeIf(other -> isOwn(other) || !hasRoom(other, here));
        return alternatives;
    }

    /**
     * A member near its limits takes only agents of a fuller one. All agents may be in one zone, and would
     * otherwise overload the member there.
     */
    private static boolean hasRoom(Distance other, Distance here) {
        return !other.link.roster().crowded() || isEmptier(other, here);
    }

    private static boolean isEmptier(Distance other, Distance here) {
        return AgentRoom.isClearlyFewer(agents(other), agents(here));
    }

    private static int agents(Distance distance) {
        return distance.link.roster().agents();
    }

    /** A call that has already lasted for a pause will probably outlast it, so the others need not wait. */
    private void attempt() {
        require(distances.size() == 1, "a move needs exactly one chosen member");
        if (attempts++ == ATTEMPTS_MAX) {
            repeatLater();
        } else if (agent.canMove(agent.now().nanos() - times.pauseNanos())) {
            enter(Stage.PAUSING, times.pauseNanos());
        } else {
            enter(Stage.CHOSEN, times.beatNanos());
        }
    }

    /** Moves if the pause has let the earlier calls end. */
    void afterStep() {
        if (stage == Stage.PAUSING && agent.canMove(Long.MAX_VALUE)) {
            Distance best = distances.removeFirst();
            agent.emit(
                    new LinkEffect.Moved(own().target, best.link.target, ownTripNanos, best.shortestNanos()));
            links.use(best.link);
            endAndWait(times.surveyNanosMax());
        }
    }
}
