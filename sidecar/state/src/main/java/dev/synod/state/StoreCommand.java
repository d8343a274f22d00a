package dev.synod.state;

import org.jspecify.annotations.Nullable;

/** A command for a {@link Store}. It lists the fields that follow its type. */
public interface StoreCommand extends Fields.Listed {
    /** The type, which is one of {@link StoreType#commands()}. */
    CommandType type();

    /** An estimate of what the command would add to the state; null if it adds nothing. */
    @Nullable
    Growth growth();

    /** This command in the form in which it is submitted. */
    default Command asCommand() {
        return new Command.OfStore(this);
    }
}
