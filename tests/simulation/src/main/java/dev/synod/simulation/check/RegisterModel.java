package dev.synod.simulation.check;

/**
 * A key of the workload: a register that is written, swapped and read, and a list to which values are
 * appended. Every answer contains the state after the operation, so that an answer from any other position in
 * the order is detected.
 */
public final class RegisterModel
        implements
            ExactModel<RegisterModel.Input, RegisterModel.Output, RegisterModel.State> {
    /** The only instance. */
    public static final RegisterModel INSTANCE = new RegisterModel();

    private RegisterModel() {}

    /** The operations. */
    public enum Kind {
        /** Sets the register to the argument. */
        WRITE,
        /** Sets the register to the argument if it has the expected value. */
        CAS,
        /** Appends the argument to the list. */
        APPEND,
        /** Reads. */
        READ
    }

    /**
     * A request.
     *
     * @param key the object
     * @param argument value to write or append; 0 for a read
     * @param expected value of the register that a swap requires; otherwise 0
     */
    public record Input(Kind kind, long key, long argument, long expected) {
        @Override
        public String toString() {
            return switch (kind) {
                case WRITE -> "write(" + key + ", " + argument + ")";
                case CAS -> "cas(" + key + ", " + expected + " -> " + argument + ")";
                case APPEND -> "append(" + key + ", " + argument + ")";
                case READ -> "read(" + key + ")";
            };
        }
    }

    /**
     * An answer.
     *
     * @param done false only if a swap found another value than expected
     * @param state the state of the key after the operation
     */
    public record Output(boolean done, State state) {
        @Override
        public String toString() {
            return (done ? "" : "not done, ") + state;
        }
    }

    /**
     * The state of a key.
     *
     * @param value the value of the register, 0 at first
     * @param length the length of the list
     * @param digest the digest of the elements of the list in their order
     */
    public record State(long value, long length, long digest) {
        /** The state of a new key. */
        public static final State NEW = new State(0, 0, 0);

        /** The digest of a list after another element was appended. */
        public static long digestAfter(long digest, long element) {
            long mixed = (digest ^ element) * 0x9E3779B97F4A7C15L;
            return mixed ^ (mixed >>> 29);
        }

        @Override
        public String toString() {
            return value + " +" + length + "#" + Long.toHexString(digest & 0xFFFF);
        }
    }

    @Override
    public State initial() {
        return State.NEW;
    }

    @Override
    public Output answer(State state, Input input) {
        return new Output(input.kind() != Kind.CAS || state.value() == input.expected(), after(state, input));
    }

    @Override
    public State after(State state, Input input) {
        return switch (input.kind()) {
            case WRITE -> new State(input.argument(), state.length(), state.digest());
            case CAS ->
                    state.value() == input.expected()
                            ? new State(input.argument(), state.length(), state.digest())
                            : state;
            case APPEND ->
                    new State(state.value(), state.length() + 1,
                            State.digestAfter(state.digest(), input.argument()));
            case READ -> state;
        };
    }

    @Override
    public boolean changes(Input input) {
        return input.kind() != Kind.READ;
    }
}
