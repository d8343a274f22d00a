package dev.synod.simulation.coordination;

import dev.synod.member.Member;
import dev.synod.member.MemberEffects.SessionNotice;
import dev.synod.member.SessionStatus;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.simulation.check.Beliefs;
import dev.synod.simulation.check.Beliefs.Holder;
import dev.synod.simulation.check.Beliefs.Sharing;
import dev.synod.simulation.check.ChosenLog;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.coordination.AttachedSession.Holding;
import dev.synod.simulation.port.History;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.WorldFacts;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Leader;
import dev.synod.state.Reply;
import dev.synod.state.Session;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks which grants applications rely on: no two applications consider themselves the holder at the same
 * time while clocks stay within the tolerance (P2), no grant is reported without a guarantee, and no lock
 * remains with an application that has given it up.
 *
 * <p>If clocks exceed the tolerance, two applications may consider themselves the holder. This must happen in
 * some runs of a batch, because otherwise this check does not work (P3). After such a clock error, the check
 * continues when all deadlines that were set before have passed.
 */
final class GuaranteeOracle implements Oracle {
    /**
     * Counts the cases in which two applications considered themselves the holder while clocks exceeded the
     * tolerance.
     */
    static final String OVERLAP_BEYOND = "two believe, clocks beyond the model";

    /** Counts reads that showed the application that received the grant as the holder. */
    static final String BELIEFS = "believes to hold";

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long ROUNDING_NANOS = 3;
    private static final long GIVEN_UP_NANOS = 8 * SECOND_NANOS;

    /** What is known about one grant. */
    private static final class Grant {
        /** The application that received it; null if none has yet. */
        @Nullable String claimant;
        /** Whether it was released or taken away. */
        boolean taken;
    }

    /** A grant that an application holds. It is kept between steps, because most steps change no grant. */
    private record Held(AttachedSession session, String claim, Holding holding, Holder holder, Grant grant) {
        boolean isSameClaimAs(Held other) {
            return session.id == other.session.id && holder.equals(other.holder);
        }
    }

    /** What is known about one machine. */
    private static final class Seat {
        @Nullable CoordinationView view;
        long trueNanos = -1;
        long localNanos;
        /** The grants that its applications held after the previous step. */
        List<Held> held = List.of();
    }

    private final ChosenLog chosen;
    private final List<Seat> seats = new ArrayList<>();
    /** The newest attachment of each session that was reported to its application. */
    private final Map<Long, Long> generations = new HashMap<>();
    /** The grants by the name of the lock or election, and by token. */
    private final Map<String, Map<Long, Grant>> grants = new TreeMap<>();
    /** Their applications have asked to close them. That may take effect after a later attachment. */
    private final Set<Long> closing = new TreeSet<>();
    private long chosenSeen;
    private @Nullable StateMachine state;
    private final Beliefs beliefs = new Beliefs(machine -> facts().localNanos(machine), this::overlap);
    private @Nullable WorldFacts facts;
    private long offUntilNanos;

    /**
     * @param chosen the chosen log so far
     */
    GuaranteeOracle(ChosenLog chosen) {
        this.chosen = chosen;
    }

    private WorldFacts facts() {
        WorldFacts world = facts;
        if (world == null) {
            throw new IllegalStateException("the run has not begun");
        }
        return world;
    }

    @Override
    public void begin(WorldFacts world) {
        facts = world;
    }

    private Seat seat(int machine) {
        while (seats.size() <= machine) {
            seats.add(new Seat());
        }
        return seats.get(machine);
    }

    // ---- clocks -------------------------------------------------------------------------------------------

    /** Checks whether the machine's clock has stayed within the tolerance since the last check. */
    private void look(int machine) {
        Seat seat = seat(machine);
        long now = facts().nowNanos();
        long local = facts().localNanos(machine);
        if (seat.trueNanos >= 0) {
            long passed = now - seat.trueNanos;
            long off = Math.abs(local - seat.localNanos - passed);
            if (off > passed / 1_000 * facts().knobs().get(Knob.RHO) + ROUNDING_NANOS) {
                offUntilNanos = now + 3 * facts().knobs().get(Knob.SESSION_TTL) + 5 * SECOND_NANOS;
            }
        }
        seat.trueNanos = now;
        seat.localNanos = local;
    }

    private void overlap(String what) {
        for (int machine = 0; machine < facts().machines(); machine++) {
            look(machine);
        }
        if (facts().nowNanos() >= offUntilNanos) {
            throw new Violation("P2", what);
        }
        facts().count(OVERLAP_BEYOND);
    }

    // ---- beliefs ------------------------------------------------------------------------------------------

