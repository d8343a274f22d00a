package dev.synod.simulation.check;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A model of one lock, semaphore or election: who may hold it, and with which token. It has the variants that
 * the tests of Hazelcast introduced (owner-aware, re-entrant, fenced, re-entrant and fenced), each with or
 * without lost sessions.
 *
 * <p>The queue is not part of the model. Nobody waits while the lock is free, so a refused attempt shows that
 * it was not free.
 */
public final class ClaimModel implements Model<ClaimModel.Input, ClaimModel.Output, ClaimModel.State> {
    /** The token of a grant that no client received. */
    static final long UNTOLD = -1;

    /**
     * The rules for a claim.
     *
     * @param holdersMax how many clients may hold it at the same time: 1 for a mutex or an election
     * @param reacquire whether a holder may acquire it again and gets the same token
     * @param fenced whether the token of each grant is greater than all earlier ones
     */
    public record Rules(int holdersMax, boolean reacquire, boolean fenced) {}

    /** The operations. */
    public enum Kind {
        /** A client requests it: it acquires a lock or enters an election. */
        ACQUIRE,
        /** Its owner releases it. */
        RELEASE,
        /** Its owner loses it: the session ended, the lock was broken, or the leadership was transferred. */
        LOSE,
        /** A client reads who holds it. */
        LOOK
    }

    /**
     * A request.
     *
     * @param name the name of the lock or election
     * @param token the token of the grant to release; 0 for any
     */
    public record Input(Kind kind, String name, long session, String owner, long token) {}

    /** An answer. */
    public sealed interface Output {
        /** The client holds it with this token. */
        record Granted(long token) implements Output {}

        /** Other clients hold it. */
        record Busy() implements Output {}

        /** It was released, or taken away. */
        record Left() implements Output {}

        /** The named client did not hold it, or not with the named token. */
        record NotHeld() implements Output {}

        /** The holders that a read returned. */
        record Seen(List<Hold> holds) implements Output {}
    }

    /** A grant. */
    public record Hold(long session, String owner, long token) {
        boolean isOf(Input input) {
            return session == input.session && owner.equals(input.owner);
        }

        boolean fits(Hold other) {
            return session == other.session && owner.equals(other.owner)
                    && (token == other.token || token == UNTOLD);
        }
    }

    /**
     * The holders.
     *
     * @param holds the grants, in the order of sessions and owners
     * @param newest the greatest token that any client received
     */
    public record State(List<Hold> holds, long newest) {}

    private static final State FREE = new State(List.of(), 0);

    private final Rules rules;

    /** Creates a model with these rules. */
    public ClaimModel(Rules rules) {
        this.rules = rules;
    }

    @Override
    public State initial() {
        return FREE;
    }

    @Override
    public boolean changes(Input input) {
        return input.kind() != Kind.LOOK;
    }

    @Override
    public @Nullable State step(State state, Input input, @Nullable Output output) {
        Hold held = find(state, input);
        return switch (input.kind()) {
            case ACQUIRE -> acquire(state, input, held, output);
            case RELEASE -> release(state, input, held, output);
            case LOSE -> held == null ? state : without(state, held);
            case LOOK -> look(state, output);
        };
    }

    private static @Nullable Hold find(State state, Input input) {
        for (Hold hold : state.holds()) {
            if (hold.isOf(input)) {
                return hold;
            }
        }
        return null;
    }

    private @Nullable State acquire(State state, Input input, @Nullable Hold held,
            @Nullable Output output) {
        boolean space = held == null && state.holds().size() < rules.holdersMax();
        if (output == null) {
            return space ? with(state, new Hold(input.session(), input.owner(), UNTOLD)) : state;
        }
        if (output instanceof Output.Busy) {
            boolean refused = held == null ? !space : !rules.reacquire();
            return refused ? state : null;
        }
        if (!(output instanceof Output.Granted granted)) {
            return null;
        }
        Hold hold = new Hold(input.session(), input.owner(), granted.token());
        if (held != null) {
            boolean again = rules.reacquire() && (!rules.fenced() || held.fits(hold));
            return again ? with(without(state, held), hold) : null;
        }
        return space && (!rules.fenced() || granted.token() > state.newest()) ? with(state, hold) : null;
    }

    private static @Nullable State release(State state, Input input, @Nullable Hold held,
            @Nullable Output output) {
        boolean meant = held != null
                && (input.token() == 0 || held.token() == UNTOLD || held.token() == input.token());
        if (held != null && meant && (output == null || output instanceof Output.Left)) {
            return without(state, held);
        }
        if (output == null) {
            return state;
        }
        return output instanceof Output.NotHeld && !meant ? state : null;
    }

    private static @Nullable State look(State state, @Nullable Output output) {
        if (output == null) {
            return state;
        }
        if (!(output instanceof Output.Seen seen) || seen.holds().size() != state.holds().size()) {
            return null;
        }
        State known = state;
        for (int i = 0; i < seen.holds().size(); i++) {
            Hold held = state.holds().get(i);
            if (!held.fits(seen.holds().get(i))) {
                return null;
            }
            known = with(without(known, held), seen.holds().get(i));
        }
        return known;
    }

    private static State with(State state, Hold hold) {
        List<Hold> holds = new ArrayList<>(state.holds());
        holds.add(hold);
        holds.sort((a, b) -> {
            int bySession = Long.compare(a.session(), b.session());
            return bySession != 0 ? bySession : a.owner().compareTo(b.owner());
        });
        return new State(List.copyOf(holds), Math.max(state.newest(), hold.token()));
    }

    private static State without(State state, Hold hold) {
        List<Hold> holds = new ArrayList<>(state.holds());
        holds.remove(hold);
        return new State(List.copyOf(holds), state.newest());
    }
}
