package dev.synod.simulation.check;

import org.jspecify.annotations.Nullable;

/** A key of the values: it is put, swapped, deleted and read, with the revision of its last change. */
public final class ValueModel implements Model<ValueModel.Input, ValueModel.Output, ValueModel.State> {
    /** The only instance. */
    public static final ValueModel INSTANCE = new ValueModel();

    private static final State ABSENT = new State("", 0);

    private ValueModel() {}

    /** The operations. */
    public enum Kind {
        /** Sets the value. */
        PUT,
        /**
         * Sets the value if the last change of the key has the expected revision; 0 means that the key does
         * not exist.
         */
        SWAP,
        /** Deletes the key. */
        DELETE,
        /** Reads. */
        READ
    }

    /**
     * A request.
     *
     * @param value to set; empty if there is none
     * @param expected the revision that a swap expects
     */
    public record Input(Kind kind, String key, String value, long expected) {}

    /**
     * An answer.
     *
     * @param done false only if a swap found another revision, or if there was nothing to delete
     * @param revision the revision of a change; for a read, that of the last change of the key, or 0 if it
     *     does not exist
     * @param value the result of a read; empty if the key does not exist
     */
    public record Output(boolean done, long revision, String value) {}

    /**
     * The state of a key.
     *
     * @param value empty if the key does not exist
     * @param revision the revision of its last change; 0 if it does not exist
     */
    public record State(String value, long revision) {}

    @Override
    public State initial() {
        return ABSENT;
    }

    @Override
    public boolean changes(Input input) {
        return input.kind() != Kind.READ;
    }

    @Override
    public @Nullable State step(State state, Input input, @Nullable Output output) {
        boolean there = state.revision() != 0;
        if (input.kind() == Kind.READ) {
            boolean right = output == null
                    || (output.value().equals(state.value()) && agree(state, output.revision()));
            return right ? told(state, output) : null;
        }
        boolean applies = switch (input.kind()) {
            case SWAP -> state.revision() == input.expected() || state.revision() == ClaimModel.UNTOLD;
            case DELETE -> there;
            default -> true;
        };
        boolean may = output == null || output.done() == applies
                || (state.revision() == ClaimModel.UNTOLD && input.kind() == Kind.SWAP);
        boolean carriedOut = output == null ? applies : output.done();
        if (!may || (output != null && carriedOut && output.revision() <= state.revision())) {
            return null;
        }
        if (!carriedOut) {
            return state;
        }
        if (input.kind() == Kind.DELETE) {
            return ABSENT;
        }
        return new State(input.value(), output == null ? ClaimModel.UNTOLD : output.revision());
    }

    private static boolean agree(State state, long revision) {
        return state.revision() == ClaimModel.UNTOLD ? revision > 0 : revision == state.revision();
    }

    private static State told(State state, @Nullable Output output) {
        return output == null ? state : new State(state.value(), output.revision());
    }
}