    @Override
    public void afterStep(int machine, ProgramView view) {
        look(machine);
        if (!(view instanceof CoordinationView process)) {
            return;
        }
        Seat seat = seat(machine);
        if (seat.view != process) {
            seat.view = process;
            seat.held = List.of(); // grants from the previous process are valid until their time ends
        }
        Member member = process.running();
        if (member == null) {
            return;
        }
        notice();
        process.applications().takeEnds().forEach(end -> checkEnd(machine, end));
        // This includes processes that ended in the step in which their applications released something.
        for (int i = 0; i < seats.size(); i++) {
            CoordinationView there = seats.get(i).view;
            if (there != null && there.applications().hasGiven()) {
                there.applications().takeGiven().forEach(this::give);
            }
        }
        List<Held> before = seat.held;
        List<Long> attachedAgain = new ArrayList<>();
        List<Held> held = new ArrayList<>(before.size());
        for (AttachedSession session : process.applications().sessions()) {
            long newest = generations.getOrDefault(session.id, 0L);
            if (session.generation > newest) {
                newest = session.generation;
                generations.put(session.id, newest);
                claimants(session.id).forEach(beliefs::endOf);
                attachedAgain.add(session.id);
            }
            if (session.generation == newest && !session.holdings.isEmpty()) {
                addHeld(machine, session, before, held);
            }
        }
        seat.held = held;
        if (!attachedAgain.isEmpty() || !isSame(before, held)) {
            checkChanges(machine, member, before, held, attachedAgain);
        }
        believe(machine, member, held);
    }

    /** Adds the grants of a session to {@code held}; those that have not changed are the same objects. */
    private void addHeld(int machine, AttachedSession session, List<Held> before, List<Held> held) {
        for (Map.Entry<String, Holding> entry : session.holdings.entrySet()) {
            Held same = held.size() < before.size() ? before.get(held.size()) : null;
            if (same == null || same.session != session || same.holding != entry.getValue()
                    || !same.claim.equals(entry.getKey())) {
                Holder holder = holder(entry.getKey(), session.id, machine);
                same = new Held(session, entry.getKey(), entry.getValue(), holder,
                        grant(holder.lock(), entry.getValue().token()));
            }
            held.add(same);
        }
    }

    private static boolean isSame(List<Held> before, List<Held> held) {
        boolean same = before.size() == held.size();
        for (int i = 0; same && i < held.size(); i++) {
            same = before.get(i) == held.get(i);
        }
        return same;
    }

    /**
     * Ends the beliefs in grants that are gone, and checks that each new grant has a guarantee. Ends are
     * processed before new beliefs, because applications of one member are notified of both in one step.
     */
    private void checkChanges(int machine, Member member, List<Held> before, List<Held> held,
            List<Long> attachedAgain) {
        for (Held earlier : before) {
            if (held.stream().noneMatch(earlier::isSameClaimAs)) {
                beliefs.end(earlier.holder);
            }
        }
        for (Held now : held) {
            long token = now.holding.token();
            if (!attachedAgain.contains(now.session.id) && before.stream()
                    .anyMatch(earlier -> earlier.holding.token() == token && earlier.isSameClaimAs(now))) {
                continue;
            }
            long guaranteed = member.guaranteedForNanos(now.session.id, facts().localNanos(machine));
            if (guaranteed <= 0) {
                throw new Violation("guarantee", now.holder.claimant() + " was notified on machine " + machine
                        + " that it holds " + now.holder.lock() + " by token " + token
                        + ", but its guarantee was over since " + -guaranteed + " ns");
            }
            facts().count(BELIEFS);
        }
    }

    /** A wrong notice breaks no guarantee, so no other check finds it. But it costs every lock. */
    private void checkEnd(int machine, SessionNotice.Status end) {
        Session session = state().session(end.session());
        if (session != null && (end.status() == SessionStatus.EXPIRED
                || session.attachGeneration() <= end.attachGeneration())) {
            throw new Violation("false-end", "machine " + machine + " reported " + end
                    + ", but the chosen log has " + session);
        }
    }

    /**
     * Breaking a lock or transferring a leadership does not wait for the holder; fencing tokens protect
     * against this case.
     */
    private void notice() {
        while (chosenSeen < chosen.last()) {
            Entry entry = chosen.entry(++chosenSeen);
            if (!(entry.payload() instanceof Payload.Command command)) {
                state().apply(entry);
                continue;
            }
            switch (CommandCodec.decode(command.body(), StoreRegistry.ALL)) {
                case Command.BreakLock broken -> state().lock(broken.name()).holders()
                        .forEach(holder -> take(broken.name(), holder.token()));
                case Command.TransferLeadership transfer -> {
                    Leader leader = state().election(transfer.name()).leader();
                    take(transfer.name(), leader == null ? 0 : leader.token());
                }
                // None of these may take a grant from a holder that still relies on it.
                case Reply.Refused refused -> {}
                case Command.OpenSession c -> {}
                case Command.AttachSession c -> {}
                case Command.CloseSession c -> {}
                case Command.ExpireSession c -> {}
                case Command.LeaderEstablished c -> {}
                case Command.AcquireLock c -> {}
                case Command.CancelLock c -> {}
                case Command.ReleaseLock c -> {}
                case Command.WithdrawLock c -> {}
                case Command.Campaign c -> {}
                case Command.Proclaim c -> {}
                case Command.Resign c -> {}
                case Command.Commit c -> {}
                case Command.Compact c -> {}
                case Command.OfStore c -> {}
                case Command.NewEra c -> {}
            }
            state().apply(chosenSeen, command.body());
        }
    }

    /** The part of the chosen log that was already processed. */
    private StateMachine state() {
        StateMachine ahead = state;
        if (ahead == null) {
            ahead = Release.emptyState(facts().cluster());
            state = ahead;
        }
        return ahead;
    }

    /** A grant may be released through another member than the one that reported it. */
    private void give(Applications.Given given) {
        if (given.claim().isEmpty()) {
            closing.add(given.session());
        }
        List<String> claimants = given.claim().isEmpty()
                ? claimants(given.session())
                : List.of(claimant(given.session(), Ask.ownerOf(given.claim())));
        grants.forEach((name, byToken) -> {
            if (given.claim().isEmpty() || Ask.nameOf(given.claim()).equals(name)) {
                for (Grant grant : byToken.values()) {
                    grant.taken = grant.taken || grant.claimant != null && claimants.contains(grant.claimant);
                }
                claimants.forEach(claimant -> beliefs.end(name, claimant));
            }
        });
    }

    private void take(String name, long token) {
        Grant grant = grant(name, token);
        grant.taken = true;
        if (grant.claimant != null) {
            beliefs.end(name, grant.claimant);
        }
    }

    private Grant grant(String name, long token) {
        return grants.computeIfAbsent(name, any -> new TreeMap<>())
                .computeIfAbsent(token, any -> new Grant());
    }

    private void believe(int machine, Member member, List<Held> held) {
        long local = facts().localNanos(machine);
        for (int i = 0; i < held.size(); i++) {
            Held one = held.get(i);
            one.grant.claimant = one.holder.claimant();
            if (!one.grant.taken && !closing.contains(one.session.id)) {
                beliefs.believe(one.holder, sharing(one.holding.permits()), one.holding.token(),
                        local + member.guaranteedForNanos(one.session.id, local));
            }
        }
    }

    private static String claimant(long session, String owner) {
        return owner + " of session " + session;
    }

    private static List<String> claimants(long session) {
        return List.of(claimant(session, Ask.OWNER), claimant(session, Ask.OTHER_OWNER));
    }

    private static Holder holder(String claim, long session, int machine) {
        return new Holder(Ask.nameOf(claim), claimant(session, Ask.ownerOf(claim)), machine);
    }

    private static Sharing sharing(int permits) {
        return permits == 0 ? new Sharing.Shared() : new Sharing.UpTo(permits);
    }

    // ---- leaks --------------------------------------------------------------------------------------------

    /**
     * After an application has stopped waiting for a lock, it must not hold a grant that it was never told
     * about. A grant that this sidecar reported, or that another one may have reported, remains until the
     * application releases it. So does a grant that it requested again at another sidecar, and one of another
     * mode, because the request that it gave up was refused for that.
     */
    @Override
    public void atEnd(History history) {
        for (int machine = 0; machine < facts().machines(); machine++) {
            if (facts().running(machine) instanceof CoordinationView view && view.running() != null) {
                checkGivenUp(machine, view, view.running(), history);
            }
        }
    }

    private void checkGivenUp(int machine, CoordinationView view, Member member, History history) {
        for (AttachedSession session : view.applications().sessions()) {
            session.givenUp.forEach((claim, givenUp) -> {
                boolean longAgo = facts().localNanos(machine) - givenUp.atNanos() > GIVEN_UP_NANOS;
                String name = Ask.nameOf(claim);
                long told = Math.max(session.sinceRevision, session.tokensTold.getOrDefault(claim, 0L));
                boolean holds = member.state().lock(name).holders().stream()
                        .anyMatch(holder -> holder.claim().equals(givenUp.claim()) && holder.token() > told);
                if (longAgo && holds && member.ready()
                        && !asksAgain(history, session.id, claim, givenUp.request())) {
                    throw new Violation("leak", givenUp.claim().claimant() + " gave up waiting for " + name
                            + " on machine " + machine + ", and holds it to the end");
                }
            });
        }
    }

    /** Whether the session requested a lock once more after this request. */
    private static boolean asksAgain(History history, long session, String claim, long request) {
        return history.operations().stream().map(Seen::of).filter(Seen::isClaim).map(Seen::ask)
                .anyMatch(ask -> ask.session() == session && ask.claim().equals(claim)
                        && ask.request().id() > request);
    }
}
